import { electorateName } from "porcupine-ts/internal";
import type { Cluster } from "../../../interfaces/control.ts";
import { ClusterError } from "../../../interfaces/errors.ts";
import type { ClientEnv, NodeName } from "../../../interfaces/node-env.ts";
import type { StatusProbe, System } from "../../../interfaces/system.ts";
import { durationText, raiseTimeout } from "../../../interfaces/timeouts.ts";
import { collect } from "../../../interfaces/utilities/callbacks.ts";
import { scaled } from "../../../interfaces/utilities/timeout-scale.ts";
import { type ClassifiedExit, classifyExit } from "../../verdict/exits/classify-exit.ts";
import { rolesIn } from "../watch/watch-roles.ts";
import { awaitReady } from "./await-ready.ts";
import { endedEarly } from "./ended-early.ts";

const pollMs = 40;
/** Third-party stores may block a client that keeps connecting without sending a request. */
const pollOthersMs = 500;
const probeTimeoutMs = 500;
/** The start limit of built-in systems. A system file has `timeouts.start`. */
const ownStartMs = scaled(30_000);

export type HealthOptions = {
  readonly nodes: readonly NodeName[];
  readonly system: Pick<System, "status">;
  readonly env: ClientEnv;
  readonly withinMs: number;
  /** The timeout of one status request. Default: 500 ms. */
  readonly probeMs?: number;
  /** Whether the nodes run a built-in system. Default: true. */
  readonly isOurs?: boolean;
  /** Called between probes. Returns an error if the wait should stop. */
  readonly giveUp: (probes?: readonly StatusProbe[]) => ClusterError | null;
};

/**
 * Waits until every node responds and one is the leader (a single server counts as its own leader). Passes `E_NODE_UNHEALTHY`
 * to `done` after `withinMs`.
 */
export function awaitHealth(
  options: HealthOptions,
  done: (error: ClusterError | null) => void,
): void {
  const { env, withinMs } = options;
  const deadlineNs = env.clock.now() + withinMs * 1e6;

  function poll(): void {
    probeAll(options, (probes) => {
      if (isHealthy(probes)) return done(null);
      const isLate = env.clock.now() > deadlineNs || probes.some(isFinal);
      const reason = options.giveUp(probes) ?? (isLate ? unhealthy(options, probes) : null);
      if (reason !== null) done(reason);
      else env.clock.setTimer(options.isOurs === false ? pollOthersMs : pollMs, poll);
    });
  }
  poll();
}

/**
 * Waits for the `ready` probe of a booted cluster, and then for `awaitHealth`.
 *
 * Resolves with the exits of nodes that crashed during startup, if any: those are the system's fault. For a third-party
 * system such an exit throws instead, because the system file may be wrong. Throws a `ClusterError` if the host killed a node,
 * on timeout, and when the signal is aborted.
 */
export async function untilHealthy(options: {
  readonly cluster: Cluster;
  readonly system: System;
  readonly env: ClientEnv;
  /** Overrides the system's start limit. */
  readonly withinMs?: number;
  readonly signal: AbortSignal;
}): Promise<readonly ClassifiedExit[]> {
  const { cluster, system, env, signal } = options;
  const { timeouts, source } = system;
  const { withinMs = timeouts?.startMs ?? ownStartMs } = options;
  const probeMs = Math.max(scaled(probeTimeoutMs), timeouts?.operationMs ?? 0);
  const exits: ClassifiedExit[] = [];
  const { nodes } = cluster.control;
  const up = new Set<NodeName>();
  const giveUp: HealthOptions["giveUp"] = (probes = []) => {
    for (const [at, node] of nodes.entries()) if (probes[at]?.kind === "answers") up.add(node);
    exits.push(...cluster.unexpectedExits().map((exit) => classifyExit(exit)));
    const exit = exits.find(isOfMachine) ?? exits.find(({ blame }) => blame === "system");
    if (exit !== undefined) return exitedAtStart(exit);
    if (!signal.aborted) return null;
    return new ClusterError("E_INTERRUPTED", "interrupted while the nodes were starting");
  };
  const health = { nodes, system, env, withinMs, probeMs, giveUp, isOurs: source === null };
  const { checkReady } = cluster;
  const check =
    checkReady &&
    (async (node: NodeName) => {
      const readiness = await checkReady(node);
      if (readiness.isReady) up.add(node);
      return readiness;
    });
  const place = system.ready?.place;
  const unready =
    check && place !== undefined ? await awaitReady({ ...health, check, place }) : null;
  const error =
    unready ?? (await new Promise<ClusterError | null>((resolve) => awaitHealth(health, resolve)));
  // A mistake in the system file explains an early exit better than a bug in the system.
  if (source !== null) {
    const last = exits.at(-1);
    if (error !== null && last !== undefined && !signal.aborted)
      throw endedEarly(last, up.has(last.node));
    if (error !== null) throw error;
    return [];
  }
  const isCausedBySystem = exits.length > 0 && !exits.some(isOfMachine);
  if (error !== null && !isCausedBySystem) throw error;
  return exits;
}

function isOfMachine({ blame }: ClassifiedExit): boolean {
  return blame === "host";
}

function exitedAtStart({ node, reason, lastLines }: ClassifiedExit): ClusterError {
  const text = lastLines.length === 0 ? "" : `. Its last log line: ${lastLines.at(-1)}`;
  const message = `${node} failed to start, or the host killed it during startup: ${reason}${text}`;
  return new ClusterError("E_NODE_EXITED", message, { node });
}

/** Probes each node once. The results are in the order of `nodes`. */
export function probeAll(
  options: Pick<HealthOptions, "nodes" | "system" | "env" | "probeMs">,
  done: (probes: readonly StatusProbe[]) => void,
): void {
  const { nodes, system, env, probeMs = probeTimeoutMs * (env.clock.timeoutScale ?? 1) } = options;
  collect<NodeName, StatusProbe>(
    nodes,
    (node, next) => system.status(env, node, probeMs, (probe) => next(null, probe)),
    (_error, probes) => done(probes.map((probe) => probe ?? { kind: "silent" })),
  );
}

function isHealthy(probes: readonly StatusProbe[]): boolean {
  return probes.every(({ kind }) => kind === "answers") && leaderless(probes).length === 0;
}

/** The shards and roles whose nodes report their state, but no leader. The empty name stands for the rest of the cluster. */
export function leaderless(probes: readonly StatusProbe[]): string[] {
  const roles = probes.flatMap(
    (probe) => (probe.kind === "answers" && rolesIn("", probe.status)) || [],
  );
  const led = new Set(roles.filter(({ role }) => role === "leader").map(electorateName));
  return [...new Set(roles.map(electorateName))].filter((name) => !led.has(name));
}

function unhealthy(
  { nodes, withinMs, probeMs = probeTimeoutMs, isOurs }: HealthOptions,
  probes: readonly StatusProbe[],
): ClusterError {
  const seen = nodes.map((node, at) => `${node} ${describe(probes[at])}`);
  const hasAdvice = isOurs === false && !probes.some(isFinal);
  const remedy = hasAdvice ? remedyOf(probes) + limitsOf(probes, withinMs, probeMs) : "";
  const place = probes
    .map((probe) => (probe.kind === "answers" ? undefined : probe.place))
    .find(Boolean);
  const within = probes.some(isFinal) ? "" : ` within ${durationText(withinMs)}`;
  const message = `the cluster did not become healthy${within}. All nodes must respond and one must be the leader, but ${seen.join(", ")}${remedy}`;
  const located = place === undefined ? message : `${place}: ${message}`;
  return new ClusterError("E_NODE_UNHEALTHY", located, { waitedMs: withinMs });
}

/** Whether the probe says that waiting longer is pointless. */
function isFinal(probe: StatusProbe): boolean {
  return probe.kind === "refused" && probe.isFinal === true;
}

/** Suggests which part of the system file to check. */
function remedyOf(probes: readonly StatusProbe[]): string {
  if (probes.every(({ kind }) => kind === "refused")) {
    return "\n  Nothing listens on the `port` in the system file. The system must listen on all addresses (0.0.0.0), not only on 127.0.0.1.";
  }
  if (probes.every((probe) => probe.kind === "answers")) {
    const [name] = leaderless(probes);
    if (name) return `\n  No node claims to lead ${name}.`;
    return "\n  `isLeader` in the system file was false for every node. Either the nodes elected no leader, or the expression misreads their response.";
  }
  if (!probes.some(({ kind }) => kind === "refused")) return "";
  return "\n  If the system has roles, check each role's `port`. A role that listens on no port needs `port: false`.";
}

/** Names the keys of the limits that were reached. */
function limitsOf(probes: readonly StatusProbe[], withinMs: number, probeMs: number): string {
  const start = `\n  If the system needs longer to start, ${raiseTimeout("start", withinMs)}.`;
  const isSilent = probes.some((probe) => probe.kind === "silent" && probe.unread === undefined);
  if (!isSilent) return start;
  return `${start}\n  If it needs more than ${durationText(probeMs)} for a response, raise timeouts.operation.`;
}

function describe(probe: StatusProbe | undefined): string {
  if (probe === undefined) return "does not respond";
  if (probe.kind === "silent" && probe.unread !== undefined)
    return `sends a response that \`leader\` cannot parse (${probe.unread})`;
  if (probe.kind !== "answers") {
    const text = probe.kind === "silent" ? "does not respond" : "refuses connections";
    return probe.error === undefined ? text : `${text} (${probe.error})`;
  }
  const { role, term } = probe.status;
  if (role === undefined) return "responds";
  return `is ${role}${term === undefined ? "" : ` in term ${term}`}`;
}
