import type { IsolationAnomaly } from "porcupine-ts";
import type { AnomalyClass } from "../anomaly-classes.ts";

// Maps the transaction checker's names for anomalies, such as `G1c`, to the classes by which reports title them.

const classByName: { readonly [name in IsolationAnomaly["name"]]?: AnomalyClass } = {
  "garbage-read": "phantom",
  "future-read": "phantom",
  "duplicate-elements": "duplicate",
  G0: "dirty-write",
  "dirty-update": "dirty-read",
  G1a: "dirty-read",
  G1b: "dirty-read",
  G1c: "circular-flow",
  internal: "unrepeatable-read",
  "lost-update": "lost-update",
  "G-single": "read-skew",
  "G-nonadjacent": "long-fork",
  "G2-item": "write-skew",
  "G-single-process": "non-monotonic-read",
  "G-single-realtime": "stale-read",
};

/** Anomalies whose own name is the usual one, and more precise than the name of their class. */
const classOfSelfNamed: typeof classByName = {
  "incompatible-order": "incompatible-order",
  "fractured-read": "read-skew",
  "non-monotonic-view": "read-skew",
  "causality-violation": "stale-read",
  "non-repeatable-read": "unrepeatable-read",
  "torn-append": "dirty-write",
};

export function classOfIsolation({ name, cycle }: IsolationAnomaly): AnomalyClass {
  // A node that has not loaded its data yet is another bug than one that lags behind.
  const isEmpty = (): boolean =>
    cycle.some(({ kind, before }) => kind === "rw" && [before ?? []].flat().length === 0);
  if (name === "G-single-realtime" && cycle.length === 2 && isEmpty()) return "empty-read";
  return classByName[name] ?? classOfSelfNamed[name] ?? "unordered";
}

/** Whether reports show the checker's title for this anomaly instead of the title of its class. */
export function keepsTitle({ name }: IsolationAnomaly): boolean {
  return Object.hasOwn(classOfSelfNamed, name);
}
