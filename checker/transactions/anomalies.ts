import type { Level } from "./levels.ts";

export type CycleName = "G0" | "G1c" | "G-single" | "G-nonadjacent" | "G2-item";

/** Transaction anomalies, by their standard names (Adya 1999; Kingsbury & Alvaro 2020). */
export type AnomalyName =
  | "garbage-read"
  | "duplicate-elements"
  | "cyclic-versions"
  | "G1a"
  | "G1b"
  | "dirty-update"
  | "incompatible-order"
  | "future-read"
  | "internal"
  | "lost-update"
  | "torn-append"
  | "non-repeatable-read"
  | "non-monotonic-view"
  | "fractured-read"
  | "causality-violation"
  | CycleName
  | `${CycleName}-process`
  | `${CycleName}-realtime`;

/** For each anomaly, the weakest levels that do not allow it. */
export const excludedBy: Readonly<Record<AnomalyName, readonly Level[]>> = {
  "garbage-read": ["read-uncommitted"],
  "duplicate-elements": ["read-uncommitted"],
  "cyclic-versions": ["read-uncommitted"],
  G0: ["read-uncommitted"],
  G1a: ["read-committed"],
  G1b: ["read-committed"],
  G1c: ["read-committed"],
  "dirty-update": ["read-committed"],
  "incompatible-order": ["read-committed"],
  "future-read": ["read-committed"],
  internal: ["read-atomic"],
  "lost-update": ["update-atomic", "cursor-stability"],
  "torn-append": ["read-atomic"],
  "non-repeatable-read": ["read-atomic", "repeatable-read"],
  "non-monotonic-view": ["monotonic-atomic-view", "repeatable-read"],
  "fractured-read": ["read-atomic", "repeatable-read"],
  "causality-violation": ["causal"],
  "G-single": ["consistent-view", "repeatable-read"],
  "G-nonadjacent": ["snapshot-isolation", "repeatable-read"],
  "G2-item": ["repeatable-read"],
  "G0-process": ["strong-session-read-uncommitted"],
  "G1c-process": ["strong-session-read-committed"],
  "G-single-process": ["strong-session-snapshot-isolation"],
  "G-nonadjacent-process": ["strong-session-snapshot-isolation"],
  "G2-item-process": ["strong-session-serializable"],
  "G0-realtime": ["strong-read-uncommitted"],
  "G1c-realtime": ["strong-read-committed"],
  "G-single-realtime": ["strong-snapshot-isolation"],
  "G-nonadjacent-realtime": ["strong-snapshot-isolation"],
  "G2-item-realtime": ["strict-serializable"],
};

/** Each anomaly's plain name and its typical effect on users. */
const titles: Readonly<Record<string, readonly [title: string, effect: string]>> = {
  "garbage-read": ["garbage read", "a user sees a value that was never written"],
  "duplicate-elements": ["duplicate elements", "one booking appears twice in a list"],
  "cyclic-versions": ["cyclic versions", "an overwritten value reappears"],
  G0: ["dirty write", "two concurrent updates leave the records with a mix of both changes"],
  G1a: ["aborted read", "a booking that was rolled back is shown as confirmed"],
  G1b: ["intermediate read", "a user sees a half-finished transfer"],
  G1c: ["circular information flow", "two people each act on the other's uncommitted change"],
  "dirty-update": ["dirty update", "a payment is added to one that was rolled back"],
  "incompatible-order": [
    "incompatible orders",
    "two people see different histories of one account",
  ],
  "future-read": ["future read", "a change is visible before it is made"],
  internal: ["internal inconsistency", "a transaction does not see what it just read or wrote"],
  "lost-update": ["lost update", "two people change the same record, and one change is lost"],
  "torn-append": ["torn append", "a list shows only a part of one change"],
  "non-repeatable-read": ["non-repeatable read", "a report shows two balances for one account"],
  "non-monotonic-view": ["non-monotonic view", "a user sees a new order, and then not its items"],
  "fractured-read": ["fractured read", "a user sees one half of a transfer"],
  "causality-violation": ["causality violation", "a user sees a reply, but not its question"],
  "G-single": ["read skew", "a report shows one account before a transfer and the other after it"],
  "G-nonadjacent": ["long fork", "two people see two payments arrive in opposite orders"],
  "G2-item": ["write skew", "two people book the same seat because each saw it as free"],
};

/** An anomaly's plain name, and its typical effect on users as a clause. */
export function describeName(name: AnomalyName): {
  readonly title: string;
  readonly effect: string;
} {
  const { base, order } = splitName(name);
  const [title = name, effect = ""] = titles[base] ?? [];
  if (order === undefined) return { title, effect };
  const place = order === "process" ? "within a session" : "in real time";
  return {
    title: `${title} ${place}`,
    effect: "a transaction misses a change that was committed before it started",
  };
}

const definitions: Readonly<Record<string, string>> = {
  "garbage-read": "A read returned a value that no transaction wrote",
  "duplicate-elements": "A list contains an element twice",
  "cyclic-versions": "The versions of one key follow each other in a cycle",
  G0: "Write dependencies form a cycle",
  G1a: "A transaction read a write of an aborted transaction",
  G1b: "A transaction read a value that its writer overwrote before it committed",
  G1c: "Write and read dependencies form a cycle",
  "dirty-update": "A transaction committed on top of an aborted write",
  "incompatible-order": "No single order of writes explains all reads",
  "future-read": "A transaction read a value that was written later",
  internal: "A transaction contradicts its own reads or writes",
  "lost-update": "Two transactions read the same version, and both overwrote it",
  "torn-append": "A list shows one transaction's appends incompletely, separated or reordered",
  "non-repeatable-read": "A transaction read a key twice and saw two writers",
  "non-monotonic-view":
    "A transaction saw one write of another transaction, and a later read of it missed another write of that transaction",
  "fractured-read": "A transaction saw one write of another transaction, and missed another",
  "causality-violation":
    "A transaction missed a write that it depends on through a chain of reads and session order. If the chain consists only of reads, `parallel-snapshot-isolation` forbids that too",
  "G-single":
    "A cycle has one anti-dependency, which is a read of a value that another transaction overwrote",
  "G-nonadjacent": "A cycle has several anti-dependencies, and none of them are adjacent",
  "G2-item": "A cycle has two adjacent anti-dependencies",
};

/** An anomaly's definition, without a period. */
export function defineName(name: AnomalyName): string {
  const { base, order } = splitName(name);
  if (order === undefined) return definitions[base] ?? "";
  return order === "process"
    ? `A \`${base}\` cycle exists only if each client's transactions must keep their order`
    : `A \`${base}\` cycle exists only if a transaction that ended before another began must come first`;
}

function splitName(name: AnomalyName): { base: string; order: string | undefined } {
  const [, base = name, order] = /^(.*?)(?:-(process|realtime))?$/.exec(name) ?? [];
  return { base, order };
}
