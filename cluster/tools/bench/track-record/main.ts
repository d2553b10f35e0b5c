import { fileURLToPath } from "node:url";
import { parseArgs } from "node:util";
import { messageOf } from "porcupine-ts/internal";
import { exitCodes } from "../../../cli/terminal/exit-code.ts";
import { parseInteger } from "../../../cli/terminal/inputs.ts";
import { runCli } from "../../testing/cli.ts";
import { durabilityPairs, exitCodeOfPairs } from "./durability-pairs.ts";
import { type KnownBug, listKnownBugs, pickKnownBugs } from "./known-bugs.ts";
import {
  exitCodeOf,
  formatScores,
  type KnownBugScore,
  type RunEnd,
  reproduceKnownBug,
} from "./reproduce-known-bug.ts";
import { runPublished } from "./run-published.ts";

// Runs each known bug of a released store, and its control, to check that it is still found.
//
//   npm run track-record                             until each is found, five runs at most
//   npm run track-record -- --runs 10 redis etcd     some of them, ten times each, for the rate
//   npm run track-record -- --durability             the power losses and their controls instead, five times each
//   npm run track-record -- --published              the bugs that others published, with the default tests only

try {
  const args = process.argv.slice(2);
  process.exitCode = await (args.includes("--published")
    ? runPublished(args)
    : runAll(readArguments()));
} catch (error) {
  console.error(messageOf(error));
  process.exitCode = exitCodes.badInput;
}

type Asked = {
  readonly bugs: readonly KnownBug[];
  readonly runs: number | null;
  readonly isDurability: boolean;
};

function readArguments(): Asked {
  const { values, positionals } = parseArgs({
    options: { runs: { type: "string" }, durability: { type: "boolean" } },
    allowPositionals: true,
  });
  const systems = fileURLToPath(new URL("../../../../workloads/systems", import.meta.url));
  const { durability: isDurability = false, runs = isDurability ? "5" : undefined } = values;
  return {
    bugs: pickKnownBugs(isDurability ? durabilityPairs : listKnownBugs(systems), positionals),
    runs: runs === undefined ? null : parseInteger("--runs", runs, 1, 1000),
    isDurability,
  };
}

async function runAll({ bugs, runs, isDurability }: Asked): Promise<number> {
  const scores: KnownBugScore[] = [];
  for (const bug of bugs) scores.push(await reproduceKnownBug(bug, runs, execute));
  console.log(`\n${formatScores(scores)}`);
  return isDurability && runs !== null ? exitCodeOfPairs(scores, runs) : exitCodeOf(scores);
}

async function execute(workload: string, seed: number): Promise<RunEnd> {
  const args = ["run", workload, "--driver", "docker", "--seed", String(seed), "--quiet"];
  const { code, stdout, stderr } = await runCli(...args);
  // After an environment failure, the verdict on stdout does not say what went wrong.
  const verdict = code === exitCodes.environment ? "" : stdout.trim();
  const line = (verdict || stderr.trim()).split("\n").at(-1) ?? "";
  console.log(`${workload}, seed ${seed}: ${line}`);
  return { code: code ?? exitCodes.interrupted, line };
}
