import { fieldsOf, isObject } from "../base/json.ts";
import { formatCount, plural } from "../base/plural.ts";
import { withSkipped } from "../contracts/accounting.ts";
import type { Anomaly, AnomalyDetail, AnsweredCopy } from "../contracts/anomaly.ts";
import type { Checker, CheckResult } from "../contracts/checker.ts";
import { part, type ShownResult, withParts } from "../contracts/parts.ts";
import type { Op } from "../history/history.ts";
import { pairOperations } from "../history/pairing.ts";
import { Findings } from "./evidence/findings.ts";

/** The response to one copy of a request, or the fact that none arrived. */
type Copy = AnsweredCopy & { readonly version?: number };

/** The outcome that a completion should have had, or must not have, and why. */
type Contradiction = Pick<AnswerDetail, "due" | "why">;
type AnswerDetail = Extract<AnomalyDetail, { readonly kind: "answer" }>;

/** Functions that consist of one request, which is resent until a response decides the outcome. */
const checked: ReadonlySet<string> = new Set(["put", "append"]);

/**
 * Checks that the outcome that a client reports for a resent operation agrees with the responses it received. A completion's
 * `wire` lists every copy of the request, in order.
 *
 * `ok` needs an acknowledged copy, and an acknowledged copy needs `ok`. `fail` needs every copy to have done nothing. ErrMaybe
 * needs a copy in doubt, and a later copy rejected because of a higher version. A clerk that reports too much uncertainty
 * violates no model, so only this checker detects it.
 */
export const checker: Checker = {
  name: "answers",
  summary: "the outcome reported for a retried operation matches the responses to its attempts",
  options: {},
  required: [],
  parts: () => parts,
  check: (ops) => withParts(check(ops), parts),
};

const parts = [part("retries", "the outcomes of retried writes", "no write was retried")];

function check(ops: readonly Op[]): CheckResult {
  pairOperations(ops);
  const invocations = new Map<Op["process"], Op>();
  const findings = new Findings();
  let checkedCount = 0;
  let invokedCount = 0;
  for (const op of ops) {
    if (op.process === "nemesis") continue;
    if (op.type === "invoke") {
      invokedCount += 1;
      invocations.set(op.process, op);
      continue;
    }
    const copies = attemptsOf(op);
    const invocation = invocations.get(op.process);
    if (copies === null || invocation === undefined || !checked.has(op.f)) continue;
    checkedCount += 1;
    const found = contradiction(op, copies, fieldsOf(invocation.value)["version"]);
    if (found !== null)
      findings.add("wrong-answer", () => anomalyOf(invocation, op, copies, found));
  }
  const { anomalies, count } = findings;
  const [first] = anomalies;
  const result: ShownResult = {
    verdict: first === undefined ? "valid" : "invalid",
    summary:
      first === undefined
        ? `${plural(checkedCount, "retried operation")} reported correctly`
        : `${formatCount(count)} of ${plural(checkedCount, "retried operation")} reported incorrectly, ` +
          `such as op ${first.operation} (${first.expected})`,
    anomalies,
    shown: { retries: checkedCount },
    stats: { resent: checkedCount },
    accounting: { examined: checkedCount, skipped: {} },
  };
  return withSkipped(result, "without-recorded-attempts-to-write", invokedCount - checkedCount);
}

/** The `wire` of a completion; null when it has none. */
function attemptsOf(op: Op): readonly Copy[] | null {
  const { wire } = op as Op & { readonly wire?: unknown };
  return Array.isArray(wire) && wire.length > 0 && wire.every(isObject) ? (wire as Copy[]) : null;
}

/** How the copies contradict the completion; null if they agree. */
function contradiction(
  { type, f, error }: Op,
  copies: readonly Copy[],
  version: unknown,
): Contradiction | null {
  const isDone = copies.some(tookEffect);
  if (isDone !== (type === "ok")) {
    return isDone
      ? { due: "ok", why: "an attempt was acknowledged" }
      : { due: "no ok", why: "no attempt was acknowledged" };
  }
  const isInDoubt = copies.some((copy) => !tookEffect(copy) && !didNothing(f, copy));
  if (type === "fail" && isInDoubt) return { due: "info", why: "an attempt may have taken effect" };
  if (type !== "info" || error !== "ErrMaybe") return null;
  if (!isInDoubt) return { due: "fail", why: "no attempt can have taken effect" };
  const last = copies.at(-1);
  const isOvertaken =
    last?.status === 409 && last.error === "ErrVersion" && Number(last.version) > Number(version);
  return isOvertaken ? null : { due: "no ErrMaybe", why: "an attempt may still take effect" };
}

function tookEffect({ status, version }: Copy): boolean {
  return status === 200 && typeof version === "number";
}

/** Whether the copy certainly did and will do nothing. */
function didNothing(f: string, { status, error, notSent }: Copy): boolean {
  if (notSent !== undefined || (status === 421 && error === "not-leader")) return true;
  if (status === 400 && error === "bad-request") return true;
  if (f === "append" && status === 409 && error === "ErrSession") return true;
  const isRefusal =
    (status === 409 && error === "ErrVersion") || (status === 404 && error === "ErrNoKey");
  return f === "put" && isRefusal;
}

/** Omits the copy's destination and time, which are not part of the response. */
function answerIn({ status, error, notSent }: Copy): AnsweredCopy {
  return {
    ...(status === undefined ? {} : { status }),
    ...(error === undefined ? {} : { error }),
    ...(notSent === undefined ? {} : { notSent }),
  };
}

function anomalyOf(
  invocation: Op,
  { f, process, type, error }: Op,
  copies: readonly Copy[],
  { due, why }: Contradiction,
): Anomaly {
  // The destination and time are not part of the response.
  const fields = ["status", "error", "version", "lost", "notSent"];
  const seen = copies.map((copy) => JSON.stringify(copy, fields)).join(", ");
  return {
    kind: "wrong-answer",
    ...(invocation.key === undefined ? {} : { key: invocation.key }),
    operation: invocation.index,
    related: [],
    expected: `${due}: ${why}`,
    observed: `client ${process}: ${f} -> ${error ?? type}, attempts: ${seen}`,
    detail: { kind: "answer", due, why, copies: copies.map(answerIn) },
  };
}
