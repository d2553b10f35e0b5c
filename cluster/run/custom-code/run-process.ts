import { spawn } from "node:child_process";
import type { Readable } from "node:stream";
import { learnEnvironment } from "../../interfaces/secrets/secret-variables.ts";
import { environment } from "../../interfaces/utilities/environment.ts";
import { signalGroup } from "../../interfaces/utilities/signal-group.ts";

export type ProcessJob = {
  readonly words: readonly string[];
  readonly cwd: string;
  /** A function responds to each complete line on `replyOn`. The reply is then the text after the last line. */
  readonly input: string | ((line: string) => Promise<string>);
  readonly timeoutMs: number;
  /** The descriptor that carries the reply. */
  readonly replyOn: 1 | 3;
  readonly signal?: AbortSignal | undefined;
};

export type ProcessEnd = {
  readonly reply: string;
  /** The end of everything else that the process printed. */
  readonly output: string;
  /** Null if it exited with code 0. */
  readonly problem: string | null;
  /** Absent if Whitewater stopped the command. `unstarted` is a command that could not start. */
  readonly exit?: Exit;
};

type Exit = { readonly code?: number; readonly signal?: string; readonly unstarted?: string };

const printedMegabytesMax = 64;
const outputKept = 4000;

/**
 * Leads the process group, starts the command in it, and reports how the command ended. It kills the group when its channel
 * closes, which also happens if Whitewater is killed.
 */
const guard = `
const [descriptors, command, ...args] = JSON.parse(process.argv[1]);
process.on("disconnect", () => process.kill(0, "SIGKILL"));
const report = (problem, exit) => process.send({ problem, exit }, () => {});
require("node:child_process").spawn(command, args, { stdio: descriptors })
  .on("error", ({ code }) => report("could not start (" + command + ": " + (code === "ENOENT" ? "not found" : code) + ")", { unstarted: command }))
  .on("exit", (code, signal) => report(code === 0 ? null : code ? "exited with code " + code : "was killed by " + signal, code ? { code } : { signal }));`;

/** Runs a command without a shell, in its own process group. No process of that group outlives the call. Never rejects. */
export function runProcess(job: ProcessJob): Promise<ProcessEnd> {
  const { words, cwd, input, timeoutMs, replyOn, signal } = job;
  learnEnvironment();
  // Python's cache files would change a run's folder, which would then no longer be trusted.
  const env = { ...environment(), PYTHONDONTWRITEBYTECODE: "1" };
  const descriptors = replyOn === 3 ? [0, 1, 2, 3] : [0, 1, 2];
  const child = spawn(process.execPath, ["-e", guard, JSON.stringify([descriptors, ...words])], {
    cwd,
    env,
    detached: true,
    stdio: ["pipe", "pipe", "pipe", "pipe", "ipc"],
  });
  const { pid } = child;
  if (pid === undefined) {
    return new Promise((resolve) =>
      child.on("error", ({ message }) => {
        resolve({ reply: "", output: "", problem: `could not start in ${cwd} (${message})` });
      }),
    );
  }
  const end: { -readonly [Key in keyof ProcessEnd]: ProcessEnd[Key] } = {
    reply: "",
    output: "",
    problem: null,
  };
  const stop = (problem: string): void => {
    end.problem ??= problem;
    signalGroup(pid, "SIGKILL");
    // A child that left the group could keep the pipes open forever.
    for (const stream of child.stdio) stream?.destroy();
  };
  const late = `timed out after ${timeoutMs / 1000} s. If it needs longer, raise its timeout`;
  const timer = setTimeout(stop, timeoutMs, late);
  const abort = (): void => stop("was interrupted");
  signal?.addEventListener("abort", abort);
  if (signal?.aborted === true) abort();
  let printed = 0;
  for (const descriptor of [1, 2, 3]) {
    const stream = child.stdio[descriptor] as Readable | null;
    stream?.setEncoding("utf8").on("data", (chunk: string) => {
      printed += chunk.length;
      if (printed > printedMegabytesMax * 1e6) stop(`printed more than ${printedMegabytesMax} MB`);
      else if (descriptor === replyOn) end.reply += chunk;
      else end.output = (end.output + chunk).slice(-outputKept);
    });
  }
  // A program may exit without reading all of its input.
  child.stdin?.on("error", () => undefined);
  if (typeof input === "string") child.stdin?.end(input);
  else {
    child.stdio[replyOn]?.on("data", () => {
      const lines = end.reply.split("\n");
      end.reply = lines.pop() ?? "";
      for (const line of lines) input(line).then((text) => child.stdin?.write(`${text}\n`), abort);
    });
  }
  let hasEnded = false;
  child.on("message", (report: Pick<ProcessEnd, "problem" | "exit">) => {
    hasEnded = true;
    if (end.problem === null && report.problem !== null) Object.assign(end, report);
    signalGroup(pid, "SIGKILL");
  });
  child.on("exit", () => {
    if (!hasEnded && end.problem === null) Object.assign(end, { problem: "was killed", exit: {} });
    signalGroup(pid, "SIGKILL");
  });
  return new Promise((resolve) =>
    child.on("close", () => {
      clearTimeout(timer);
      signal?.removeEventListener("abort", abort);
      resolve(end);
    }),
  );
}
