import { spawn } from "node:child_process";
import type { Readable } from "node:stream";

export type ProcessJob = {
  readonly words: readonly string[];
  readonly cwd: string;
  readonly input: string;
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
};

const printedMegabytesMax = 64;
const outputKept = 4000;

/** Kills the process group when its standard input closes, which also happens if Whitewater is killed. */
const watchdog = `process.stdin.on("close", () => process.kill(-process.argv[1], "SIGKILL")).resume()`;

/** Runs a command without a shell, in its own process group. No process of that group outlives the call. Never rejects. */
export function runProcess(job: ProcessJob): Promise<ProcessEnd> {
  const { words, cwd, input, timeoutMs, replyOn, signal } = job;
  const [command = "", ...args] = words;
  // Python's cache files would change a run's folder, which would then no longer be trusted.
  const env = { ...process.env, PYTHONDONTWRITEBYTECODE: "1" };
  const stdio = ["pipe", "pipe", "pipe", replyOn === 3 ? "pipe" : "ignore"] as const;
  const child = spawn(command, args, { cwd, env, detached: true, stdio: [...stdio] });
  const { pid } = child;
  if (pid === undefined) {
    return new Promise((resolve) =>
      child.on("error", ({ code }: NodeJS.ErrnoException) => {
        const why = code === "ENOENT" ? "not found" : `error ${code}`;
        resolve({ reply: "", output: "", problem: `could not start (${command}: ${why})` });
      }),
    );
  }
  const guard = spawn(process.execPath, ["-e", watchdog, String(pid)], {
    detached: true,
    stdio: ["pipe", "ignore", "ignore"],
  }).on("error", () => undefined);
  const end = { reply: "", output: "", problem: null as string | null };
  const killGroup = (): void => {
    try {
      process.kill(-pid, "SIGKILL");
    } catch {
      // The group is already empty.
    }
  };
  const stop = (problem: string): void => {
    end.problem ??= problem;
    killGroup();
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
  child.stdin?.on("error", () => undefined).end(input);
  child.on("exit", (code, killedBy) => {
    if (code !== 0) end.problem ??= code ? `exited with code ${code}` : `was killed by ${killedBy}`;
    killGroup();
    guard.kill("SIGKILL");
  });
  return new Promise((resolve) =>
    child.on("close", () => {
      clearTimeout(timer);
      signal?.removeEventListener("abort", abort);
      resolve(end);
    }),
  );
}
