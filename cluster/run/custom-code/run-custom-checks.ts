import { dirname, join } from "node:path";
import type { CheckResult, Op } from "porcupine-ts";
import { formatOp, hideOtherGroups, messageOf } from "porcupine-ts/internal";
import type { CheckedResult } from "porcupine-ts/node";
import { type CustomCheck, customCheckOf } from "../../../workloads/src/custom-check.ts";
import { faultFilesIn } from "../../../workloads/src/fault-files.ts";
import type { Workload } from "../../../workloads/src/workload.ts";
import { InputError } from "../../interfaces/errors.ts";
import { outputSummary } from "../../interfaces/utilities/output-summary.ts";
import { projectRoot } from "../../interfaces/utilities/project.ts";
import { splitWords } from "../../interfaces/utilities/split-words.ts";
import { scaled } from "../../interfaces/utilities/timeout-scale.ts";
import { notStoredAdvice } from "../../systems/archive/not-stored.ts";
import type { ModuleJob } from "./module-process.ts";
import { malformed, readResult } from "./read-result.ts";
import { type ProcessEnd, type ProcessJob, runProcess } from "./run-process.ts";
import type { ModuleReply } from "./serve-module.ts";

// Runs a user's model, checker, program or `rule` on a history, and turns its reply or its failure into a check's result.

/** What Node.js, Python, Go, Java, Rust and C++ print. V8's stack trace may displace its message, but has `OOM`. */
const outOfMemory =
  /out of memory|::\w*OOM|OutOfMemory|invalid size error|MemoryError|memory allocation of|bad_alloc/;
const useLessMemory = "Keep less data in it, or shorten the run";

/** Other processes and threads always run the build, because they have no loader for TypeScript. */
export function builtFile(name: string): string {
  return join(projectRoot, "dist/cluster/run/custom-code", `${name}.js`);
}

/** Runs a check in its own process. If that fails in any way, the verdict is `unknown`. `stats.output` is the end of what it printed. */
export async function runCustomCheck(
  check: CustomCheck,
  history: readonly Op[],
  signal?: AbortSignal,
): Promise<CheckedResult> {
  const ops = history.map(hideOtherGroups(check.groups));
  if (ops.every(({ process }) => process === "nemesis")) {
    const summary = "no operations to check";
    return { verdict: "vacuous", summary, anomalies: [], checker: check.name, tookMs: 0 };
  }
  const startMs = performance.now();
  const end = await execute(check, ops, signal);
  const result = resultOf(check, end, ops);
  const stats = { ...result.stats, ...(end.output !== "" && { output: end.output }) };
  return { ...result, stats, checker: check.name, tookMs: performance.now() - startMs };
}

/** Loads each custom model, checker and fault once, so that a mistake in one does not cost a run. Throws an `InputError`. */
export async function loadCustomCode(
  workloads: readonly Pick<Workload, "check">[],
  signal?: AbortSignal,
): Promise<void> {
  const loaders = new Map<string, [file: string, load: () => Promise<ProcessEnd>]>();
  for (const check of workloads.flatMap(({ check }) => check.map(customCheckOf))) {
    if (check !== null && "file" in check)
      loaders.set(`${check.kind} ${check.file}`, [check.file, () => execute(check, null, signal)]);
  }
  for (const { file } of faultFilesIn(workloads)) {
    const job = {
      ...moduleCommand("fault-process", { file }),
      input: "",
      timeoutMs: scaled(60_000),
      signal,
    };
    loaders.set(`fault ${file}`, [file, () => runProcess(job)]);
  }
  for (const [what, [file, load]] of loaders) {
    try {
      replyOf(await load());
    } catch (error) {
      if (signal?.aborted === true) return;
      const problem = `cannot load the ${what}: ${messageOf(error)}`;
      throw new InputError(problem + notStoredAdvice(file, problem));
    }
  }
}

/** Without `ops`, a module is only loaded. */
function execute(check: CustomCheck, ops: readonly Op[] | null, signal?: AbortSignal) {
  const input = (ops ?? []).map((op) => `${formatOp(op)}\n`).join("");
  const common = { input, timeoutMs: check.timeoutMs, signal };
  if (check.kind === "program") {
    return runProcess({ ...common, words: splitWords(check.command), cwd: check.cwd, replyOn: 1 });
  }
  const module =
    check.kind === "rule"
      ? ({ ...check, kind: "checker", file: builtFile("rule-checker"), options: check } as const)
      : check;
  const job: ModuleJob = { ...module, onlyLoad: ops === null };
  return runProcess({ ...common, ...moduleCommand("module-process", job) });
}

export function moduleCommand(
  entry: string,
  job: { readonly file: string },
): Pick<ProcessJob, "words" | "cwd" | "replyOn"> {
  const words = [
    process.execPath,
    "--max-old-space-size=2048",
    builtFile(entry),
    JSON.stringify(job),
  ];
  return { words, cwd: dirname(job.file), replyOn: 3 };
}

function resultOf(check: CustomCheck, end: ProcessEnd, ops: readonly Op[]): CheckResult {
  try {
    const value = check.kind === "program" ? printedBy(end) : replyOf(end);
    const result = check.kind === "model" ? asCustom(value as CheckResult) : readResult(value, ops);
    if (result.verdict !== "valid" || ops.some(({ type }) => type === "ok")) return result;
    return { verdict: "vacuous", summary: "no operation succeeded", anomalies: [] };
  } catch (error) {
    const summary = `the ${check.kind} gave no verdict: ${messageOf(error)}`;
    const advice =
      check.kind === "rule"
        ? ""
        : notStoredAdvice("file" in check ? check.file : check.cwd, summary);
    return { verdict: "unknown", summary: summary + advice, anomalies: [] };
  }
}

/** The report's own explanations assume built-in models. */
function asCustom(result: CheckResult): CheckResult {
  return { ...result, anomalies: result.anomalies.map((one) => ({ ...one, kind: "custom" })) };
}

function printedBy({ reply, output, problem, exit }: ProcessEnd): unknown {
  if (problem !== null) {
    const isScript = /\.\w+$/.test(exit?.unstarted ?? "");
    const remedy = ". Start a script with its interpreter, as in `python3 check.py`";
    throw failure(isScript ? problem + remedy : problem, output, exit);
  }
  try {
    return JSON.parse(reply);
  } catch {
    const { message } = malformed("one JSON object on standard output", reply.trim());
    throw new Error(
      message + (reply.trim().includes("\n") ? ". Print other output to standard error" : ""),
    );
  }
}

export function replyOf({ reply, output, problem, exit }: ProcessEnd): unknown {
  let parsed: ModuleReply;
  try {
    parsed = JSON.parse(reply);
  } catch {
    // 13 is Node's exit code for an `await` that can never end.
    const isStuck = exit?.code === 13;
    throw failure(isStuck ? "never resolved" : (problem ?? "called process.exit"), output, exit);
  }
  const { result, error } = parsed;
  if (error === undefined) return result;
  const [, printed] = /^file:\S*\/(\S+:\d+)$/m.exec(output) ?? [];
  const place = parsed.place ?? (error.startsWith("SyntaxError") ? printed : undefined);
  const [, remedy = ""] = remedies.find(([pattern]) => pattern.test(error)) ?? [];
  throw new Error(error.slice(0, 1000) + (place ? ` (at ${place})` : "") + remedy);
}

/** Node's own errors for common mistakes do not say what to do. */
const remedies: readonly (readonly [RegExp, string])[] = [
  [
    /read only property|not extensible|Cannot delete property/,
    ". Return a new state instead of changing the old one",
  ],
  [/allocation failed|maximum size exceeded/, `. It ran out of memory. ${useLessMemory}`],
  [/Unknown file extension/, ". This version of Node.js cannot load it; compile it to a .mjs file"],
  [/import statement outside a module|Unexpected token 'export'/, ". Rename the file to .mjs"],
];

function failure(problem: string, output: string, exit: ProcessEnd["exit"]): Error {
  if (exit !== undefined && outOfMemory.test(output))
    return new Error(`it ran out of memory. ${useLessMemory}`);
  const cause = exit?.signal === "SIGKILL" ? ", possibly because it ran out of memory" : "";
  const last = outputSummary(output);
  return new Error(`it ${problem}${cause}${last === "" ? "" : `. Its last output: ${last}`}`);
}
