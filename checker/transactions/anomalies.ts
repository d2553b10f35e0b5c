import type { Level } from "./levels.ts";

type CycleName = "G0" | "G1c" | "G-single" | "G-nonadjacent" | "G2-item";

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
  "garbage-read": ["garbage read", "a value was there that nobody ever wrote"],
  "duplicate-elements": ["duplicate elements", "one booking is on the list twice"],
  "cyclic-versions": ["cyclic versions", "a value that had been replaced came back"],
  G0: ["dirty write", "of two orders that were changed at once, each keeps a part of both changes"],
  G1a: ["aborted read", "a booking that never took place was shown as made"],
  G1b: ["intermediate read", "a transfer was seen when half of it was done"],
  G1c: ["circular information flow", "two people each acted on what the other had not finished"],
  "dirty-update": ["dirty update", "a payment was added to one that never took place"],
  "incompatible-order": [
    "incompatible orders",
    "two people saw different histories of one account",
  ],
  "future-read": ["future read", "a change was seen before it was made"],
  internal: ["internal inconsistency", "somebody did not find what they had just seen or saved"],
  "lost-update": ["lost update", "two people changed the same record, and one change is gone"],
  "G-single": ["read skew", "an account was seen before a transfer and the other one after it"],
  "G-nonadjacent": ["long fork", "two people saw two payments arrive in opposite orders"],
  "G2-item": ["write skew", "two people booked the same seat, as each saw it free"],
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
    effect: "something that was finished before was not there yet",
  };
}
