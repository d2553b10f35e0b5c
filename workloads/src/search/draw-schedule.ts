// Chooses the faults of one seed in a simulated search. Most entries repeat on a timer.
// The `triggered` ones, also called reactions, follow protocol events. Conditions last for the whole load.
import type { SearchSpace, Timing } from "../../../cluster/interfaces/search-space.ts";
import type { Rng } from "../../../cluster/interfaces/utilities/rng.ts";
import { traitsOf } from "../../../nemesis/known-faults.ts";
import { type FaultStep, inject, type Step } from "../situations/step.ts";
import type { Mapping } from "../yaml/yaml-source.ts";

/** What a schedule has to fit. */
export type Setting = Pick<
  SearchSpace & Timing,
  "faults" | "progress" | "failoverMs" | "recoveryMs" | "slowDiskMsMax"
> & {
  readonly nodes: number;
  readonly voters: number;
  readonly durationMs: number;
  /** Whether the nodes take a snapshot every few operations. */
  readonly snapshotsOften: boolean;
  /** Whether this run concentrates on leases, which matter only while their holder is cut off. */
  readonly testsLeases: boolean;
  /** The system's protocol steps and admin commands. */
  readonly steps: readonly string[];
  readonly orders: readonly string[];
};

/** Injected once, because the node never comes back. */
const corruption: FaultStep = {
  fault: "disk",
  kind: ["rot", "lost-writes", "misdirected-writes"],
  chance: "30%..50%",
  for: "600ms..900ms",
};

export const ms = (value: number): string => `${Math.max(1, Math.round(value))}ms`;
const range = (fromMs: number, toMs: number): string =>
  `${Math.round(fromMs)}ms..${Math.round(toMs)}ms`;

/** Chooses a few faults and makes them frequent, because faults that are always mixed mask each other (Groce et al. 2012). */
export function drawSchedule(
  setting: Setting,
  triggered: readonly FaultStep[],
  rng: Rng,
): Mapping & { readonly faults: readonly FaultStep[] } {
  const isTolerated = ({ fault }: FaultStep): boolean => setting.faults.includes(fault);
  const { voters, progress } = setting;
  // One or two voters stop at every fault, so they get fewer.
  const most = voters > 2 ? 6 : 3;
  // After a slow failover, a fault of a second or two sees no successful operation, which makes the run vacuous.
  const isBrief = setting.failoverMs > 1500 && rng.chance(2, 3);
  const reactions = triggered
    .slice(0, most - 1)
    .map((entry) => (isBrief ? inject(entry, { for: "1ms..900ms" }) : entry));
  const count = rng.int(reactions.length > 0 ? 1 : 2, Math.max(1, most - reactions.length));
  const timed = setting.testsLeases
    ? []
    : rng.shuffle(timedFaults(setting).filter(isTolerated)).slice(0, count);
  // Removed voters, corrupted replicas and lost nodes all use up the same redundancy.
  const traits = [...timed, ...reactions].map(({ fault }) => traitsOf(fault));
  const isWeakened = traits.some((one) => one.usesMemberCommands || one.runsCommand);
  const losesNode = progress === "majority" && voters > 2 && !isWeakened && rng.chance(1, 8);
  const losesWrites = traits.some(({ cutsPower }) => cutsPower);
  const faults = [
    ...timed.map((entry) =>
      withTimes(entry, (count + reactions.length) * (voters > 2 ? 1 : 2), setting, rng),
    ),
    ...reactions,
    ...(setting.testsLeases ? [outlastLease(setting, reactions.length, rng)] : []),
    ...(losesNode ? [corruption] : []),
    ...drawConditions(setting, losesWrites, rng.fork("late")).filter(isTolerated),
  ];
  return {
    quiet: { first: `${Math.round(setting.failoverMs / 2)}ms`, last: "200ms" },
    overlap: true,
    swarm: true,
    faults,
  };
}

/** Cuts a node off for long enough that its leases expire and go to other nodes. It leaves the `others` time to happen. */
function outlastLease({ failoverMs }: Setting, others: number, rng: Rng): FaultStep {
  const forMs = failoverMs * (others > 0 ? 2.5 : 5);
  const everyMs = forMs * (others > 0 ? 3 : 1.2);
  const shape = others > 0 ? "isolate-leader" : ["isolate", "halves"];
  return inject(
    // A clog also delivers what the node sent while it held its leases.
    others === 0 && rng.chance(1, 2)
      ? { fault: "clog", nodes: "minority" }
      : { fault: "partition", shape },
    { every: range(everyMs, everyMs * 1.3), for: range(forMs * 0.7, forMs) },
  );
}

/** A fault either ends before a failover or clearly outlasts it. In between, too few operations succeed to prove anything. */
function withTimes(entry: FaultStep, count: number, { failoverMs }: Setting, rng: Rng): FaultStep {
  const longMs = Math.max(900, failoverMs * 3);
  const { armsAt, usesMemberCommands, movesLeader, onlyRestarts, cutsPower } = traitsOf(
    entry.fault,
  );
  // A node needs time to reach a step of its protocol, and a cluster to change its members.
  const isSlow = armsAt === "step" || (usesMemberCommands && rng.chance(1, 2));
  const forMs = isSlow ? longMs : rng.pick(movesLeader ? [300] : [300, 600, 900, longMs]);
  // Together, the faults leave the clients some time to succeed.
  const everyMs = Math.max(forMs * 1.5, (Math.max(forMs, failoverMs) * count) / rng.pick([1, 2]));
  const canRestartAtOnce = (onlyRestarts || cutsPower) && forMs <= 900;
  const lasting = range(canRestartAtOnce ? 0 : forMs * 0.7, forMs);
  return { ...entry, every: range(everyMs, everyMs * 1.5), for: lasting };
}

/** These faults last for the whole load, so that every other fault finds old messages, unsynced writes or clock skew. */
function drawConditions(setting: Setting, losesWrites: boolean, rng: Rng): FaultStep[] {
  const { voters, durationMs, failoverMs, testsLeases } = setting;
  const messages: Step = {
    fault: "late-messages",
    interval: testsLeases ? "100ms" : rng.pick(["100ms", "300ms", "1s"]),
    onChange: rng.pick(["10%", "30%", "100%"]),
    // Withheld votes would delay the next holder until the old lease has expired.
    withhold: testsLeases ? "0%" : rng.pick(["0%", "5%", "30%", "30%"]),
  };
  const requests: Step = {
    fault: "late-requests",
    chance: rng.pick(["5%", "10%"]),
    delayUpTo: rng.pick(["500ms", "2s", "5s"]),
  };
  const disk: Step = {
    fault: "disk",
    kind: "slow",
    nodes: voters > 1 ? rng.pick(["leader", "follower", "all"]) : "n1",
    slowBy: range(5, setting.slowDiskMsMax ?? Math.min(60, failoverMs / 10)),
  };
  const losses: Step = { fault: "lossy-links", nodes: "all", loss: "10%..25%", duplicates: "5%" };
  const clock = inject(
    { fault: "clock", nodes: "all", offset: "-90s..90s" },
    // A slow clock stretches every lease, while a jump must fall into one.
    testsLeases && rng.chance(1, 2)
      ? { rate: "0.1..0.3" }
      : { strobe: range(failoverMs / 2, failoverMs * 3) },
  );
  return [
    ...(voters > 1 && rng.chance(testsLeases ? 5 : 3, 6) ? [messages] : []),
    ...(rng.chance(losesWrites ? 2 : 1, 4) ? [disk] : []),
    ...(rng.chance(testsLeases ? 4 : 1, 6) ? [clock] : []),
    ...(rng.chance(1, 3) ? [requests] : []),
    ...(voters > 2 && !testsLeases && rng.chance(1, 3) ? [losses] : []),
  ].map((entry) => inject(entry, { for: `${durationMs}ms` }));
}

/** The entries that can take effect in this cluster, without their times. Those that find more bugs are listed twice. */
export function timedFaults(setting: Setting): FaultStep[] {
  const { nodes, voters, failoverMs, snapshotsOften, steps, orders } = setting;
  const leader = voters === 1 ? "n1" : "leader";
  const some = [leader, leader, "random", ...(voters > 2 ? ["minority"] : [])];
  const many = [...some, "majority", "all"];
  const diskErrors: Step = { fault: "disk", nodes: [leader, leader, "random"], chance: "50%" };
  const local: FaultStep[] = [
    { fault: "kill", nodes: some },
    { fault: "kill", nodes: many },
    { fault: "power-loss", nodes: many },
    { fault: "power-loss", nodes: some },
    { fault: "pause", nodes: some },
    { fault: "crash-point", nodes: leader, point: ["before-append", "after-append"] },
    ...(snapshotsOften
      ? [inject({ fault: "crash-point", point: ["before-replace", "after-replace"] })]
      : []),
    { fault: "disk", nodes: some, kind: "slow", slowBy: range(5, failoverMs / 4) },
    inject(diskErrors, { kind: ["full", "write-errors"] }),
    inject(diskErrors, { kind: "read-errors" }),
    { fault: "lose-messages", requests: "10%..30%", replies: "10%..30%" },
    { fault: "clock", nodes: many, offset: "-90s..90s", rate: "0.5..2" },
  ];
  // A single voter sends no messages.
  if (voters === 1) return local;
  const shapes = [
    "isolate",
    "halves",
    "one-way",
    ...(nodes > 2 ? ["bridge", "majorities-ring"] : []),
  ];
  const ofLeader = [
    "isolate-leader",
    "deafen-leader",
    ...(nodes > 2 ? ["leader-in-minority"] : []),
  ];
  const linked: FaultStep[] = [
    { fault: "partition", shape: ofLeader },
    { fault: "partition", shape: ofLeader },
    { fault: "partition", shape: shapes },
    ...(steps.length > 0
      ? [1, 2, 3].map(() =>
          inject({ fault: "crash", nodes: ["leader", "all", "all"], step: steps }),
        )
      : []),
    // A command may destroy data, so it always targets the same node.
    ...orders.map((order) => inject({ fault: "admin", order, nodes: "n2" })),
  ];
  const replicated: FaultStep[] = [
    { fault: "crash-point", nodes: "leader", point: ["before-send", "after-send"] },
    { fault: "clog", nodes: some },
    { fault: "slow-links", nodes: ["leader", "all"], delayUpTo: range(10, failoverMs / 2) },
    { fault: "lossy-links", nodes: ["leader", "all"], loss: "10%..60%", duplicates: "5%..40%" },
    { fault: "reset", nodes: ["leader", "all"] },
    { fault: "transfer" },
    { fault: "transfer" },
    ...(voters > 2
      ? [true, true, false].map((handover) =>
          inject({ fault: "membership", nodes: some, handover }),
        )
      : []),
  ];
  return [...local, ...linked, ...replicated];
}
