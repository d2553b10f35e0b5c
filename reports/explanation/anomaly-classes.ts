import type { Anomaly, AnomalyClassText } from "porcupine-ts";
import { formatKey } from "../wording/describe.ts";
import { declaredClasses } from "./declared-classes.ts";

/** The common name for a type of anomaly: one of the shared classes below, or one that a checker declares. */
export type AnomalyClass = string;

/** The display name and the definition of each class. Finding names use the titles, so changing one renames findings in baselines. */
export const classes: Readonly<Record<AnomalyClass, AnomalyClassText>> = {
  ...declaredClasses,
  "stale-read": {
    title: "Stale read",
    meaning: "The read returned a value that had been overwritten before the read started.",
  },
  "empty-read": {
    title: "Empty read",
    meaning: "The read found nothing in a key, although a write to it had been acknowledged.",
  },
  "non-monotonic-read": {
    title: "Non-monotonic read",
    meaning: "A client read an older value after it had read a newer value.",
  },
  "lost-write": {
    title: "Lost write",
    meaning: "A write that was acknowledged or read is missing from later operations.",
  },
  // Baselines know this lost write as a stale read, so it needs a class of its own.
  rollback: {
    title: "Lost write",
    meaning: "A key went back to an older value, and the newer writes were never seen again.",
  },
  // Baselines may know this stale read as a lost write.
  "lagging-read": {
    title: "Stale read",
    meaning: "The last read of a key lacked a write that another replica may still have had.",
  },
  "stale-write": {
    title: "Stale write",
    meaning:
      "A conditional write succeeded on an outdated version, and overwrote a value that its client had not seen.",
  },
  "duplicate-version": {
    title: "Duplicate version",
    meaning: "Two conditional writes succeeded on the same version of a key.",
  },
  duplicate: {
    title: "Duplicate write",
    meaning: "One operation took effect more than once.",
  },
  "duplicate-id": { title: "Duplicate ID", meaning: "Two requests received the same ID." },
  phantom: {
    title: "Phantom read",
    meaning: "A read returned a value that no client had written by then.",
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
      "Two nodes acknowledged or returned different values for the same version or position.",
  },
  "incompatible-order": {
    title: "Incompatible orders",
    meaning: "No single order of writes explains all reads, as after a rollback or a split brain.",
  },
  diverged: {
    title: "Diverged replica",
    meaning:
      "Replicas still returned different values after all faults were healed and the time to converge had passed.",
  },
  "broken-lock": {
    title: "Lock violation",
    meaning:
      "The responses disagree on which client held a lock, or a client wrote after it had lost the lock.",
  },
  "wrong-error": {
    title: "Misreported outcome",
    meaning: "A client reported an outcome that the responses to its request do not support.",
  },
  "wrong-count": {
    title: "Wrong count",
    meaning: "A read returned a counter value that no combination of the adds can produce.",
  },
  "wrong-total": {
    title: "Wrong total",
    meaning: "The balances do not add up, because half of a transfer was visible or was lost.",
  },
  "negative-balance": {
    title: "Negative balance",
    meaning: "A read saw an overdrawn account, although transfers must not overdraw one.",
  },
  "lost-update": {
    title: "Lost update",
    meaning: "Two transactions read the same value, and both overwrote it.",
  },
  "read-skew": {
    title: "Read skew",
    meaning:
      "A transaction is ordered after another transaction on one key, and before it on another key.",
  },
  "write-skew": {
    title: "Write skew",
    meaning:
      "Each transaction changed data that another had read, and none saw the other's change.",
  },
  "long-fork": {
    title: "Long fork",
    meaning: "Transactions saw the writes of other transactions in opposite orders.",
  },
  "dirty-write": {
    title: "Dirty write",
    meaning: "Transactions wrote one key in one order, and another key in the opposite order.",
  },
  "circular-flow": {
    title: "Circular information flow",
    meaning: "Transactions depend on each other's writes in a cycle.",
  },
  "unrepeatable-read": {
    title: "Non-repeatable read",
    meaning: "A transaction read a value that differs from its own earlier read or write.",
  },
  "broken-watch": {
    title: "Watch violation",
    meaning:
      "A watch event arrived after its session had seen the change, or arrived more than once.",
  },
  "wrong-ephemeral": {
    title: "Ephemeral znode violation",
    meaning:
      "An ephemeral znode disappeared while its session was alive, or remained long after the session ended.",
  },
  "reused-name": {
    title: "Out-of-order sequential znode",
    meaning: "A sequential znode got a number that is not higher than all earlier numbers.",
  },
  "torn-record": {
    title: "Torn record",
    meaning: "A replica contains only part of a record.",
  },
  "corrupt-data": {
    title: "Corrupt data",
    meaning: "A read returned bytes that no client had written at that position.",
  },
  "impossible-response": {
    title: "Impossible response",
    meaning: "A client received a response that the system's protocol does not allow.",
  },
  "two-leaders": {
    title: "Two leaders in one term",
    meaning: "Two nodes each reported that they were the leader of the same term.",
  },
  "backward-term": {
    title: "Term went back",
    meaning: "A node reported a lower term than before, so it may also have forgotten its vote.",
  },
  preflight: {
    title: "Wrong data without faults",
    meaning: "The preflight check read wrong data, with one request at a time and no fault.",
  },
  stuck: {
    title: "Liveness failure",
    meaning:
      "Enough nodes were up and connected, but the cluster did not recover in time or deposed a working leader.",
  },
  "broken-invariant": {
    title: "Invariant violation",
    meaning: "The nodes' traces show that they violated an invariant of their protocol.",
  },
  "gave-up": {
    title: "Node crash",
    meaning: "A node exited unexpectedly. No fault had stopped it.",
  },
  "failed-restart": {
    title: "Failed restart",
    meaning:
      "A node did not come back after a kill, a pause or a power loss, although no fault had damaged its files.",
  },
  "failed-assertion": {
    title: "Failed assertion",
    meaning: "An assertion in the code of the system or its client failed.",
  },
  "logged-error": {
    title: "Logged error",
    meaning: "A node logged a line that matches a pattern of the logs check.",
  },
  "not-drained": {
    title: "Stuck background work",
    meaning:
      "A `drained` command still showed unfinished work at the time limit, and that work was no longer shrinking.",
  },
  "failed-invariant": {
    title: "Failed invariant",
    meaning: "A command in `check` printed something other than its `expect`.",
  },
  "repeated-effect": {
    title: "Repeated effect",
    meaning: "A stand-in applied one effect several times, although its route allows it only once.",
  },
  "missing-effect": {
    title: "Missing effect",
    meaning:
      "An operation was acknowledged, but the effect that it declares never reached its stand-in.",
  },
  "no-recovery": {
    title: "No recovery",
    meaning:
      "An operation that worked before the faults still failed after all of them were healed.",
  },
  unavailable: {
    title: "Too few successes",
    meaning: "Fewer operations succeeded than the test requires.",
  },
  "broken-protocol": {
    title: "Protocol violation",
    meaning: "A node did not send the message that its protocol requires.",
  },
  custom: {
    title: "Custom check violation",
    meaning: "The history violates a custom checker or model.",
  },
  unordered: {
    title: "Consistency violation",
    meaning:
      "Each response is possible alone, but no order of the operations explains all of them.",
  },
};

/** A stored run may have a class that this version does not know. */
export function classNamed(name: AnomalyClass): AnomalyClassText {
  return (isAnomalyClass(name) && classes[name]) || { title: name, meaning: "" };
}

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

/** `Stale read on k2`: the headline of an anomaly in the summary, the report and the terminal. */
export function headlineOf(
  title: string,
  key: string | null,
  after?: string,
  shards?: readonly string[],
): string {
  const name = key === null ? title : `${title} on ${formatKey(key)}${inShards(shards)}`;
  return after === undefined ? name : `${name} ${after}`;
}

/** ` in shard a`, which follows a key. */
export function inShards(shards: readonly string[] = []): string {
  if (shards.length === 0) return "";
  return ` in ${shards.length === 1 ? "shard" : "shards"} ${shards.map(formatKey).join(" and ")}`;
}

/** Starts a run's summary with the name of its anomaly, which the summaries of earlier versions lack. */
export function withAnomalyName(name: AnomalyClass | null, summary: string): string {
  if (name === null || summary.startsWith(classNamed(name).title)) return summary;
  return `${classNamed(name).title}: ${summary}`;
}
