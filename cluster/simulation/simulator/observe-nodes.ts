import type { RoleTurn } from "../../../reports/campaign/coverage.ts";
import type { Counter } from "../../interfaces/counters.ts";
import type { NodeName, TraceRecord } from "../../interfaces/node-env.ts";
import { type NodeProgram, wrapEnv } from "../../interfaces/program.ts";
import type { ProtocolWatch } from "../../interfaces/protocol.ts";
import type { System } from "../../interfaces/system.ts";
import { clipLog, logBytesMax } from "../../interfaces/utilities/clip-log.ts";
import { messageLine, recordMessages } from "../built-in/node-runtime/network/record-messages.ts";
import { createInvariants, type Invariants } from "../built-in/raft/invariants.ts";
import type { World } from "./world/world.ts";

/** Receives the lines that the nodes write. Messages are recorded only if it has a method for them. */
export type NodeOutput = {
  trace(node: NodeName, line: string): void;
  log?(node: NodeName, line: string): void;
  message?(node: NodeName, line: string): void;
  /** A user's program has one log of all messages instead. */
  readonly traffic?: (line: string) => void;
};

/** These disk faults destroy durable data. The fault, not the node, is then to blame for a broken promise. */
const harms: readonly Counter[] = ["recordsRotten", "writesMisdirected", "writesLost", "wipes"];

/** Clipping copies the log, so it waits until the log is twice as long as the limit. */
function bounded(log: string): string {
  return log.length > 2 * logBytesMax ? clipLog(Buffer.from(log)).toString() : log;
}

/** The time from the first to the last record of an incarnation. */
type Life = { readonly from: number; to: number };

/** The consumer of the nodes' traces: Raft's invariants, another protocol's watch, or none. */
export type TraceJudge = "raft" | ProtocolWatch | null;

/** A Raft-based store that opts out of the trace check does not trace enough for Raft's invariants. */
export function traceJudgeOf(
  system: Partial<Pick<System, "checkTraces">>,
  watch: ProtocolWatch | undefined,
): TraceJudge {
  return watch ?? (system.checkTraces === null ? null : "raft");
}

/** Observes the nodes during a run. It passes every trace record to its judge, in the order in which the events happened. */
export class NodeObserver {
  /** What each node has logged, or the end of a long log. */
  readonly logs: Record<NodeName, string> = {};
  readonly lives: Record<NodeName, readonly Life[]> = {};
  /** The roles of each node, with the time at which each role started. */
  readonly turns: Record<NodeName, RoleTurn[]> = {};
  readonly invariants: Invariants;
  /** How often a node became leader. */
  elections = 0;
  readonly #output: NodeOutput | undefined;
  readonly #judge: TraceJudge;
  /** The latest life of each node, which every record extends. */
  readonly #living = new Map<NodeName, Life>();
  readonly #starts = new Map<NodeName, number>();
  /** The next line number of each node's current incarnation. */
  readonly #nextSeq = new Map<NodeName, number>();
  readonly #harmCounts = new Map<NodeName, number>();
  #world: World | null = null;

  constructor(nodes: readonly NodeName[], output?: NodeOutput, judge: TraceJudge = "raft") {
    this.invariants = createInvariants(nodes);
    this.#output = output;
    this.#judge = judge;
  }

  /** Call this before anything runs. */
  readonly begin = (world: World): void => {
    this.#world = world;
  };

  readonly onTrace = (node: NodeName, inc: number, record: TraceRecord): void => {
    const { kind } = record;
    const nowNs = this.#nowNs();
    if (kind === "start") this.#forgiveHarmed(node);
    if (kind === "role" && record["role"] === "leader") this.elections += 1;
    if (kind === "start" || kind === "role") this.#addTurn(node, record);
    if (this.#judge === "raft") this.invariants.observe(node, inc, record, nowNs);
    else this.#judge?.observe(node, record, nowNs);
    this.#extendLife(node, kind, nowNs);
    if (this.#output !== undefined) this.#output.trace(node, this.#traceLine(node, inc, record));
  };

  readonly onLog = (node: NodeName, line: string): void => {
    const stamped = `${(this.#nowNs() / 1e9).toFixed(6)} ${line}`;
    this.logs[node] = bounded(`${this.logs[node] ?? ""}${stamped}\n`);
    this.#output?.log?.(node, stamped);
  };

  /** Wraps the program so that its messages are recorded, if the output accepts messages. */
  watched(program: NodeProgram<unknown>): NodeProgram<unknown> {
    if (this.#output?.message === undefined) return program;
    return wrapEnv(program, (env) => {
      const { node } = env;
      const inc = (this.#starts.get(node) ?? 0) + 1;
      this.#starts.set(node, inc);
      const network = recordMessages(env.network, inc, (message) =>
        this.#output?.message?.(node, messageLine(this.#nowNs(), message)),
      );
      return { ...env, network };
    });
  }

  #nowNs(): number {
    return this.#world?.now() ?? 0;
  }

  /** Exempts a node from the invariants that rely on its disk if a fault destroyed data there. That shows only at a restart. */
  #forgiveHarmed(node: NodeName): void {
    const counters = this.#world?.counters(node);
    const count = harms.reduce((sum, harm) => sum + (counters?.[harm] ?? 0), 0);
    if (count > (this.#harmCounts.get(node) ?? 0)) this.invariants.forgive(node);
    this.#harmCounts.set(node, count);
  }

  #addTurn(node: NodeName, { term, role = "follower" }: TraceRecord): void {
    if (typeof term !== "number") return;
    this.turns[node] ??= [];
    this.turns[node].push({ at: this.#nowNs(), role: String(role), term });
  }

  #extendLife(node: NodeName, kind: string, nowNs: number): void {
    const life = this.#living.get(node);
    if (life !== undefined && kind !== "start") {
      life.to = nowNs;
      return;
    }
    const begun = { from: nowNs, to: nowNs };
    this.#living.set(node, begun);
    this.lives[node] = [...(this.lives[node] ?? []), begun];
  }

  #traceLine(node: NodeName, inc: number, record: TraceRecord): string {
    const wall = this.#world?.wallMs(node) ?? 0;
    const seq = record.kind === "start" ? 0 : (this.#nextSeq.get(node) ?? 0);
    this.#nextSeq.set(node, seq + 1);
    return JSON.stringify({ mono: this.#nowNs(), wall, node, inc, seq, ...record });
  }
}
