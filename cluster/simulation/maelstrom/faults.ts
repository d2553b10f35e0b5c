import { type Entry, inject, kill } from "../../../workloads/src/situations/step.ts";
import type { Capability } from "../../interfaces/control.ts";

/** The entry of a schedule for each name in `--nemesis` and `survives`. Maelstrom has only the first. */
const entries: Readonly<
  Record<string, (nodes: number, names: readonly string[]) => Entry | false>
> = {
  partition: (nodes) =>
    nodes > 1 &&
    inject({
      fault: "partition",
      // The ring needs three nodes to cut a link, and the third needs four.
      shape: ["isolate", "halves", "majorities-ring", "minority-third"].slice(0, nodes),
    }),
  "one-way": (nodes) => nodes > 1 && inject({ fault: "partition", shape: "one-way" }),
  loss: lossyLinks,
  duplicate: (nodes, names) => !names.includes("loss") && lossyLinks(nodes, names),
  delay: (nodes) =>
    nodes > 1 && inject({ fault: "slow-links", nodes: "all", delayUpTo: "10ms..2s" }),
  late: (nodes) => nodes > 1 && inject({ fault: "late-messages", withhold: "0%" }),
  pause: () => inject({ fault: "pause", nodes: "random" }),
  clock: () => inject({ fault: "clock", nodes: "random", offset: "-10s..10s" }),
  kill: () => kill({ nodes: ["random", "random", "all"] }),
};

/** One entry covers both names, because a link can have only one such fault at a time. */
function lossyLinks(nodes: number, names: readonly string[]): Entry | false {
  const share = (name: string): string => (names.includes(name) ? "5%..40%" : "0%");
  const [loss, duplicates] = [share("loss"), share("duplicate")];
  return nodes > 1 && inject({ fault: "lossy-links", nodes: "all", loss, duplicates });
}

export const faultNames: readonly string[] = Object.keys(entries);

export function needsMoreNodes(name: string, nodes: number): boolean {
  return entries[name]?.(nodes, [name]) === false;
}

/** A program's files are not on the simulator's disk, so no disk fault can reach them. */
export const capabilities: readonly Capability[] = [
  "kill",
  "pause",
  "cut",
  "clock",
  "shape-links",
  "double-frames",
  "repeat-frames",
  "reset-links",
  "delay-requests",
  "lose-messages",
];

/** The faults with these names, without times. A single node has no network faults. */
export function faultsOf(names: readonly string[], nodes: number): Entry[] {
  return names.flatMap((name) => entries[name]?.(nodes, names) || []);
}

/**
 * Each fault starts or ends once in `intervalMs`, on average. Partitions have Maelstrom's times. The other faults vary less,
 * because a kill that spans the load would test nothing.
 */
export function scheduleOf(names: readonly string[], nodes: number, intervalMs: number): object {
  const range = (from: number, to: number): string =>
    `${Math.ceil(from * intervalMs)}ms..${Math.ceil(to * intervalMs)}ms`;
  const gap = range(0, 2);
  const isOurs = (name: string): boolean => name !== "partition";
  const partitions = names.every(isOurs) ? [] : faultsOf(["partition"], nodes);
  const steady = { every: range(1.5, 2.5), for: range(0.5, 1.5) };
  const faults = [
    ...partitions.map((entry) => ({ ...entry, for: gap })),
    ...faultsOf(names.filter(isOurs), nodes).map((entry) => ({ ...entry, ...steady })),
  ];
  return { overlap: faults.length > 1, ...(partitions.length > 0 && { gap }), faults };
}
