import type { Shape } from "../../../cluster/interfaces/shape.ts";
import { spareCount } from "../../../cluster/interfaces/topology.ts";
import type { Step } from "./plot.ts";

/** The steps of an episode that a random choice of faults would rarely form. */
export type Attack = readonly Step[];

const noService = { outage: "allowed" };
const isolate = { fault: "partition", shape: "isolate", ...noService };
const kill = { fault: "kill", ...noService };
const slowDisk = { fault: "disk", kind: "slow", slowBy: "50ms..300ms" };
const hindrances = [
  { fault: "lossy-links", direction: "both", loss: "20%..50%" },
  { fault: "slow-links", direction: "both", delayUpTo: "50ms..300ms" },
  slowDisk,
];

/** The attacks on a cluster that fails over by itself. */
export function attacksOn({ hasFailover, allowsRestartAll, groups, shards }: Shape): Attack[] {
  if (!hasFailover) return [];
  if (!allowsRestartAll) return [followerStaysDown];
  // The sizes of shards are not known before the run. Most have three nodes.
  const spares = [...groups.map((group) => spareCount(group)), ...(shards ? [1] : [])];
  return [
    followerStaysDown,
    ...hindrances.flatMap((one) => [rejoin("leader", one), rejoin("follower", one)]),
    ...(spares.includes(1) ? ["leader", "other-follower"] : []).flatMap((victim) =>
      quorumChanges(victim, ["follower"]),
    ),
    ...(spares.includes(2) ? quorumChanges("leader", ["follower", "other-follower"]) : []),
  ];
}

/**
 * Breaks the connections of one edge again and again. A short fault breaks each connection once, so it rarely hits a commit,
 * and never hits the reconnection.
 */
const flakyEdge: Attack = [{ fault: "lose-responses", ...noService }, { after: "6s..12s" }];

/** The attacks on an application whose services call each other. One that is listed twice is twice as likely. */
export const attacksOnCalls: readonly Attack[] = [
  ...Array<Attack>(4).fill(flakyEdge),
  // Most clients have used up their retries by then.
  [{ fault: "refuse-requests", ...noService }, { after: "4s..8s" }],
];

/** Service is owed. Only a system that blocks on its peer keeps the fault beyond the recovery limit. */
const followerStaysDown: Attack = [
  { fault: "kill", nodes: { peers: "leader", pick: "random" }, unless: "unavailable" },
  { after: "1s" },
  { until: { writes: 1 }, after: "1s" },
];

/** A node falls behind or diverges, and catches up with difficulty. Then its peers restart, so that it may lead and show its state. */
function rejoin(victim: string, hindrance: Step): Attack {
  return [
    { ...isolate, nodes: victim },
    victim === "leader" ? { until: "new leader" } : { after: "500ms..1s" },
    { after: "100ms..1s", ...hindrance, ...noService, nodes: victim, id: "hindrance" },
    { heal: "partition" },
    { after: "500ms..1500ms", heal: "hindrance" },
    { after: "100ms..300ms", ...kill, nodes: { peers: victim } },
    { after: "200ms..600ms", heal: "kill" },
  ];
}

/**
 * The cluster acknowledges writes without the `lagging` nodes. Then those serve with the victim, without its other peers.
 * Only the victim is in both quorums, so clients miss whatever its crash has lost.
 */
function quorumChanges(victim: string, lagging: readonly string[]): Attack[] {
  const after = "300ms..1s";
  const side = { nodes: [[victim, ...lagging]], from: { peers: victim } };
  const loseOthers = { ...isolate, ...side, id: "others" };
  const onVictim = (step: Step) => ({ ...step, ...noService, nodes: victim });
  const crash = (step: Step) => ({ ...onVictim(step), id: "crash" });
  const powerLoss = crash({ fault: "power-loss", survives: ["none", "torn"] });
  const diskErrors = onVictim({ fault: "disk", kind: ["full", "write-errors"] });
  return [
    [{ after, ...crash(kill) }, loseOthers],
    [onVictim(slowDisk), { after, ...powerLoss }, loseOthers, { heal: "disk" }],
    [diskErrors, { after, ...loseOthers }, { heal: "disk" }, crash(kill)],
  ].map((damage) => [
    { ...isolate, nodes: [lagging] },
    { after: "100ms..300ms" },
    ...damage,
    { heal: "partition" },
    { heal: "crash" },
    // A write of the new quorum replaces what only the other peers have.
    { until: { writes: 1 }, after: "300ms..1s" },
  ]);
}
