import type { Rng } from "../../cluster/interfaces/rng.ts";
import type { SearchSpace } from "../../cluster/interfaces/search-space.ts";
import { lastingKey } from "../reader/nemesis-schema.ts";
import type { Mapping } from "../yaml/yaml-source.ts";

/** What a schedule has to fit. */
export type Setting = Pick<SearchSpace, "faults" | "progress"> & {
  readonly nodes: number;
  readonly voters: number;
  readonly failoverMs: number;
  readonly durationMs: number;
  /** The subject's protocol steps and admin commands. */
  readonly steps: readonly string[];
  readonly orders: readonly string[];
};

type Entry = Mapping & { readonly fault: string };

const range = (fromMs: number, toMs: number): string =>
  `${Math.round(fromMs)}ms..${Math.round(toMs)}ms`;

/** Chooses a few faults and makes them frequent, because faults that are always mixed mask each other (Groce et al. 2012). */
export function drawSchedule(setting: Setting, rng: Rng): Mapping {
  const { failoverMs, durationMs } = setting;
  const tolerated = timedFaults(setting).filter(({ fault }) => setting.faults.includes(fault));
  const chosen = rng.shuffle(tolerated).slice(0, rng.int(2, 6));
  const faults = chosen.map((entry) => {
    const forMs = Math.max(300, failoverMs * rng.pick([0.5, 1, 2, 3]));
    // Together, the faults leave the clients some time to succeed.
    const everyMs = Math.max(forMs, (forMs * chosen.length) / rng.pick([1, 2]));
    const lasting = lastingKey(entry.fault);
    return {
      ...entry,
      every: range(everyMs, everyMs * 1.5),
      [lasting]: range(lasting === "for" ? forMs / 2 : 0, forMs),
    };
  });
  const quiet = { first: "200ms", last: `${Math.round(Math.min(500, durationMs / 10))}ms` };
  return { quiet, overlap: true, swarm: true, faults };
}

/** The entries that can take effect in this cluster, without their times. Those that find more bugs are listed twice. */
function timedFaults({ nodes, voters, failoverMs, steps, orders }: Setting): Entry[] {
  const some = ["leader", "leader", "random", ...(voters > 2 ? ["minority"] : [])];
  const many = [...some, "majority", "all"];
  const local: Entry[] = [
    { fault: "kill", nodes: some },
    { fault: "kill", nodes: many },
    { fault: "power-loss", nodes: many },
    { fault: "power-loss", nodes: some },
    { fault: "pause", nodes: some },
    { fault: "crash-point", nodes: "leader", point: ["before-append", "after-append"] },
    { fault: "disk", nodes: some, kind: "slow", slowBy: range(5, failoverMs / 4) },
    {
      fault: "disk",
      nodes: "leader",
      kind: ["full", "write-errors", "read-errors"],
      chance: "50%",
    },
    { fault: "lose-messages", requests: "10%..30%", replies: "10%..30%" },
    { fault: "clock", nodes: many, offset: "-90s..90s", rate: "0.5..2" },
  ];
  if (nodes === 1) return local;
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
  const linked: Entry[] = [
    { fault: "partition", shape: ofLeader },
    { fault: "partition", shape: ofLeader },
    { fault: "partition", shape: shapes },
    ...(steps.length > 0
      ? [1, 2, 3].map(() => ({ fault: "crash", nodes: "all", step: steps }))
      : []),
    ...orders.map((order) => ({ fault: "order", order })),
  ];
  if (voters === 1) return [...local, ...linked];
  const replicated: Entry[] = [
    { fault: "crash-point", nodes: "leader", point: ["before-send", "after-send"] },
    { fault: "clog", nodes: some },
    { fault: "slow-links", nodes: ["leader", "all"], delayUpTo: range(10, failoverMs / 2) },
    { fault: "lossy-links", nodes: ["leader", "all"], loss: "10%..60%", duplicates: "5%..40%" },
    { fault: "reset", nodes: ["leader", "all"] },
    { fault: "transfer" },
    { fault: "transfer" },
    ...(voters > 2 ? [1, 2, 3].map(() => ({ fault: "membership", nodes: some })) : []),
  ];
  return [...local, ...linked, ...replicated];
}
