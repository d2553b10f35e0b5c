import type { RoleTurn } from "../../../reports/campaign/coverage.ts";
import type { Lives } from "../../../reports/nodes/fault-holds.ts";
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

/** Observes the nodes during a run. */
export type NodeObserver = {
  /** Call this before anything runs. */
  begin(world: World): void;
  readonly onTrace: (node: NodeName, inc: number, record: TraceRecord) => void;
  readonly onLog: (node: NodeName, line: string) => void;
  /** What each node has logged, or the end of a long log. */
  readonly logs: Readonly<Record<NodeName, string>>;
  readonly invariants: Invariants;
  /** How often a node became leader. */
  elections(): number;
  readonly lives: Lives;
  /** The roles of each node, with the time at which each role started. */
  readonly turns: Readonly<Record<NodeName, readonly RoleTurn[]>>;
  /** Wraps the program so that its messages are recorded, if the output accepts messages. */
  watched(program: NodeProgram<unknown>): NodeProgram<unknown>;
};

/** These disk faults destroy durable data. The fault, not the node, is then to blame for a broken promise. */
const harms: readonly Counter[] = ["recordsRotten", "writesMisdirected", "writesLost", "wipes"];

/** Clipping copies the log, so it waits until the log is twice as long as the limit. */
function bounded(log: string): string {
  return log.length > 2 * logBytesMax ? clipLog(Buffer.from(log)).toString() : log;
}

type Life = { readonly from: number; to: number };

/** Tracks the time from the first to the last record of each incarnation. */
function followLives(): {
  readonly lives: Lives;
  readonly follow: (node: NodeName, kind: string, nowNs: number) => void;
} {
  const lives: Record<NodeName, readonly Life[]> = {};
  /** The latest life of each node, which every record extends. */
  const living = new Map<NodeName, Life>();
  return {
    lives,
    follow: (node, kind, nowNs) => {
      const life = living.get(node);
      if (life !== undefined && kind !== "start") {
        life.to = nowNs;
        return;
      }
      const begun = { from: nowNs, to: nowNs };
      living.set(node, begun);
      lives[node] = [...(lives[node] ?? []), begun];
    },
  };
}

function followTurns(timeNs: () => number): {
  readonly turns: Record<NodeName, RoleTurn[]>;
  readonly turn: (node: NodeName, record: TraceRecord) => void;
} {
  const turns: Record<NodeName, RoleTurn[]> = {};
  return {
    turns,
    turn: (node, { term, role = "follower" }) => {
      if (typeof term !== "number") return;
      turns[node] ??= [];
      turns[node].push({ at: timeNs(), role: String(role), term });
    },
  };
}

/** The consumer of the nodes' traces: Raft's invariants, another protocol's watch, or none. */
export type TraceJudge = "raft" | ProtocolWatch | null;

/** A Raft-based store that opts out of the trace check does not trace enough for Raft's invariants. */
export function traceJudgeOf(
  system: Partial<Pick<System, "checkTraces">>,
  watch: ProtocolWatch | undefined,
): TraceJudge {
  return watch ?? (system.checkTraces === null ? null : "raft");
}

/** Passes every trace record to `judge`, in the order in which the events happened. */
export function observeNodes(
  nodes: readonly NodeName[],
  output: NodeOutput | undefined,
  judge: TraceJudge = "raft",
): NodeObserver {
  const invariants = createInvariants(nodes);
  const { lives, follow } = followLives();
  const { turns, turn } = followTurns(timeNs);
  const starts = new Map<NodeName, number>();
  /** The next line number of each node's current incarnation. */
  const nextSeq = new Map<NodeName, number>();
  const harmCounts = new Map<NodeName, number>();
  const logs: Record<NodeName, string> = {};
  let world: World | null = null;
  let elections = 0;

  function timeNs(): number {
    return world?.now() ?? 0;
  }

  /** Data that a disk lost becomes visible only when the node restarts. */
  function forgiveHarmed(node: NodeName): void {
    const counters = world?.counters(node);
    const count = harms.reduce((sum, harm) => sum + (counters?.[harm] ?? 0), 0);
    if (count > (harmCounts.get(node) ?? 0)) invariants.forgive(node);
    harmCounts.set(node, count);
  }

  function keep(node: NodeName, inc: number, record: TraceRecord): void {
    const wall = world?.wallMs(node) ?? 0;
    const seq = record.kind === "start" ? 0 : (nextSeq.get(node) ?? 0);
    nextSeq.set(node, seq + 1);
    output?.trace(node, JSON.stringify({ mono: timeNs(), wall, node, inc, seq, ...record }));
  }

  return {
    begin: (begun) => {
      world = begun;
    },
    onTrace: (node, inc, record) => {
      if (record.kind === "start") {
        forgiveHarmed(node);
        turn(node, record);
      } else if (record.kind === "role") {
        if (record["role"] === "leader") elections += 1;
        turn(node, record);
      }
      const nowNs = timeNs();
      if (judge === "raft") invariants.observe(node, inc, record, nowNs);
      else judge?.observe(node, record, nowNs);
      follow(node, record.kind, nowNs);
      if (output !== undefined) keep(node, inc, record);
    },
    onLog: (node, line) => {
      const stamped = `${(timeNs() / 1e9).toFixed(6)} ${line}`;
      logs[node] = bounded(`${logs[node] ?? ""}${stamped}\n`);
      output?.log?.(node, stamped);
    },
    logs,
    invariants,
    elections: () => elections,
    lives,
    turns,
    watched: (program) => {
      if (output?.message === undefined) return program;
      return wrapEnv(program, (env) => {
        const { node } = env;
        const inc = (starts.get(node) ?? 0) + 1;
        starts.set(node, inc);
        const network = recordMessages(env.network, inc, (message) =>
          output.message?.(node, messageLine(timeNs(), message)),
        );
        return { ...env, network };
      });
    },
  };
}
