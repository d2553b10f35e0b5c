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
  const [, base = name, more] = /^(.*?)(?:-(process|realtime))?$/.exec(name) ?? [];
  const [title = name, effect = ""] = titles[base] ?? [];
  if (more === undefined) return { title, effect };
  const place = more === "process" ? "within a session" : "in real time";
  return {
    title: `${title} ${place}`,
    effect: "a transaction misses a change that was committed before it started",
  };
}
