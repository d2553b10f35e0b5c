import type { Anomaly } from "porcupine-ts";

/** The common name for a type of anomaly. */
export type AnomalyClass =
  | "stale-read"
  | "non-monotonic-read"
  | "lost-write"
  | "stale-write"
  | "duplicate-version"
  | "duplicate"
  | "phantom"
  | "torn-read"
  | "dirty-read"
  | "split-brain"
  | "broken-lock"
  | "wrong-error"
  | "wrong-count"
  | "wrong-total"
  | "lost-update"
  | "read-skew"
  | "write-skew"
  | "long-fork"
  | "dirty-write"
  | "circular-flow"
  | "unrepeatable-read"
  | "broken-watch"
  | "wrong-ephemeral"
  | "reused-name"
  | "torn-record"
  | "corrupt-data"
  | "stuck"
  | "broken-invariant"
  | "gave-up"
  | "unordered";

/** Name and meaning of each class, in plain words. */
export const classes: Readonly<
  Record<AnomalyClass, { readonly title: string; readonly meaning: string }>
> = {
  "stale-read": {
    title: "Stale read",
    meaning: "An answer came from a state that had been replaced before the question was asked.",
  },
  "non-monotonic-read": {
    title: "Non-monotonic read",
    meaning: "A client went back in time: it saw something older than what it had seen before.",
  },
  "lost-write": {
    title: "Lost write",
    meaning: "A write was acknowledged, and what came later does not know of it.",
  },
  "stale-write": {
    title: "Stale write",
    meaning:
      "A write was accepted although the key no longer had the version that it names: it took the place of what its client had not seen.",
  },
  "duplicate-version": {
    title: "One version replaced twice",
    meaning:
      "Two writes of one key were accepted in place of the same version: the one took the place of the other unseen.",
  },
  duplicate: {
    title: "Duplicate",
    meaning: "One operation took effect more than once.",
  },
  phantom: {
    title: "Phantom read",
    meaning: "A read returned something that no write had made by then.",
  },
  "torn-read": {
    title: "Torn read",
    meaning: "A read returned the value of one write with the version of another.",
  },
  "dirty-read": {
    title: "Dirty read",
    meaning:
      "A read returned the value of a write that was recorded as failed. Either the system applied a write that it rejected, or the client reported an unknown outcome as a failure.",
  },
  "split-brain": {
    title: "Split brain",
    meaning:
      "Two nodes acknowledged or showed different values of the same version or place: only one can be true.",
  },
  "broken-lock": {
    title: "Broken lock",
    meaning:
      "What clients were told of a lock cannot all be true, or one wrote although the lock had passed on.",
  },
  "wrong-error": {
    title: "Wrong error",
    meaning:
      "A client was told of an outcome of its operation that the answers it had got did not bear out.",
  },
  "wrong-count": {
    title: "Wrong count",
    meaning: "A counter was read as something that no choice among the adds around it comes to.",
  },
  "wrong-total": {
    title: "Wrong total",
    meaning: "Money appeared or vanished: half of a transfer was seen, or was lost.",
  },
  "lost-update": {
    title: "Lost update",
    meaning: "Two transactions read the same value, and both replaced it.",
  },
  "read-skew": {
    title: "Read skew",
    meaning: "A transaction comes after another one by one key, and before it by another.",
  },
  "write-skew": {
    title: "Write skew",
    meaning: "Transactions each changed what another had checked, and none saw the other's change.",
  },
  "long-fork": {
    title: "Long fork",
    meaning: "Transactions saw the writes of others in opposite orders.",
  },
  "dirty-write": {
    title: "Dirty write",
    meaning: "The writes of transactions have one order on one key, and the opposite on another.",
  },
  "circular-flow": {
    title: "Circular information flow",
    meaning: "Transactions each built on what another of them wrote.",
  },
  "unrepeatable-read": {
    title: "Unrepeatable read",
    meaning: "A transaction read something else than it had read or written itself.",
  },
  "broken-watch": {
    title: "Broken watch",
    meaning: "The event of a watch came after its session had seen the change, or more than once.",
  },
  "wrong-ephemeral": {
    title: "Ephemeral apart from its session",
    meaning:
      "An ephemeral znode was gone while its session lived, or stayed long after that had ended.",
  },
  "reused-name": {
    title: "Sequential name out of order",
    meaning: "A sequential znode got a number that is not above all earlier ones.",
  },
  "torn-record": {
    title: "Torn record",
    meaning: "A replica holds a piece of a record, and not the rest.",
  },
  "corrupt-data": {
    title: "Corrupt data",
    meaning: "A read returned bytes that nobody wrote there.",
  },
  stuck: {
    title: "Stuck",
    meaning:
      "A majority was up and connected, and the cluster did not recover in time, or deposed a leader that it heard.",
  },
  "broken-invariant": {
    title: "Invariant broken inside the nodes",
    meaning: "The traces of the nodes show that they broke a promise of their protocol.",
  },
  "gave-up": {
    title: "A node gave up",
    meaning: "A node ended by itself, without a fault that asked for it.",
  },
  unordered: {
    title: "No order exists",
    meaning: "Each answer is possible by itself; no order explains all of them together.",
  },
};

/** The class that follows from the checker's `kind` alone, without examining the operations. */
export function classOfKind(kind: Anomaly["kind"]): AnomalyClass {
  switch (kind) {
    case "wrong-answer":
      return "wrong-error";
    case "broken-session":
      return "non-monotonic-read";
    case "too-little":
      return "unordered";
    default:
      return kind;
  }
}

export function isAnomalyClass(name: unknown): name is AnomalyClass {
  return typeof name === "string" && Object.hasOwn(classes, name);
}
