import { canonicalJson } from "../base/json.ts";
import { times } from "../base/plural.ts";
import type { Operation } from "../history/operation.ts";
import type { Diagnose, Evidence, Finding } from "./finding.ts";
import type { OperationList, Reason } from "./reason.ts";
import { at, isBefore, isDone, orderOf, pairs, whom } from "./wording.ts";

// Explains why a history of a queue is not linearizable. The core is the operations that contradict each other, and the `culprit`
// returned last among them. `relaxed` also has the other enqueues and dequeues, which may have taken effect or not.

export const diagnoseQueue: Diagnose = (evidence) => excess(evidence) ?? falselyEmpty(evidence);

/** The element that a dequeue took for certain. */
function taken({ f, outcome, output }: Operation): string | undefined {
  return f === "dequeue" && outcome === "ok" ? canonicalJson(output) : undefined;
}

function mayEnqueue({ f, outcome, input }: Operation, element: string): boolean {
  return f === "enqueue" && outcome !== "refused" && canonicalJson(input) === element;
}

/** Whether the operation takes the element, or may have. One without a result took whichever was oldest. */
function mayTake({ f, outcome, output }: Operation, element: string): boolean {
  if (f !== "dequeue" || outcome === "refused") return false;
  return (outcome !== "ok" && output === undefined) || canonicalJson(output) === element;
}

/** An element is taken more often than it was put in. */
function excess({ culprit, others, history }: Evidence): Finding | undefined {
  const element = taken(culprit);
  if (element === undefined) return undefined;
  const takers = [...others, culprit].filter((one) => taken(one) === element);
  const { length } = history.filter((one) => mayEnqueue(one, element) && !isBefore(culprit, one));
  if (length >= takers.length) return undefined;
  if (length === 0) {
    const expected = `no client had enqueued ${element} by then`;
    const reason = `${at(culprit)} took ${element}, but no client had tried to enqueue it by then`;
    return { kind: "phantom", expected, reason };
  }
  const indexes = takers.map(({ index }) => index).sort((a, b) => a - b);
  return {
    kind: "duplicate",
    expected: `${element} ${times(length)}, as often as it was enqueued`,
    reason:
      `${element} was taken ${takers.length} times (indexes ${indexes.join(", ")}), but it had been enqueued ` +
      `${times(length)} at most`,
  };
}

/** The queue was found empty after an enqueue. That is proof by itself if no dequeue can have taken the element. */
function falselyEmpty({ culprit, others, history }: Evidence): Finding | undefined {
  const enqueue = others.find(
    (one) => one.f === "enqueue" && isDone(one) && isBefore(one, culprit),
  );
  if (enqueue === undefined || culprit.error !== "empty") return undefined;
  const element = canonicalJson(enqueue.input);
  const mayBeTaken = history.some((one) => mayTake(one, element) && !isBefore(culprit, one));
  return {
    kind: "lost-write",
    expected: `an element, because ${element} was enqueued earlier`,
    reason: mayBeTaken
      ? undefined
      : `${at(culprit)} found the queue empty, but ${element} had been enqueued by ${whom(enqueue)} before ` +
        `(${orderOf(enqueue, culprit)}), and no dequeue that takes it had been called by then`,
  };
}

/** The younger of two elements was taken while the older one was there. */
export function reasonOfTurn(core: OperationList, relaxed: OperationList): Reason {
  for (const [older, taker] of pairs(core).flatMap(([a, b]) => [
    [a, b] as const,
    [b, a] as const,
  ])) {
    const second = taken(taker);
    if (older.f !== "enqueue" || !isDone(older) || second === undefined) continue;
    const first = canonicalJson(older.input);
    const enqueues = relaxed.filter((other) => mayEnqueue(other, second));
    if (first === second || !enqueues.every((younger) => isBefore(older, younger))) continue;
    const takers = relaxed.filter((other) => mayTake(other, first) && other.call < taker.return);
    const isLate = takers.every((other) => core.includes(other) && isBefore(taker, other));
    const [younger] = enqueues;
    if (!isLate || younger === undefined) continue;
    return (
      `${at(taker)} took ${second}, but ${first} had been enqueued before it (${orderOf(older, younger)}), and ` +
      `no dequeue that takes ${first} had been called by then`
    );
  }
  return undefined;
}
