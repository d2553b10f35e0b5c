import { mkdir, writeFile } from "node:fs/promises";
import { availableParallelism } from "node:os";
import { dirname, join, resolve } from "node:path";
import { plural } from "../../../../reports/wording/describe.ts";
import { InputError, interruptible } from "../../../interfaces/errors.ts";
import { typedCommand } from "../../../run/planning/repeat-command.ts";
import { buildGo } from "../../../simulation/guests/wasi/build-go.ts";
import { compileProgram } from "../../../simulation/guests/wasi/compile-program.ts";
import { findTestPackage, selectTests } from "../../../simulation/labs/seeds/find-tests.ts";
import type { TestRun } from "../../../simulation/labs/seeds/run-test.ts";
import { sweepTests, type TestResult } from "../../../simulation/labs/seeds/sweep-tests.ts";
import { openTestThreads, type TestThreads } from "../../../simulation/labs/seeds/test-threads.ts";
import { parseJobs, parseSeeds, parseTime } from "../../terminal/inputs.ts";
import { onStopSignal } from "../../terminal/interrupt.ts";
import { type Failure, printFailure, printSummary } from "./print-sweep.ts";
import type { SeedFlags, SeedsRequest } from "./seed-flags.ts";

/** The time limit is virtual. The course allows a test two minutes, but its tester cannot end a deadlock. */
const testFlags = ["-test.v", "-test.timeout=5m"];

/** `whitewater lab --seeds`: runs the course's own tests in virtual time, and returns the exit code. */
export async function runSeeds(request: SeedsRequest): Promise<number> {
  const { folder, flags, output } = request;
  const { seeds, jobs, env, timeoutMs } = readFlags(flags);
  const lab = findTestPackage(folder, flags.lab);
  const stop = new AbortController();
  const { signal } = stop;
  const stopWatching = onStopSignal(() => stop.abort());
  let threads: TestThreads | undefined;
  try {
    output.progress(`building the tests of ${lab} (the first build takes about a minute)`);
    const build = (): Promise<Buffer> => buildGo(join(folder, lab), "wasi-tests");
    const binary = await interruptible(signal, "during the build", build);
    threads = openTestThreads(compileProgram(lab, binary), signal);
    const { run } = threads;
    const list = (): Promise<TestRun> => run({ args: ["-test.list=."], env, seed: "", timeoutMs });
    const tests = selectTests(await interruptible(signal, "before the first test", list), flags);
    output.paragraph(`${lab} · ${plural(tests.length, "test")} · seeds ${flags.seeds}\n`);
    const failures: Failure[] = [];
    let shownSeed = -1;
    const execute = (test: string, seed: number): Promise<TestRun> => {
      if (process.stderr.isTTY) output.progress(`seed ${seed} of ${flags.seeds}: ${test}`);
      else if (seed > shownSeed) output.progress(`seed ${seed} of ${flags.seeds}`);
      shownSeed = Math.max(shownSeed, seed);
      const args = [...testFlags, `-test.run=^${test}$`];
      return run({ args, env, seed: `${seed}/${test}`, timeoutMs });
    };
    const onResult = recorder(request, lab, failures);
    const totals = await sweepTests({ tests, seeds, jobs, signal, execute, onResult });
    return printSummary(output, {
      lab,
      seeds: seeds.to - seeds.from + 1,
      tests: totals,
      failures: failures.sort((a, b) => a.seed - b.seed || a.test.localeCompare(b.test)),
      interrupted: signal.aborted,
    });
  } finally {
    await threads?.close();
    stopWatching();
  }
}

function readFlags({ seeds = "", jobs, env = [], testTimeout = "5m" }: SeedFlags) {
  const variables = env.map((text) => {
    const [, name, value = ""] = /^(\w+)=(.*)$/s.exec(text) ?? [];
    if (name === undefined) throw new InputError(`--env takes NAME=VALUE, got ${text}`);
    return [name, value] as const;
  });
  const timeoutMs = Math.ceil(parseTime("--test-timeout", testTimeout, "5m"));
  if (timeoutMs < 1000 || timeoutMs > 86_400_000) {
    throw new InputError(`--test-timeout must be between 1s and 24h, got ${testTimeout}`);
  }
  return {
    seeds: parseSeeds(seeds),
    jobs: parseJobs(jobs) ?? availableParallelism(),
    env: Object.fromEntries(variables),
    timeoutMs,
  };
}

/** Saves each run that did not pass, and adds it to `failures`. Prints the first of its kind for each test at once. */
function recorder(request: SeedsRequest, lab: string, failures: Failure[]) {
  const { path, flags, output } = request;
  const kept = (flags.env ?? []).flatMap((variable) => ["--env", variable]);
  if (flags.testTimeout !== undefined) kept.push("--test-timeout", flags.testTimeout);
  let out: Promise<string> | undefined;
  return async (result: TestResult, run: TestRun): Promise<void> => {
    const { test, seed, verdict } = result;
    output.detail?.(`${test}, seed ${seed}:\n${run.output.replaceAll("\t", "  ")}`);
    if (verdict === "valid") return;
    out ??= request.createOut();
    const folder = resolve(await out, `${test}-seed-${seed}`);
    for (const [name, content] of [["output.log", run.output] as const, ...run.files]) {
      await mkdir(dirname(join(folder, name)), { recursive: true });
      await writeFile(join(folder, name), content);
    }
    const selection = ["--lab", lab, "--run", `^${test}$`, "--seeds", `${seed}..${seed}`];
    const repeat = typedCommand("lab", path, ...selection, ...kept);
    const failure = { ...result, output: join(folder, "output.log"), repeat };
    const isKnown = failures.some((other) => other.test === test && other.verdict === verdict);
    if (!isKnown) printFailure(output, failure, run.output);
    failures.push(failure);
  };
}
