// Traces the file operations of a node, which shares the agent's process namespace. Without a point, it counts them for
// `trace-io`. A point is the moment before or after one operation, at which `kill-at-io` or `power-loss-at-io` crashes the node.
//
// At a point, the node's disk seems to hang: the thread that got there stalls, and so does any thread that starts another file
// operation. The others run on, so an acknowledgement that does not wait for the disk reaches its client before the crash.
// Without the stall of those later operations, a checkpoint could save the write that the log lacks.
import { type ChildProcess, spawn } from "node:child_process";
import { readFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import type { IoPoint } from "../../../interfaces/file-operations.ts";
import { type IoCalls, ownProcessesVariable, type Stall } from "../agent-protocol.ts";
import { isOurs, listProcesses } from "../node-processes.ts";
import { traceArguments } from "./trace-program.ts";

const pollMs = 2;
const retryMs = 20;
/** Long enough for a response on a busy machine, and shorter than most timeouts. */
const holdDefaultMs = 300;
/** Random names without a digit would give endless operations. */
const operationsMax = 200;

export class Trace {
  readonly counts: Record<string, number> = {};
  isTracing = true;
  /** The last words of the tracer, if it has never printed a call. */
  complaint: string | undefined;
  #hasWorked = false;
  #tracer: ChildProcess | undefined;
  #stall: { readonly thread: string; readonly endMs: number } | undefined;
  readonly #point: IoPoint | null;
  readonly #ended: Promise<void>;

  constructor(data: string, point: IoPoint | null, processes: () => number[]) {
    this.#point = point;
    this.#ended = this.#run(data, processes);
  }

  /** The kernel must confirm the stall, because the thread may have been killed since. */
  get stall(): Stall {
    if (!this.#stall || !this.isTracing) return "none";
    const { thread, endMs } = this.#stall;
    const status = unlessGone(() => readFileSync(`/proc/${thread}/status`, "utf8")) ?? "";
    if (!/^State:\tt/m.test(status)) return "none";
    return performance.now() < endMs ? "begun" : "complete";
  }

  /** The kernel lets the processes run on when their tracer dies. */
  end(): Promise<void> {
    this.isTracing = false;
    this.#tracer?.kill("SIGKILL");
    return this.#ended;
  }

  /** The engine creates a container's first process well before it runs the program, which gives the tracer time to attach. */
  async #run(data: string, processes: () => number[]): Promise<void> {
    const complain = (text: string) => (this.complaint = this.#hasWorked ? undefined : text.trim());
    for (; this.isTracing; await sleep(this.complaint ? retryMs : pollMs)) {
      const pids = processes();
      if (pids.length === 0) continue;
      // Perl would warn about a locale that the image lacks.
      const env = { PATH: process.env["PATH"] };
      const tracer = spawn("perl", traceArguments(data, this.#point, pids), { env });
      this.#tracer = tracer;
      let rest = "";
      tracer.stdout.setEncoding("utf8").on("data", (text: string) => {
        const calls = (rest + text).split("\0");
        rest = calls.pop() ?? "";
        for (const call of calls) this.#read(call);
      });
      tracer.stderr.setEncoding("utf8").on("data", complain);
      tracer.on("error", ({ message }) => complain(message));
      await new Promise((resolve) => tracer.on("close", resolve));
      this.#stall = undefined;
    }
  }

  #read(call: string): void {
    [this.#hasWorked, this.complaint] = [true, undefined];
    const [thread = "", operation = ""] = call.split(/ (.*)/s);
    const { counts } = this;
    if (this.#point)
      this.#stall = { thread, endMs: performance.now() + (this.#point.holdMs ?? holdDefaultMs) };
    else if (operation in counts || Object.keys(counts).length < operationsMax)
      counts[operation] = (counts[operation] ?? 0) + 1;
  }
}

let latest: Trace | undefined;

export const ioCalls: IoCalls = {
  async traceIo({ data, point }) {
    if (process.env[ownProcessesVariable] === undefined)
      throw new Error("this agent may see other processes than those of its node");
    if (latest?.isTracing) throw new Error("another fault is tracing this node");
    latest = new Trace(data, point, nodeProcesses);
  },
  async awaitStall({ withinMs }) {
    const endMs = performance.now() + withinMs;
    while (latest?.stall !== "complete" && performance.now() < endMs) await sleep(10);
    return latest?.stall ?? "none";
  },
  async killStalled() {
    if (latest?.stall !== "complete") return false;
    for (const pid of nodeProcesses()) unlessGone(() => process.kill(pid, "SIGKILL"));
    await latest.end();
    return true;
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
