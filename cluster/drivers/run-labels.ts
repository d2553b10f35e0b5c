import type { Owner } from "./run-owner.ts";

export type Labels = Readonly<Record<string, string>>;

/** Every container, network and volume of a run has this label; its value is the run's name. */
export const runLabel = "whitewater.run";
/** Distinguishes boots of runs that have the same name. */
export const bootLabel = "whitewater.boot";
/** On containers that use another container's network namespace: nodes, and the proxy of client programs. */
export const nodeLabel = "whitewater.node";

const keptEnding = "-kept";

/** The new name of a container that its run keeps. The name marks it, because labels cannot change. */
export function keptName(name: string): string {
  return `${name}${keptEnding}`;
}

export function isKeptName(name: string): boolean {
  return name.endsWith(keptEnding);
}

const ownerLabel = {
  machine: "whitewater.machine",
  bootId: "whitewater.boot-id",
  pidNamespace: "whitewater.pid-namespace",
  pid: "whitewater.pid",
  startTime: "whitewater.start-time",
} as const;

const ownerFields = Object.keys(ownerLabel) as (keyof Owner)[];

export function ownerLabels(owner: Owner): Labels {
  return Object.fromEntries(ownerFields.map((field) => [ownerLabel[field], String(owner[field])]));
}

export function parseOwner(labels: Labels): Owner {
  const texts = ownerFields.map((field) => [field, labels[ownerLabel[field]] ?? ""]);
  const owner = Object.fromEntries(texts) as Record<keyof Owner, string>;
  return { ...owner, pid: Number(owner.pid) };
}
