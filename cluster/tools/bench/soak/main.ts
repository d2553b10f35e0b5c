import { resolve } from "node:path";
import { program } from "commander";
import { execaSync } from "execa";
import { exitCodes } from "../../../cli/terminal/exit-code.ts";
import { onStopSignal } from "../../../cli/terminal/interrupt.ts";
import { runCli } from "../../testing/cli.ts";
import { listParts } from "./parts.ts";
import { formatPart, outcomeOf, runParts } from "./run-parts.ts";

const { list, resume } = program
  .name("npm run soak --")
  .argument("[names...]", "selects the part with this name, or else all whose names contain it")
  .option("--list", "print each part's last outcome, and run nothing")
  .option("--resume", "skip the parts that have passed, at any commit")
  .parse()
  .opts();

const all = listParts(resolve(".soak"));
const named = program.args.flatMap((text) => {
  const matches = all.filter(({ name }) => name.includes(text));
  if (matches.length === 0)
    program.error(`error: no part matches "${text}". See --list.`, {
      exitCode: exitCodes.badInput,
    });
  return matches.find(({ name }) => name === text) ?? matches;
});
const parts = named.length === 0 ? all : [...new Set(named)];
const remaining = () => parts.filter((part) => outcomeOf(part)?.status !== "passed");

if (list) console.log(parts.map(formatPart).join("\n"));
else process.exitCode = await run();
console.log(`${parts.length - remaining().length} of ${parts.length} parts have passed.`);

async function run(): Promise<number> {
  const stop = new AbortController();
  onStopSignal(() => {
    console.log("interrupted: cleaning up. Add --resume to continue later.");
    stop.abort();
  });
  const commit = execaSync`git describe --always --dirty`.stdout;
  for await (const part of runParts(resume ? remaining() : parts, commit, stop.signal))
    console.log(formatPart(part));
  if (!stop.signal.aborted) return remaining().length === 0 ? 0 : 1;
  // An interrupted test file does not remove its containers.
  const { stdout, stderr } = await runCli("clean");
  process.stdout.write(stdout + stderr);
  return exitCodes.interrupted;
}
