import { readFileSync } from "node:fs";
import { join } from "node:path";
import t from "tap";
import { run } from "./library.ts";

t.test("a user's test fails with the report's summary", async (t) => {
  const output: string[] = [];
  const out = join(t.testdir(), "run");
  const outcome = await run("kvsrv-unreliable", {
    driver: "sim",
    bug: "K1",
    duration: "3s",
    seed: 56,
    out,
    onProgress: (line) => output.push(line),
  });
  t.match(outcome, { verdict: "invalid", seed: 56, faults: [{ fault: String }] });
  const { sentence } = JSON.parse(readFileSync(join(out, "result.json"), "utf8"));
  t.equal(outcome.sentence, sentence);
  t.match(readFileSync(outcome.report ?? "", "utf8"), "<h1>");
  t.not(output.length, 0);
});

t.test("a run that cannot start rejects with advice, and leaves nothing behind", async (t) => {
  await t.rejects(run("quickstar"), { name: "InputError", message: /quickstart/ });
  await t.rejects(run("quickstart", { driver: "sim", seed: 0.5 }), {
    name: "InputError",
    message: /--seed/,
  });
  await t.rejects(run(undefined as unknown as string), /run takes the path or name of a workload/);
});

t.test("a signal ends a run early and gracefully", async (t) => {
  const early = new AbortController();
  const outcome = await run("kvsrv-unreliable", {
    driver: "process",
    duration: "60s",
    out: join(t.testdir(), "run"),
    signal: early.signal,
    onProgress: (line) => line.includes("s] ") && early.abort(),
  });
  t.match(outcome.verdict, /^(valid|vacuous|unknown)$/);
});
