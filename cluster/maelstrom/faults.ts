import type { Capability } from "../interfaces/control.ts";

/** The entry of a schedule for each name in `--nemesis` and `survives`. Maelstrom has only the first. */
const entries: Readonly<
  Record<string, (nodes: number, names: readonly string[]) => object | false>
> = {
  partition: (nodes) =>
    nodes > 1 && {
      fault: "partition",
      shape: ["isolate", "halves", ...(nodes > 3 ? ["majorities-ring"] : [])],
    },
  "one-way": (nodes) => nodes > 1 && { fault: "partition", shape: "one-way" },
  loss: lossyLinks,
  duplicate: (nodes, names) => !names.includes("loss") && lossyLinks(nodes, names),
  delay: (nodes) => nodes > 1 && { fault: "slow-links", nodes: "all", delayUpTo: "10ms..2s" },
  late: (nodes) => nodes > 1 && { fault: "late-messages", withhold: "0%" },
  pause: () => ({ fault: "pause", nodes: "random" }),
  clock: () => ({ fault: "clock", nodes: "random", offset: "-10s..10s" }),
  kill: () => ({ fault: "kill", nodes: ["random", "random", "all"] }),
};

/** One entry covers both names, because a link can have only one such fault at a time. */
function lossyLinks(nodes: number, names: readonly string[]): object | false {
  const [loss, duplicates] = ["loss", "duplicate"].map((name) =>
    names.includes(name) ? "5%..40%" : "0%",
  );
  return nodes > 1 && { fault: "lossy-links", nodes: "all", loss, duplicates };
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

/** Each fault starts or ends once in `intervalMs`, on average. A single node has no network faults. */
export function scheduleOf(names: readonly string[], nodes: number, intervalMs: number): object {
  const around = (factor: number): string =>
    `${Math.ceil((factor - 0.5) * intervalMs)}ms..${Math.ceil((factor + 0.5) * intervalMs)}ms`;
  const faults = names
    .flatMap((name) => entries[name]?.(nodes, names) || [])
    .map((entry) => ({ ...entry, every: around(2), for: around(1) }));
  return { quiet: { first: "0s", last: "0s" }, overlap: faults.length > 1, faults };
}
