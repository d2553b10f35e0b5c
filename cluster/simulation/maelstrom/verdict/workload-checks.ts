import type { MicroOperation, Op } from "porcupine-ts";
import { faultRecords } from "../../../../nemesis/verdict/fault-records.ts";
import type { CheckerResult } from "../../../../reports/result.ts";
import { firstFew, plural } from "../../../../reports/wording/describe.ts";
import { definiteErrors, excerpt } from "../protocol.ts";
import type { WorkloadName } from "../workloads.ts";
import {
  type Completed,
  type Evidence,
  finding,
  isOk,
  type Judgement,
  outcome,
  withoutFinalReads,
} from "./evidence.ts";
import { judgeSet } from "./sets.ts";

/**
 * The check of each Maelstrom workload. `results` follow Maelstrom's rules, and `stricter` findings fail a run only with
 * `--strict`. `calls` pair each invocation with its completion, and `finals` are the successful final reads or polls.
 */
export const workloadChecks: Readonly<Record<WorkloadName, (evidence: Evidence) => Judgement>> = {
  echo: judgeEcho,
  "unique-ids": judgeIds,
  broadcast: judgeSet,
  "g-set": judgeSet,
  "g-counter": judgeCounter,
  "pn-counter": judgeCounter,
  "lin-kv": judgeRegisters,
  "txn-list-append": (evidence) => judgeTransactions(evidence, []),
  "txn-rw-register": judgeRegisterTransactions,
  kafka: judgeLogs,
};

/** Maelstrom requires a response to every request, but its only fault leaves the clients alone. */
function judgeEcho({ calls, ops }: Evidence): Judgement {
  const mayFail = faultRecords(ops).some(({ effect }) => effect.cut === undefined);
  const checked = mayFail ? calls.filter(isOk) : calls;
  const wrong = checked.find(({ call, end }) => call.value !== end.value);
  if (wrong === undefined)
    return { results: [outcome("echo", "valid", `${plural(checked.length, "request")} echoed`)] };
  const { call, end } = wrong;
  const reason = `${end.node} had to echo ${excerpt(call.value)}, but the result was ${end.error ?? excerpt(end.value)}`;
  return {
    results: [finding("echo", { class: "broken-protocol", reason, operation: call.index })],
  };
}

/** Baselines of other systems know the checker's finding as a duplicate write, so it is renamed only here. */
function judgeIds({ calls, check }: Evidence): Judgement {
  const result = check("unique-ids");
  const anomalies = result.anomalies.map((anomaly) => {
    if (anomaly.kind !== "duplicate") return anomaly;
    const end = calls.find(({ call }) => call.index === anomaly.operation)?.end;
    const reason = `${end?.node} returned the ID ${excerpt(end?.value)}, which was already in use`;
    return { ...anomaly, class: "duplicate-id", reason };
  });
  return { results: [{ ...result, anomalies }] };
}

/** Only final reads count. Maelstrom lets any unacknowledged add take effect, even after a definite error. */
function judgeCounter({ config, calls, finals, check }: Evidence): Judgement {
  if (finals.length === 0) return withoutFinalReads(config);
  const adds = calls.filter(({ call }) => call.f === "add");
  const certain = adds.filter(isOk).reduce((sum, { call }) => sum + Number(call.value), 0);
  const open = adds.filter((add) => !isOk(add)).map(({ call }) => Number(call.value));
  const least = open.reduce((sum, delta) => sum + Math.min(0, delta), certain);
  // Bit i says whether `least + i` is a possible sum. A set would take minutes for many thousands of adds.
  const sums = open.reduce((bits, delta) => bits | (bits << BigInt(Math.abs(delta))), 1n);
  const isSum = (value: number) => value >= least && (sums >> BigInt(value - least)) % 2n === 1n;
  const finalReads = finals.map(({ end }) => Number(end.value));
  const wrong = finals.find(({ end }) => !isSum(Number(end.value)));
  if (wrong === undefined) {
    const summary = `${plural(finals.length, "final read")} returned the sum of the adds: ${firstFew([...new Set(finalReads)].map(String))}`;
    return {
      results: [outcome(config.workload, "valid", summary, { finalReads })],
      stricter: [check("counter", { settledMs: 10_000 })],
    };
  }
  const others = sums > 1n ? ", and the other adds cannot explain the difference" : "";
  const reason = `the final read on ${wrong.end.node} returned ${wrong.end.value}, but the acknowledged adds sum to ${certain}${others}`;
  const anomaly = { class: "wrong-count", reason, operation: wrong.call.index };
  return { results: [finding(config.workload, anomaly, { finalReads })] };
}

/** Maelstrom ignores failed operations, although two of the errors say something about the key. */
function judgeRegisters({ ops, check }: Evidence): Judgement {
  const observing = ops.map((op): Op => {
    const { error, ...others } = op;
    if (error === definiteErrors[22] && op.f === "cas") return { ...op, error: "ErrVersion" };
    if (error !== definiteErrors[20] || op.f === "write") return op;
    return op.f === "read" ? { ...others, type: "ok", value: null } : { ...op, error: "ErrNoKey" };
  });
  const options = { model: "cas-register" };
  return {
    results: [check("linearizable", options)],
    stricter: [{ ...check("linearizable", options, observing), checker: "linearizable-errors" }],
  };
}

function judgeTransactions(
  { config, calls, ops, check }: Evidence,
  assume: readonly string[],
): Judgement {
  return {
    results: config.consistency.map((consistency) =>
      check("transactions", { consistency, assume }, ops),
    ),
    stricter: missedOwnWrite(calls),
  };
}

/** A map in Go returns 0 for a missing key. No client writes 0, and Maelstrom accepts reads of values that nobody wrote. */
function judgeRegisterTransactions(evidence: Evidence): Judgement {
  const isZero = ([f, , value]: MicroOperation): boolean => f === "r" && value === 0;
  const stepsOf = ({ type, value }: Op) => (type === "ok" ? (value as MicroOperation[]) : []);
  const ops = evidence.ops.map((op) =>
    stepsOf(op).some(isZero)
      ? { ...op, value: stepsOf(op).map((step) => (isZero(step) ? ["r", step[1], null] : step)) }
      : op,
  );
  const { results, stricter = [] } = judgeTransactions({ ...evidence, ops }, ["wfr-keys"]);
  const first = evidence.calls.find(({ end }) => stepsOf(end).some(isZero));
  if (first === undefined) return { results, stricter };
  const reason = `a transaction on ${first.end.node} read 0, which nobody wrote. Return null for a missing key`;
  const anomaly = { class: "broken-protocol", reason, operation: first.call.index };
  return { results, stricter: [...stricter, finding("missing-keys", anomaly)] };
}

/** The weakest isolation levels allow this, and so accept a program whose reads return nothing at all. */
function missedOwnWrite(calls: readonly Completed[]): CheckerResult[] {
  for (const { call, end } of calls.filter(isOk)) {
    const written = new Set<unknown>();
    for (const [f, key, value] of end.value as MicroOperation[]) {
      if (f !== "r") written.add(key);
      else if (written.has(key) && [value ?? []].flat().length === 0) {
        const reason = `a transaction on ${end.node} wrote key ${key}, and then found it empty`;
        return [finding("own-writes", { class: "internal", reason, operation: call.index })];
      }
    }
  }
  return [];
}

/** Jepsen requires only that some poll receives each message, and forgets a client's offsets when it is assigned other keys. */
function judgeLogs({ config, ops, calls, finals, check }: Evidence): Judgement {
  if (finals.length === 0) return withoutFinalReads(config);
  const sessions = new Map<number, number>();
  const separate = ops.map((op): Op => {
    if (op.process === "nemesis") return op;
    const isAssign = op.f === "assign" && op.type === "invoke";
    if (isAssign || !sessions.has(op.process)) sessions.set(op.process, op.index);
    const value = isAssign ? { keys: (op.value as { keys: unknown }).keys } : op.value;
    return { ...op, value, process: sessions.get(op.process) ?? 0 };
  });
  const [lenient, whole] = [check("partitioned-log", {}, separate), check("partitioned-log")];
  // The whole history gives an explanation with the clients' real numbers.
  if (lenient.verdict === "invalid")
    return { results: [whole.verdict === "invalid" ? whole : lenient] };
  const unseen = unpolled(calls, calls, "poll");
  if (unseen[0] !== undefined && wereCutShort(calls, finals)) {
    const summary = `${unseen[0].summary}, but the final polls were still advancing when their time ended. Return more messages in each poll`;
    return { results: [outcome("kafka", "unknown", summary)] };
  }
  if (unseen.length > 0) return { results: unseen };
  const forgotten = unpolled(calls, finals, "final poll");
  // Only the incomplete final polls left the checker undecided. One that threw an error has no figures.
  const isExcused = forgotten.length > 0 && lenient.stats !== undefined;
  const passed = outcome("kafka", "valid", "every acknowledged message was polled");
  return {
    results: [isExcused ? passed : lenient],
    stricter: [...forgotten, whole, ...neverListed(calls, finals)],
  };
}

/** The final assignments send no request, so for Maelstrom this type of operation has always succeeded. */
function neverListed(calls: readonly Completed[], finals: readonly Completed[]): CheckerResult[] {
  const assigns = calls.filter((one) => one.call.f === "assign" && !finals.includes(one));
  const [first] = assigns;
  if (first === undefined || assigns.some(isOk)) return [];
  const reason = `no list_committed_offsets succeeded. The first ended with ${first.end.error}`;
  return [finding("kafka", { class: "unavailable", reason, operation: first.call.index })];
}

/** Whether the very last poll still made progress on every key that has an unseen message. */
function wereCutShort(calls: readonly Completed[], finals: readonly Completed[]): boolean {
  const last = finals.findLast(({ call }) => call.f === "poll");
  if (last === undefined || !calls.slice(calls.indexOf(last)).every(isOk)) return false;
  const polled = last.end.value as Record<string, [number][]>;
  return unseenSends(calls, calls).every(({ call: { key = "" }, end }) =>
    polled[key]?.every(([offset]) => offset < Number(end.value)),
  );
}

function unseenSends(calls: readonly Completed[], reads: readonly Completed[]): Completed[] {
  const polls = reads.filter((one) => one.call.f === "poll" && isOk(one));
  const logs = polls.flatMap(({ end }) => Object.entries(end.value as Record<string, unknown[][]>));
  const polled = new Set(logs.flatMap(([key, pairs]) => pairs.map((pair) => `${key} ${pair[1]}`)));
  const sends = calls.filter((one) => one.call.f === "send" && isOk(one));
  return sends.filter(({ call }) => !polled.has(`${call.key} ${call.value}`));
}

/** A finding, if none of the polls among `reads` received some acknowledged message. */
function unpolled(
  calls: readonly Completed[],
  reads: readonly Completed[],
  noun: string,
): CheckerResult[] {
  const unseen = unseenSends(calls, reads);
  const failed = calls.filter((one) => one.call.f === "poll" && !isOk(one));
  const hint = failed[0]
    ? `. ${plural(failed.length, "poll")} failed, the first with ${failed[0].end.error}`
    : "";
  return unseen.slice(0, 1).map(({ call: { key = "", value, index: operation }, end }) => {
    const reason = `no ${noun} received ${plural(unseen.length, "acknowledged message")}, such as ${value} at offset ${end.value} of key ${key}${hint}`;
    return finding("kafka", { class: "unseen-message", reason, key, operation });
  });
}
