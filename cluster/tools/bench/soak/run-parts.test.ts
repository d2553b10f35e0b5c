import { readFileSync } from "node:fs";
import { join } from "node:path";
import t from "tap";
import { formatPart, outcomeOf, type Part, runParts } from "./run-parts.ts";

function partsIn(root: string, ...scripts: string[]): Part[] {
  return scripts.map((script, at) => ({
    name: `p${at}`,
    command: ["sh", "-c", script],
    folder: join(root, `p${at}`),
  }));
}

async function run(parts: Part[], signal = new AbortController().signal): Promise<string[]> {
  const lines: string[] = [];
  for await (const part of runParts(parts, "abc", signal)) lines.push(formatPart(part));
  return lines;
}

t.test("a failure does not stop later parts, and a skipped test is not a pass", async (t) => {
  const parts = partsIn(t.testdir(), "exit 3", "echo 'skipped: needs Go'", "echo '0 skipped'");
  t.match(await run(parts), [
    /^failed +p0 .*p0\/log$/,
    /^skipped +p1/,
    /^passed +p2 \(.*s, abc\)$/,
  ]);
});

t.test("an interruption waits for the clean-up, and keeps only this run's outcomes", async (t) => {
  const root = t.testdir();
  await run(partsIn(root, "true", "true", "true"));
  const stop = new AbortController();
  process.once("SIGWINCH", () => stop.abort());
  const endless =
    "trap 'sleep 0.1; echo cleaned; exit' INT; kill -WINCH $PPID; while :; do sleep 0.1; done";
  const parts = partsIn(root, "true", endless, "true");

  await run(parts, stop.signal);

  t.strictSame(
    parts.map((part) => outcomeOf(part)?.status),
    ["passed", undefined, undefined],
  );
  t.match(readFileSync(join(root, "p1/log"), "utf8"), "cleaned");
});
