import type { Diagnosis, Operation } from "porcupine-ts";
import { diagnose } from "porcupine-ts/internal";
import type { PairedOperation } from "../operations/operation.ts";
import {
  type Case,
  type Diagnosed,
  type Explanation,
  onKeyOf,
  type Said,
} from "./anomaly-analysis.ts";
import { heldByNobody, notHeld, oldToken, twoHolders } from "./locks/explain-lock.ts";
import { overtakenPut, twoPuts } from "./values/accepted-puts.ts";
import {
  missingElement,
  repeatedElement,
  twoOrders,
  unwrittenElement,
} from "./values/explain-list.ts";
import {
  leftVersion,
  olderVersion,
  twoValues,
  unwrittenValue,
  wrongRejection,
} from "./values/explain-versions.ts";

// The checker's diagnosis names the pattern of an anomaly, such as a read of an older version, and the rival: the operation that
// contradicts the culprit, which cannot be ordered. This file picks the function that words each pattern.

type Words = (one: Diagnosed) => Said | null;

const withRival =
  (words: (one: Diagnosed, rival: PairedOperation) => Said): Words =>
  (one) =>
    one.rival && words(one, one.rival);

const words: Readonly<Record<Diagnosis["pattern"], Words>> = {
  "older-version": withRival(olderVersion),
  "overtaken-put": withRival(overtakenPut),
  "left-version": withRival(leftVersion),
  "two-puts": withRival(twoPuts),
  "two-values": withRival(twoValues),
  "unwritten-value": unwrittenValue,
  "wrong-rejection": withRival(wrongRejection),
  "repeated-element": withRival(repeatedElement),
  "unwritten-element": unwrittenElement,
  "missing-element": withRival(missingElement),
  "two-orders": withRival(twoOrders),
  "two-holders": withRival(twoHolders),
  "not-held": notHeld,
  "held-by-nobody": heldByNobody,
  "old-token": withRival(oldToken),
};

/** Puts the checker's diagnosis into words. Null if the anomaly matches no pattern. */
export function explainDiagnosis(one: Case): Explanation | null {
  const diagnosis = one.anomaly.diagnosis ?? diagnoseNow(one);
  if (diagnosis === undefined) return null;
  const { pattern, class: kind, element = "null" } = diagnosis;
  const [rival = null, source] = [diagnosis.rival, diagnosis.source].map((index = -1) =>
    one.lookup.at(index),
  );
  const said = words[pattern]({ ...one, class: kind, rival, source, element });
  return said && { class: kind, rival, ...said };
}

/** Diagnoses an anomaly that was stored without a diagnosis, with the checker's own rules. */
function diagnoseNow(one: Case): Diagnosis | undefined {
  const history = new Map(onKeyOf(one).map((each) => [each.index, asChecked(each)]));
  const checked = (each: PairedOperation): Operation => history.get(each.index) ?? asChecked(each);
  const [culprit, others] = [checked(one.culprit), one.others.map(checked)];
  return diagnose({ culprit, others, history: [...history.values()] }, !!one.lookup.hasInitial);
}

/** Times stand in for positions. An operation that ends at the moment of the next call precedes it, as in `isBefore`. */
function asChecked({ key: _, error, ...operation }: PairedOperation): Operation {
  const { call, return: end, outcome } = operation;
  const known = error === "ErrMaybe" ? "maybe" : outcomes[outcome];
  return {
    ...operation,
    ...(error !== null && { error }),
    outcome: known,
    return: end === null || known === "open" ? Infinity : Math.max(call, end - 0.5),
  };
}

const outcomes = { ok: "ok", fail: "refused", info: "open" } as const;
