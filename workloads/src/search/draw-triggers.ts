import type { Rng } from "../../../cluster/interfaces/utilities/rng.ts";
import { type FaultStep, inject, isolate } from "../situations/step.ts";
import { ms, type Setting } from "./draw-schedule.ts";

/** For a simulated search, chooses a few faults that follow protocol events, such as a vote. `kinds` are the system's events. */
export function drawTriggers(setting: Setting, kinds: readonly string[], rng: Rng): FaultStep[] {
  const { failoverMs, faults, voters } = setting;
  if (kinds.length === 0) return [];
  const tolerated = reactions(setting).filter(({ fault }) => faults.includes(fault));
  const isPossible = ({ fault, on }: Link): boolean => faults.includes(fault) && kinds.includes(on);
  if (setting.testsLeases) return leaseTriggers(setting, kinds, isPossible, rng);
  const possible = chains(setting).filter((links) => links.every(isPossible));
  // Two chains often share their first link.
  const chain = [
    ...new Set(
      rng
        .shuffle(possible)
        .slice(0, rng.pick([0, 1, 1, 2, 2]))
        .flat(),
    ),
  ];
  const chosen = rng.shuffle(tolerated).slice(0, chain.length > 0 ? rng.int(0, 2) : rng.int(2, 4));
  const count = Math.ceil(kinds.length / (voters === 1 ? 1 : rng.pick([1, 2, 3])));
  const event = count === kinds.length ? "any" : rng.shuffle(kinds).slice(0, count);
  const pace = rng.pick([0.5, 1, 2]);
  const sampled = chosen.map((entry): FaultStep => {
    const forMs = failoverMs * rng.pick([0.02, 0.3, 1, 2, 3]);
    // Together, the entries fire about once in `pace` failovers, if half of the kinds happen all the time.
    const oncePer = ms((pace * failoverMs * chosen.length * count) / 4);
    return {
      ...entry,
      when: { event, oncePer },
      after: `0ms..${rng.pick([0, 0, 5, Math.round(failoverMs / 4)])}ms`,
      for: `1ms..${ms(forMs)}`,
    };
  });
  const hasTransfers = voters > 2 && setting.snapshotsOften && isPossible(breakTransfer);
  if (hasTransfers && rng.chance(1, 2)) chain.push(breakTransfer);
  return [...chain.map((link) => entryOf(link, failoverMs)), ...sampled];
}

/**
 * One fault of a chain, not a network link. It follows the event `on` by at most `within`, about once in `oncePer`, and its
 * length is in the range `lasts`. These times are multiples of the time that a failover takes.
 */
type Link = FaultStep & {
  readonly on: string;
  readonly oncePer: number;
  readonly within: number;
  readonly lasts: readonly [number, number];
};

function entryOf({ on, oncePer, within, lasts, ...entry }: Link, failoverMs: number): FaultStep {
  return {
    ...entry,
    when: { event: on, oncePer: `${Math.round(oncePer * failoverMs)}ms` },
    after: `0ms..${Math.round(within * failoverMs)}ms`,
    for: lasts.map((part) => ms(part * failoverMs)).join(".."),
  };
}

const soon = { oncePer: 0.2, within: 0.05, lasts: [0, 0.1] } as const;
const handOver: Link = { ...soon, fault: "transfer", to: "follower", on: "commit", oncePer: 1 };
/** A follower restarts between two chunks of a snapshot. At low rates, a transfer is too short to be hit by chance. */
const breakTransfer: Link = {
  ...soon,
  fault: "kill",
  nodes: "event-node",
  on: "send installSnapshotReply",
  oncePer: 0.5,
};
const cutOffLeader: Link = {
  fault: "partition",
  shape: "isolate-leader",
  on: "candidate",
  oncePer: 0,
  within: 0,
  lasts: [0.5, 1],
};
/** A leader does not learn that it has been replaced. */
const unaware = [handOver, cutOffLeader];
/** A handover is lost, so that `late-messages` can deliver it after the leader has given up on it. */
const lostHandOver: readonly Link[] = [
  { ...handOver, to: "n2", oncePer: 0, every: "1200ms" },
  { ...cutOffLeader, ...isolate({ nodes: "n2" }), on: "send timeoutNow", lasts: [0.8, 1] },
  cutOffLeader,
];

/** Uses `lostHandOver`, or adds delays to `unaware`, because a lease also depends on when its holder's messages arrive. */
function leaseTriggers(
  { failoverMs }: Setting,
  kinds: readonly string[],
  isPossible: (link: Link) => boolean,
  rng: Rng,
): FaultStep[] {
  if (!unaware.every(isPossible)) return [];
  if (lostHandOver.every(isPossible) && rng.chance(2, 3))
    return lostHandOver.map((link) => entryOf(link, failoverMs));
  const event = kinds.filter((kind) => kind.startsWith("send "));
  const delay: FaultStep = {
    fault: "clog",
    from: "event-node",
    to: ["follower", "minority"],
    when: { event, oncePer: ms(failoverMs * event.length) },
    for: `${ms(failoverMs)}..${ms(failoverMs * 2)}`,
  };
  return [...unaware.map((link) => entryOf(link, failoverMs)), delay];
}

/** Each fault of a chain causes the event that the next one waits for. Independent entries rarely line up like this. */
function chains({ nodes, voters }: Setting): (readonly Link[])[] {
  const shape = nodes > 3 ? "leader-in-minority" : "isolate-leader";
  const depose: Link = {
    fault: "partition",
    shape,
    on: "apply",
    oncePer: 2,
    within: 0,
    lasts: [1.5, 2.5],
  };
  const self = { ...soon, nodes: "event-node" };
  const back = { ...soon, fault: "transfer", to: "event-node" };
  const crash: Link = { ...self, fault: "power-loss", on: "apply", oncePer: 1.5, within: 0 };
  const failAtOnce: Link = { ...self, fault: "power-loss", on: "leader", within: 0.2 };
  const comeback: Link[] = [
    depose,
    { ...back, on: "truncate", oncePer: 0 },
    { ...back, on: "deposed" },
  ];
  // A node crashes again while it recovers, or the leader fails before that node has caught up.
  const local: Link[][] = [[crash, { ...self, fault: "power-loss", on: "start" }]];
  if (voters === 1) return local;
  return [
    ...local,
    [crash, { ...depose, ...soon, on: "start", lasts: [1.5, 2.5] }],
    // A leader regains its role, with or without its old entries.
    comeback,
    comeback,
    [handOver, { ...back, on: "deposed" }],
    unaware,
    // A new leader fails before it has established itself.
    [depose, failAtOnce],
    // When it restarts, it can reach only some of the nodes that know about its election.
    [depose, { ...failAtOnce, within: 0.7 }, { ...soon, ...isolate(), on: "start", lasts: [1, 2] }],
    [
      depose,
      { ...soon, fault: "kill", nodes: "majority", on: "leader", within: 0.3, lasts: [0, 1] },
    ],
    [depose, { ...self, ...isolate(), on: "leader", lasts: [1, 2] }],
  ];
}

function reactions({ nodes, voters }: Setting): FaultStep[] {
  const local: FaultStep[] = [
    { fault: "kill", nodes: "event-node" },
    { fault: "power-loss", nodes: ["event-node", "event-node", "majority", "all"] },
    { fault: "pause", nodes: "event-node" },
  ];
  if (voters === 1) return local;
  return [
    ...local,
    isolate({ nodes: "event-node" }),
    { fault: "partition", shape: nodes > 3 ? "leader-in-minority" : "isolate-leader" },
    { fault: "clog", nodes: "event-node" },
    { fault: "clog", from: "event-node", to: ["follower", "leader"] },
    { fault: "transfer", to: ["event-node", "follower"] },
    ...(voters > 2 ? [true, false] : []).map((handover) =>
      inject({ fault: "membership", nodes: ["event-node", "leader"], handover }),
    ),
  ];
}
