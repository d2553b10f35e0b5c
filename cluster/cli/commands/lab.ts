import { createHash } from "node:crypto";
import { rmdir } from "node:fs/promises";
import { homedir } from "node:os";
import { isAbsolute, join, relative, resolve } from "node:path";
import { type Command, Option } from "commander";
import { createRunDir } from "../../../reports/store/run-folder.ts";
import { runsFolder } from "../../../reports/store/runs-folder.ts";
import { InputError } from "../../interfaces/errors.ts";
import type { ProcessExit } from "../../interfaces/exits.ts";
import { typedCommand } from "../../run/planning/repeat-command.ts";
import { timestamp } from "../../run/planning/run-id.ts";
import type { RunRequest } from "../../run/run-request.ts";
import { buildLab, describeLab } from "../../simulation/labs/build-lab.ts";
import { stopAtClerkRestart } from "../../simulation/labs/clerk-process.ts";
import { findFlood } from "../../simulation/labs/find-flood.ts";
import { type Course, findCourseFolder, findLabs } from "../../simulation/labs/find-labs.ts";
import { findSnapshots } from "../../simulation/labs/find-snapshots.ts";
import { checkGo } from "../../simulation/labs/go-tool.ts";
import { type Lab, labs } from "../../simulation/labs/labs.ts";
import { findChangedFiles } from "../../simulation/labs/replaced-files.ts";
import { tryLab } from "../../simulation/labs/try-lab.ts";
import { exitCodes, exitsWith, worstExitCode } from "../terminal/exit-code.ts";
import {
  addOutputFlags,
  createOutput,
  type Output,
  type OutputFlags,
  visible,
  visiblePath,
} from "../terminal/output.ts";
import { addSeedFlags, type SeedFlags } from "./lab/seed-flags.ts";
import { runSeeds } from "./lab/seeds-command.ts";
import { runCommand } from "./run.ts";

type LabFlags = SeedFlags &
  OutputFlags & {
    readonly driver: string;
    readonly snapshots?: boolean;
    readonly race?: boolean;
    readonly build?: string;
    readonly nemesis?: string;
    readonly duration?: string;
    readonly seed?: string;
    readonly out?: string;
  };

export function declareLab(command: Command): void {
  command
    .argument("<folder>", "the lab folder that contains go.mod")
    .option(
      "--lab <name>",
      `the lab to test: ${labs.map(({ name }) => name).join(", ")}; with --seeds, any folder with tests (default: Raft)`,
    )
    .option("--snapshots", "enable snapshots (default: enabled if the lab calls Raft's Snapshot)")
    .option("--no-snapshots", "disable snapshots")
    .option("--race", "build with Go's race detector, which needs gcc")
    .option(
      "--build <folder>",
      "only build the lab, and write the system file and the workload to this folder",
    )
    .addOption(
      new Option("--driver <name>", "where the servers run; auto uses Docker if it is available")
        .choices(["auto", "docker", "process"])
        .default("auto"),
    )
    .option("--nemesis <schedule>", "the fault schedule: a built-in schedule or a file")
    .option(
      "--duration <time>",
      "the time limit for the load (default: until all faults have run, or 30s for one server)",
    )
    .option("--seed <number>", "the seed for all random choices (default: random)")
    .option("--out <folder>", "the output folder")
    .addHelpText(
      "after",
      `
Runs the key-value store from your MIT 6.5840 labs (2023 to 2026) as a real cluster. Whitewater
kills and partitions the servers, sends requests through your clerks, and checks every response.
It tests the Raft-based store if you have implemented it, and the key-value server otherwise.

Go is required. Without Docker, the servers run as local processes. Your folder is not modified.

With --seeds, it runs the course's own tests (2023 to 2025) in virtual time instead. A failing
seed repeats exactly.

Examples:
  whitewater lab ~/6.5840/src
  whitewater lab ~/6.5840/src --seeds 1..100 --run 3B`,
    )
    .action(exitsWith(labCommand));
  addSeedFlags(command);
  addOutputFlags(command);
}

async function labCommand(path: string, flags: LabFlags): Promise<number> {
  const output = createOutput(flags);
  const folder = findCourseFolder(path);
  const cache = join(cacheFolder(), createHash("sha256").update(folder).digest("hex").slice(0, 12));
  const createOut = async (): Promise<string> => flags.out ?? createRunFolder(folder, cache);
  if (flags.seeds !== undefined) return runSeeds({ path, folder, flags, output, createOut });
  const course = findLabs(path, flags.lab);
  await checkGo(course.goVersion);
  const built = await buildFirstDone(course, cache, flags, output);
  if ("exit" in built) return describeCrash(built.exit, output);
  const { lab, into, unfinished, changed } = built;
  if (flags.build !== undefined) {
    output.say(
      `Built ${lab.name}, and wrote ${visiblePath(join(into, "system.yaml"))} and workload.yaml. Next:`,
    );
    output.say(`  ${typedCommand("run", relative(".", join(into, "workload.yaml")))}`);
    return exitCodes.valid;
  }
  const out = await createOut();
  const restart = new AbortController();
  const amend = (request: RunRequest): RunRequest => ({
    ...stopAtClerkRestart(request, restart),
    repeat: repeatOf(path, lab, flags, request),
    notJudged: [
      ...unfinished.map(
        (name) => `only ${lab.name} was tested, because ${name} is not implemented yet`,
      ),
      ...(changed.length > 0 ? [`your changes to ${changed.join(", ")} were not tested`] : []),
    ],
  });
  const workload = join(into, "workload.yaml");
  const runCode = await runCommand(workload, { ...flags, out }, amend).finally(async () => {
    // It is empty when the run was refused.
    if (flags.out === undefined) await rmdir(out).catch(() => undefined);
  });
  // A restart of the clerks stops the run as Ctrl-C does, but the user did not interrupt it.
  const isStopped = restart.signal.aborted && runCode === exitCodes.interrupted;
  const code = isStopped ? exitCodes.unknown : runCode;
  const flood = await findFlood(out);
  if (flood === null) return code;
  output.warn(flood);
  return worstExitCode([code, exitCodes.badInput]);
}

function createRunFolder(course: string, cache: string): Promise<string> {
  // Runs are stored in the current directory, which may be the student's folder.
  const isInside = !/^\.\.([\\/]|$)/.test(relative(course, process.cwd()));
  const runs = isInside ? join(cache, "runs") : runsFolder();
  return createRunDir({ run: `lab-${timestamp(new Date())}`, runs });
}

/** The reproduce command rebuilds the lab, so a student who fixed something runs the same faults on the new code. */
function repeatOf(path: string, lab: Lab, flags: LabFlags, { driver, seed }: RunRequest): string {
  const words = ["lab", path, "--lab", lab.name, "--driver", driver.name];
  if (flags.snapshots !== undefined) words.push(flags.snapshots ? "--snapshots" : "--no-snapshots");
  if (flags.race === true) words.push("--race");
  for (const flag of ["nemesis", "duration"] as const) {
    const value = flags[flag];
    if (value !== undefined) words.push(`--${flag}`, value);
  }
  return typedCommand(...words, "--seed", String(seed));
}

/** There is no history, so there is no report. */
function describeCrash({ node, reason, lastLines }: ProcessExit, output: Output): number {
  const sentence = `${node} crashed during its first operations, before any fault: ${reason}.`;
  output.verdict("invalid", sentence);
  for (const line of lastLines) output.say(`  ${visible(line)}`);
  output.json({ verdict: "invalid", sentence, report: null, lastLines });
  return exitCodes.invalid;
}

/** A working lab, its build folder, and the names of the earlier labs that do not work yet. */
type Built = {
  readonly lab: Lab;
  readonly into: string;
  readonly unfinished: readonly string[];
  /** Files that the student has changed and that the build has replaced. */
  readonly changed: readonly string[];
};

/** The first lab that works or crashes. Throws an `InputError` that says what is missing in each. */
async function buildFirstDone(
  course: Course,
  cache: string,
  { snapshots, race = false, build }: LabFlags,
  output: Output,
): Promise<Built | { readonly exit: ProcessExit }> {
  const unfinished = new Map<string, string>();
  const warned = new Set<string>();
  for (const lab of course.labs) {
    const changed = await findChangedFiles(course.folder, lab);
    for (const file of changed.filter((file) => !warned.has(file))) {
      warned.add(file);
      output.warn(
        `${file} differs from the course's version. Whitewater replaces this file in its build, so your changes to it have no effect.`,
      );
    }
    const own = join(cache, lab.name);
    const into = build === undefined ? own : resolve(build);
    const hasSnapshots = snapshots ?? (await findSnapshots(course, lab));
    output.progress(`building ${lab.name} (the first build takes about a minute)`);
    await buildLab({ course, lab, into, cache: own, findsRaces: race });
    output.progress(`checking that ${lab.name} works without faults`);
    const trial = await tryLab(join(into, "lab"), lab);
    if (trial.kind === "not-done") {
      unfinished.set(lab.name, `${lab.name} is not implemented yet: ${trial.why}`);
      continue;
    }
    for (const line of unfinished.values()) output.note(line);
    if (trial.kind === "crashed") return trial;
    await describeLab({ lab, into, hasSnapshots, isKept: build !== undefined });
    output.note(`${lab.name}: ${describe(lab, hasSnapshots)}`);
    return { lab, into, unfinished: [...unfinished.keys()], changed };
  }
  throw new InputError([...unfinished.values()].join("\n"));
}

function describe({ nodes }: Lab, hasSnapshots: boolean): string {
  if (nodes === 1)
    return "one in-memory server; Whitewater drops messages, but does not kill the server";
  const how = hasSnapshots ? "with snapshots" : "without snapshots";
  return `${nodes} servers ${how}`;
}

function cacheFolder(): string {
  const caches = process.env["XDG_CACHE_HOME"] || join(homedir(), ".cache");
  return join(isAbsolute(caches) ? caches : homedir(), "whitewater", "labs");
}
