// Runs strace on the processes of a node, which shares the agent's process namespace.
//
// To reach a point, strace holds each call of that kind for a moment and prints it. If the path matches, the agent stops strace,
// which freezes every thread at its next system call. If the hold was over by then, the agent waits for the next such call.
import { type ChildProcess, spawn } from "node:child_process";
import { readlinkSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import type { IoPoint } from "../../../interfaces/file-operations.ts";
import { type IoCalls, ownProcessesVariable } from "../agent-protocol.ts";
import { isOurs, listProcesses } from "../node-processes.ts";
import { readCall, straceFlags, withoutNumbers } from "./strace-lines.ts";

const pollMs = 2;
const retryMs = 20;
/** Writes to sockets are held too, so the hold of a running node's writes is short. A start has no second chance. */
const holdsMs = { write: 8, other: 50 };
/** Covers the rounding of the clock, and the delivery of the signal. */
const marginMs = 2;
/** Random names without a digit would give endless operations. */
const operationsMax = 200;

class Trace {
  readonly counts: Record<string, number> = {};
  isTracing = true;
  isFrozen = false;
  /** The last words of strace, if it has never printed a call. */
  complaint: string | undefined;
  #hasWorked = false;
  #strace: ChildProcess | undefined;
  readonly #data: string;
  readonly #point: IoPoint | null;
  readonly #holdMs: number;
  readonly #ended: Promise<void>;

  constructor(data: string, point: IoPoint | null) {
    this.#data = data;
    this.#point = point;
    const isFrequent = point?.operation.startsWith("write ") && nodeProcesses().length > 0;
    this.#holdMs = point?.holdMs ?? holdsMs[isFrequent ? "write" : "other"];
    this.#ended = this.#run();
  }

  /** The kernel lets the processes run on when their tracer dies. */
  end(): Promise<void> {
    [this.isTracing, this.isFrozen] = [false, false];
    this.#strace?.kill("SIGKILL");
    return this.#ended;
  }

  /** The engine creates a container's first process well before it runs the program, which gives strace time to attach. */
  async #run(): Promise<void> {
    for (; this.isTracing; await sleep(this.complaint ? retryMs : pollMs)) {
      const pids = nodeProcesses();
      if (pids.length === 0) continue;
      const flags = [...straceFlags(this.#point, this.#holdMs, this.#data), `--attach=${pids}`];
      const strace = spawn("strace", flags, { stdio: ["ignore", "ignore", "pipe"] });
      this.#strace = strace;
      const directoryOf = (thread = `${pids[0]}`) =>
        unlessGone(() => readlinkSync(`/proc/${thread}/cwd`)) ?? "/";
      let rest = "";
      strace.stderr.setEncoding("latin1").on("data", (text: string) => {
        const lines = (rest + text).split("\n");
        // The line of a call that is held before its start has no end yet.
        rest = (this.#point?.moment === "before" ? lines.at(-1) : lines.pop()) ?? "";
        for (const line of lines) this.#read(line, directoryOf);
      });
      strace.on("error", ({ message }) => (this.complaint = message));
      await new Promise((resolve) => strace.on("close", resolve));
    }
  }

  #read(line: string, directoryOf: Parameters<typeof readCall>[2]): void {
    if (line === "") return;
    this.#hasWorked ||= !line.startsWith("strace:");
    this.complaint = this.#hasWorked ? undefined : line;
    const call = readCall(line, this.#data, directoryOf);
    if (call === undefined || this.isFrozen || !this.isTracing) return;
    const [{ operation, atMs }, counts, point] = [call, this.counts, this.#point];
    if (point === null) {
      if (operation in counts || Object.keys(counts).length < operationsMax)
        counts[operation] = (counts[operation] ?? 0) + 1;
    } else if (operation === withoutNumbers(point.operation)) {
      this.#strace?.kill("SIGSTOP");
      this.isFrozen = Date.now() + marginMs < atMs[point.moment] + this.#holdMs;
      if (!this.isFrozen) this.#strace?.kill("SIGCONT");
    }
  }
}

let latest: Trace | undefined;

export const ioCalls: IoCalls = {
  async traceIo({ data, point }) {
    if (process.env[ownProcessesVariable] === undefined)
      throw new Error("this agent may see other processes than those of its node");
    if (latest?.isTracing) throw new Error("another fault is tracing this node");
    latest = new Trace(data, point);
  },
  async awaitFreeze({ withinMs }) {
    const endMs = performance.now() + withinMs;
    while (!latest?.isFrozen && performance.now() < endMs) await sleep(10);
    return latest?.isFrozen === true;
  },
  async killFrozen() {
    if (!latest?.isFrozen) return;
    for (const pid of nodeProcesses()) unlessGone(() => process.kill(pid, "SIGKILL"));
    await latest.end();
  },
  untraceIo: async () => latest?.end(),
  async readIo() {
    const { isTracing = false, counts = {}, complaint } = latest ?? {};
    return { isTracing, counts, ...(complaint && { complaint }) };
  },
};

function nodeProcesses(): number[] {
  return listProcesses().filter((pid) => unlessGone(() => !isOurs(pid)));
}

function unlessGone<Value>(ask: () => Value): Value | undefined {
  try {
    return ask();
  } catch {
    return undefined; // the process has exited
  }
}
