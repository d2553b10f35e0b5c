import { join } from "node:path";
import { formatHeader, formatOp } from "porcupine-ts/internal";
import { runChecks } from "porcupine-ts/node";
import t from "tap";
import { sequentialHistory } from "../../../run/testing/sequential-history.ts";
import { callCli } from "../../testing/call-cli.ts";

const ops = sequentialHistory([
  ["write", 1],
  ["write", 2, 2, { type: "fail" }],
  ["write", 3, 3, { type: "info" }],
  ["read", null, null, { type: "info" }],
  ["trim", null, null, { custom: "write" }],
  ["read", null, 1],
]);
const skipped = { failed: 1, "without-a-response": 1 };
const header = formatHeader({ whitewater: 1, run: "r", seed: 1, subject: "s", model: "register" });
const checks = [
  { checker: "linearizable", verdict: "valid" },
  { checker: "exits", verdict: "invalid" },
];
const folder = t.testdir({
  "history.jsonl": `${[header, ...ops.map(formatOp)].join("\n")}\n`,
  "unread.jsonl": `${[header, ...ops.slice(0, 8).map(formatOp)].join("\n")}\n`,
  "result.json": JSON.stringify({ verdict: "invalid", sentence: "n1 crashed.", checks }),
});

for (const flags of [[], ["--explain"], ["--follow"]]) {
  t.test(`check ${flags} accounts for every operation, and needs a read`, async (t) => {
    const { stdout } = await callCli("check", folder, "--ignore", "trim", "--json", ...flags);
    t.same(JSON.parse(stdout).accounting, { examined: 3, skipped: { ...skipped, ignored: 1 } });
    t.match(await callCli("check", join(folder, "unread.jsonl"), ...flags), { code: 3 });
  });
}

t.test("the checks of a run count the custom operations that they skip", async (t) => {
  const checks = ["linearizable", "answers"].map((checker) => ({
    checker,
    options: { model: "register" },
  }));
  const [first, second] = await runChecks({ ops, checks, timeoutMs: 60_000, memoryBytes: 2 ** 30 });
  t.same(first?.accounting, { examined: 3, skipped: { ...skipped, custom: 1 } });
  t.same(Object.values(second?.accounting?.skipped ?? {}), [5, 1]);
});

t.test(
  "a run folder shows its stored verdict, and keeps the exit code of the history",
  async (t) => {
    const { code, stdout } = await callCli("check", folder, "--ignore", "trim");
    t.equal(code, 0);
    t.match(stdout, /Operations +6,.*\n +Examined +3 of 6 operations/);
    t.match(stdout, /Stored verdict +invalid: n1 crashed.\n +Not repeated +exits \(invalid\)\n/);
    t.match((await callCli("check", folder, "--ignore", "trim", "--quiet")).stderr, "is invalid");
  },
);

t.test("a run that compared replicas is not checked for linearizability", async (t) => {
  const stale = sequentialHistory([
    ["write", 1],
    ["read", null, null],
  ]);
  const weak = t.testdir({
    "history.jsonl": `${[header, ...stale.map(formatOp)].join("\n")}\n`,
    "result.json": JSON.stringify({ checks: [{ checker: "convergence", verdict: "vacuous" }] }),
  });

  t.match(await callCli("check", weak), { code: 3, stdout: /convergence .* rounds of reads/ });
  t.match(await callCli("check", weak, "--checker", "linearizable"), { code: 1 });
});
