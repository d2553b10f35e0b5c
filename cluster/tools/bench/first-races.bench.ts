// Times how long `explore` takes until each of the named pairs has had its first batch of races, next to another checkout.
import { existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { execa } from "execa";
import type { TrialLine } from "porcupine-ts/internal";
import { projectRoot } from "../../interfaces/utilities/project.ts";
import { check } from "./soak/requirements.ts";

const [system, pairs, other] = process.argv.slice(2);
if (system === undefined || pairs === undefined || other === undefined) {
  console.error("usage: npm run bench -- first-races SYSTEM_FILE PAIR,PAIR… OTHER_CHECKOUT");
  process.exit(64);
}

/** The seconds until the end of the last pair's first batch. Undefined until some other trial follows it. */
function secondsIn(history: string, count: number): number | undefined {
  // The last line may be incomplete.
  const lines = existsSync(history) ? readFileSync(history, "utf8").split("\n").slice(0, -1) : [];
  const trials = lines
    .filter((line) => line.includes('"f":"trial"'))
    .map((line): { time: number; value: TrialLine } => JSON.parse(line));
  const raced = [...new Set(trials.flatMap(({ value }) => (value.isControl ? [] : value.pair)))];
  const start = trials.findIndex(
    ({ value }) => value.pair === raced[count - 1] && !value.isControl,
  );
  const end = trials.findIndex(({ value }, at) => at > start && value.pair !== raced[count - 1]);
  return start < 0 || end < 0 ? undefined : Number(trials[end - 1]?.time) / 1e9;
}

async function measure(checkout: string, args: readonly string[], count: number): Promise<number> {
  const folder = mkdtempSync(join(tmpdir(), "whitewater-races-"));
  const launcher = join(checkout, "cluster/cli/whitewater.mjs");
  const flags = ["--seed", "1", "--budget", "1h", "--out", join(folder, "run")];
  const run = execa("node", [launcher, "explore", ...args, ...flags], { reject: false });
  try {
    while (run.nodeChildProcess.exitCode === null) {
      await sleep(10_000);
      const seconds = secondsIn(join(folder, "run/history.jsonl"), count);
      if (seconds !== undefined) return seconds;
    }
    throw new Error(`${checkout} did not race all pairs:\n${(await run).stderr}`);
  } finally {
    run.kill("SIGINT");
    await run;
    rmSync(folder, { recursive: true });
  }
}

const [args, count] = [[system, "--only", pairs], pairs.split(",").length];
const before = await measure(other, args, count);
const now = await measure(projectRoot, args, count);
check(
  `the first tier takes at most half as long: ${now.toFixed(0)} s against ${before.toFixed(0)} s for ${count} pairs (one run each)`,
  now <= before / 2,
);
