import { checkOption } from "../../../../workloads/src/check-option.ts";
import type { Interpreter } from "../../../../workloads/src/clients/interpreter.ts";
import { type JournalLine, nemesisLine } from "../../../../workloads/src/clients/recorder.ts";
import type { Workload } from "../../../../workloads/src/workload.ts";
import type { ClientEnv, NodeName } from "../../../interfaces/node-env.ts";
import type { NodeStatus, StatusProbe, System } from "../../../interfaces/system.ts";
import type { Topology } from "../../../interfaces/topology.ts";
import { Deadline } from "../../../interfaces/utilities/deadline.ts";
import { leaderless, probeAll } from "./await-health.ts";

const pollMs = 50;

/** The options of the workload's `liveness` check that every driver supports. */
export function livenessTerms(workload: Workload): Pick<LivenessOptions, "withinMs" | "idle"> {
  return {
    withinMs: checkOption(workload, "liveness", "withinMs"),
    idle: workload.check.some((one) => one.checker === "liveness" && one.options["idle"] === true),
  };
}

export type LivenessOptions = {
  /** Nodes that are up and connected to one another. They include a quorum of each group. */
  readonly core: readonly NodeName[];
  readonly topology: Topology;
  /** Whether the cluster has shards, or several roles with a leader. */
  readonly isDivided?: boolean;
  /** Describes how the other nodes are kept out meanwhile. Null or absent if no node is. */
  readonly others?: string | null;
  /** Set if the other nodes have been kept out since the load ended. */
  readonly heal?: "majority";
  readonly system: Pick<System, "status">;
  readonly env: ClientEnv;
  readonly interpreter: Pick<Interpreter, "runUntilWritten" | "stop">;
  readonly record: (line: JournalLine) => void;
  readonly withinMs: number;
  /** Whether the core must also catch up before the first request. */
  readonly idle?: boolean;
  /** How long the leader must then stay leader while connected to the whole core. Not checked if absent. */
  readonly steadyMs?: number;
  /** Whether the run is ending early. Missing progress is then not a violation. */
  readonly isOver: () => boolean;
};

/**
 * The second phase of a run: a healed core must have a leader, acknowledge a write, catch up, and not depose a leader that it
 * can reach.
 *
 * Records the outcome as the nemesis line `liveness`, which the checker of that name reads, and calls `done` when nothing is
 * in flight. An interrupted check records nothing. Time that a status request takes, up to its timeout, counts against the
 * core.
 */
export function demandLiveness(options: LivenessOptions, done: () => void): void {
  const { core, others = null, heal, idle, env, interpreter, record, withinMs, isOver } = options;
  const { clock } = env;
  const startNs = clock.now();
  const deadline = new Deadline(clock, withinMs, startNs);
  const sinceStartMs = (): number => (clock.now() - startNs) / 1e6;
  let writtenMs: number | null = null;
  let idleMs: number | null = null;
  /** `done` waits for the outcome, and for any operations that were started. */
  let pending = 1;

  function endOne(): void {
    pending -= 1;
    if (pending === 0) done();
  }

  function finish(
    caughtUpMs: number | null,
    missing: string | null,
    more?: Deposition | { readonly compared: false } | null,
  ): void {
    const value = { core, others, writtenMs, caughtUpMs, tookMs: sinceStartMs(), missing };
    const modes = { ...(heal && { heal }), ...(idle && { idleMs }) };
    if (!isOver()) record(nemesisLine("liveness", { ...value, ...modes, deposed: null, ...more }));
    endOne();
  }

  function whenCaughtUp(next: (afterMs: number, statuses: Statuses) => void): void {
    probeAll({ nodes: core, system: options.system, env }, (probes) => {
      const missing = whatIsMissing(options, probes);
      if (missing === null && !isOver()) next(sinceStartMs(), statusesOf(core, probes));
      else if (isOver() || deadline.leftMs() < 0) finish(null, missing);
      else clock.setTimer(pollMs, () => whenCaughtUp(next));
    });
  }

  function checkSteady(caughtUpMs: number, before: Statuses): void {
    const { steadyMs } = options;
    if (steadyMs === undefined) {
      finish(caughtUpMs, null, areComparable(options, before) ? null : { compared: false });
      return;
    }
    clock.setTimer(steadyMs, () =>
      probeAll({ nodes: core, system: options.system, env }, (probes) => {
        const after = statusesOf(core, probes);
        const deposition = inAnyGroup(options, (nodes) => howDeposed(nodes, before, after));
        finish(caughtUpMs, null, deposition);
      }),
    );
  }

  function write(afterMs: number): void {
    idleMs = afterMs;
    pending += 1;
    const timer = deadline.whenDue(interpreter.stop);
    interpreter.runUntilWritten(
      () => {
        writtenMs = sinceStartMs();
        // Start now, because a client that waits for a lock may wait beyond the core's time limit.
        // An acknowledged write is committed, so the leader's commit index includes it.
        whenCaughtUp(checkSteady);
      },
      () => {
        timer.cancel();
        if (writtenMs === null) finish(null, "no write had been acknowledged");
        endOne();
      },
    );
  }

  if (idle) whenCaughtUp(write);
  else write(0);
}

/** A node that did not respond has no entry. */
type Statuses = ReadonlyMap<NodeName, NodeStatus>;

/** `leader` led `term` and stopped leading; `deposed` describes that for people. */
type Deposition = {
  readonly deposed: string;
  readonly leader: NodeName;
  readonly term: number | undefined;
};

function statusesOf(nodes: readonly NodeName[], probes: readonly StatusProbe[]): Statuses {
  return new Map(
    nodes.flatMap((node, at) =>
      probes[at]?.kind === "answers" ? [[node, probes[at].status]] : [],
    ),
  );
}

/** The nodes of a system file report no log positions. */
function areComparable({ core, isDivided }: LivenessOptions, statuses: Statuses): boolean {
  const hasPositions = [...statuses.values()].some(({ lastApplied }) => lastApplied !== undefined);
  return core.length === 1 || (hasPositions && !isDivided);
}

/** Terms and log positions are comparable only within a group, so `find` gets the core of each group in turn. */
function inAnyGroup<Problem>(
  { core, topology }: LivenessOptions,
  find: (nodes: readonly NodeName[]) => Problem | null,
): Problem | null {
  // One leader may span several roles, as with a primary and its replicas.
  if (topology.roles !== undefined) return find(core);
  const problems = topology.groups.map(({ nodes }) =>
    find(core.filter((node) => nodes.includes(node))),
  );
  return problems.find((problem) => problem !== null) ?? null;
}

function whatIsMissing(options: LivenessOptions, probes: readonly StatusProbe[]): string | null {
  const statuses = statusesOf(options.core, probes);
  const silent = options.core.filter((node) => !statuses.has(node));
  if (silent.length > 0) return `${silent.join(", ")} did not respond`;
  const [name] = leaderless(probes);
  if (name !== undefined) return name === "" ? "there was no leader" : `${name} had no leader`;
  return options.isDivided ? null : inAnyGroup(options, (nodes) => whatIsBehind(nodes, statuses));
}

/** Null if there is a leader, all nodes are in its term, and all have applied what it has committed. */
function whatIsBehind(nodes: readonly NodeName[], all: Statuses): string | null {
  const statuses = nodes.map((node) => all.get(node) ?? null);
  const leader = leaderAmong(statuses);
  if (leader === null) return statuses.some((one) => one?.role) ? "there was no leader" : null;
  const { commitIndex = 0 } = leader;
  const behind = nodes.flatMap((node, at) => {
    const applied = statuses[at]?.lastApplied;
    return applied !== undefined && applied < commitIndex ? [`${node} had applied ${applied}`] : [];
  });
  if (behind.length > 0) return `${behind.join(", ")} of ${commitIndex} committed entries`;
  const elsewhere = nodes.flatMap((node, at) => {
    const term = statuses[at]?.term ?? leader.term;
    return term === leader.term ? [] : [`${node} was in term ${term}`];
  });
  return elsewhere.length === 0
    ? null
    : `${elsewhere.join(", ")}, but the leader was in term ${leader.term}`;
}

function leaderAmong(statuses: readonly (NodeStatus | null)[]): NodeStatus | null {
  let leader: NodeStatus | null = null;
  for (const status of statuses) {
    const leads = status?.role === "leader" || status?.role === "single";
    if (leads && (status.term ?? 0) > (leader?.term ?? -1)) leader = status;
  }
  return leader;
}

/** Null if the leader of the previous probe still leads. Terms never decrease, so it led the whole time. */
function howDeposed(
  nodes: readonly NodeName[],
  before: Statuses,
  after: Statuses,
): Deposition | null {
  const statuses = nodes.map((node) => before.get(node) ?? null);
  const leader = leaderAmong(statuses);
  const node = nodes[statuses.indexOf(leader)] ?? "";
  const now = after.get(node);
  // No other leader was observed.
  if (leader === null || now === undefined) return null;
  if (now.role === leader.role && now.term === leader.term) return null;
  const deposed = `${node}, which had led term ${leader.term}, was ${now.role} in term ${now.term}`;
  return { deposed, leader: node, term: leader.term };
}
