import type { Shape } from "../../../../cluster/interfaces/shape.ts";
import { spareCount } from "../../../../cluster/interfaces/topology.ts";
import { lastFault } from "../../situations/situation.ts";
import { inject, isolate, kill, type Nodes, noService, type Step } from "../../situations/step.ts";
import type { Plot } from "./plot.ts";

/** A search runs short sequences of faults, called episodes. An attack is a hand-written one that chance would rarely form. */
type Attack = readonly Step[];

export const slowDisk: Step = { fault: "disk", kind: "slow", slowBy: "50ms..300ms" };
export const powerLoss: Step = { fault: "power-loss", survives: ["none", "torn"] };
export const diskErrors: Step = { fault: "disk", kind: ["full", "write-errors"] };
const hindrances: readonly Step[] = [
  { fault: "lossy-links", direction: "both", loss: "20%..50%" },
  { fault: "slow-links", direction: "both", delayUpTo: "50ms..300ms" },
  slowDisk,
];

/** The attacks on a cluster that fails over by itself. */
export function attacksOn(shape: Shape): Plot[] {
  if (!shape.hasFailover) return [];
  return [...scriptsFor(shape).map((steps) => ({ steps })), ...onDeposedLeader, ...onDeposedLeader];
}

function scriptsFor({ allowsRestartAll, groups, shards }: Shape): Attack[] {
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
 * Breaks the connections between two services again and again. A short fault breaks each connection once, so it rarely hits a
 * commit, and never hits the reconnection.
 */
const flakyEdge: Attack = [{ fault: "lose-responses", ...noService }, { after: "6s..12s" }];
/** Most clients have used up their retries by its end. */
const closedEdge: Attack = [{ fault: "refuse-requests", ...noService }, { after: "4s..8s" }];

/** The attacks on an application whose services call each other. One that is listed twice is twice as likely. */
export const attacksOnCalls: readonly Plot[] = [
  ...Array<Attack>(4).fill(flakyEdge),
  closedEdge,
].map((steps) => ({ steps }));

const depose: Attack = [isolate(noService, { nodes: "leader" }), { until: "new leader" }];

/** Ordinary clients soon block on an isolated leader, and then give up. So they miss its wrong responses. */
const onDeposedLeader: readonly Plot[] = [
  {
    situation: "deposed-leader-gets-only-reads",
    load: "split",
    steps: [...depose, { until: { writes: 1 }, after: "500ms..1s" }],
  },
  {
    situation: "writers-wait-for-deposed-leader",
    load: "patient",
    // The others get time to compact their logs.
    steps: [...depose, { after: "1s..8s", heal: "partition" }, { after: "3s..5s" }],
  },
];

/** A driver retries a write whose response was lost, and the restarted node must remember what it has already applied. */
export function restartsAfterLostResponses({ nodes, roles = {}, allowsRestartAll }: Shape): Plot[] {
  const ofCluster: Nodes[] = [
    "leader",
    ...(allowsRestartAll ? ["all"] : []),
    ...Object.keys(roles).map((role) => ({ role, pick: "random" })),
  ];
  // A single node has no other attack.
  return (nodes.length === 1 ? Array<Nodes>(3).fill("all") : ofCluster).map((victim) => ({
    load: "patient",
    steps: [
      { fault: "lose-messages", replies: "20%..60%", ...noService },
      { after: "500ms..1500ms" },
      kill(noService, { nodes: victim }),
      { heal: "lose-messages" },
      { after: "100ms..600ms", heal: "kill" },
    ],
  }));
}

/** The last entry of a boot. The replicas must agree after the restart, without a write that would prompt them. */
export const crashWithLaggingNode: Step = inject(lastFault, kill(noService), {
  nodes: "follower",
  script: [kill(noService, { nodes: { peers: "follower" }, id: "peers" }), { after: "500ms" }],
});

/** The cluster must keep serving. Only a system that blocks on its peer keeps the fault beyond the recovery limit. */
const followerStaysDown: Attack = [
  kill({ nodes: { peers: "leader", pick: "random" }, unless: "unavailable" }),
  { after: "1s" },
  { until: { writes: 1 }, after: "1s" },
];

/** A node falls behind or diverges, and catches up with difficulty. Then its peers restart, so that it may lead and show its state. */
function rejoin(victim: string, hindrance: Step): Attack {
  return [
    isolate(noService, { nodes: victim }),
    victim === "leader" ? { until: "new leader" } : { after: "500ms..1s" },
    { after: "100ms..1s", ...hindrance, ...noService, nodes: victim, id: "hindrance" },
    { heal: "partition" },
    { after: "500ms..1500ms", heal: "hindrance" },
    { after: "100ms..300ms", ...kill(noService, { nodes: { peers: victim } }) },
    { after: "200ms..600ms", heal: "kill" },
  ];
}

/**
 * The cluster acknowledges writes without the `lagging` nodes. Then those serve with the victim, without its other peers.
 * Only the victim is in both quorums, so clients miss whatever its crash has lost.
 */
function quorumChanges(victim: string, lagging: readonly string[]): Attack[] {
  const after = "300ms..1s";
  const side: Step = { nodes: [[victim, ...lagging]], from: { peers: victim } };
  const loseOthers = isolate(noService, side, { id: "others" });
  const onVictim = (step: Step) => inject(step, noService, { nodes: victim });
  const crash = (step: Step) => inject(onVictim(step), { id: "crash" });
  const damages: Attack[] = [
    [{ after, ...crash(kill()) }, loseOthers],
    [onVictim(slowDisk), { after, ...crash(powerLoss) }, loseOthers, { heal: "disk" }],
    [onVictim(diskErrors), { after, ...loseOthers }, { heal: "disk" }, crash(kill())],
  ];
  return damages.map(
    (damage): Attack => [
      isolate(noService, { nodes: [lagging] }),
      { after: "100ms..300ms" },
      ...damage,
      { heal: "partition" },
      { heal: "crash" },
      // A write of the new quorum replaces what only the other peers have.
      { until: { writes: 1 }, after: "300ms..1s" },
    ],
  );
}
