import { canonicalJson } from "../base/json.ts";
import { initialElements } from "../contracts/begin-with.ts";
import type { LookAhead, Model } from "../contracts/model.ts";
import type { Operation } from "../history/operation.ts";
import { explainWith } from "../reasons/finding.ts";
import { diagnoseQueue, reasonOfTurn } from "../reasons/queue.ts";

/** The queue's elements as canonical JSON, oldest first. */
type State = readonly string[];

/**
 * A FIFO queue. `enqueue` adds an element and `dequeue` removes the oldest, or is rejected as `empty` if there is none. A
 * dequeue of unknown outcome may have taken the oldest element or, if it has a result, that element. A `drain` is many
 * dequeues and not an operation of this model; the `queue` checker supports it.
 */
export const model: Model<State> = {
  name: "queue",
  summary: "a FIFO queue: enqueue and dequeue",
  functions: ["enqueue", "dequeue"],
  blindWrites: ["enqueue"],
  needArgument: ["enqueue"],
  partitionByKey: true,
  init: () => [],
  callsTo: (value) => initialElements(value).map((input) => ({ f: "enqueue", input })),
  step: (elements, { f, outcome, input, output, error }) => {
    if (f === "enqueue") {
      return outcome === "refused" ? elements : [...elements, canonicalJson(input)];
    }
    if (outcome === "refused") {
      return error === "empty" && elements.length > 0 ? undefined : elements;
    }
    const [oldest] = elements;
    const hasResult = outcome === "ok" || output !== undefined;
    if (hasResult && oldest !== canonicalJson(output)) return undefined;
    return elements.slice(1);
  },
  key: (elements) => elements.join(),
  isObserver: ({ outcome }) => outcome === "refused",
  describeState: (elements) => `[${elements.join(", ")}]`,
  describeOperation,
  explain: explainWith(diagnoseQueue, describeOperation),
  reason: reasonOfTurn,
  lookAhead,
};

/** The queue's progress levels (see `lookAhead`). */
const clear = 0;
const neverEmpty = 1;
const blocked = 2;

/**
 * No order exists if an element is dequeued more often than it is enqueued. An element that no dequeue can take stays forever:
 * the queue is never empty again, and once that element is the oldest, nothing can be dequeued.
 */
function lookAhead(operations: readonly Operation[]): LookAhead<State> {
  /** The elements that some dequeue takes or may have taken; null if a dequeue may have taken anything. */
  const takeable = elementsTaken(operations);
  const isStuck = (element: string): boolean => takeable !== null && !takeable.has(element);
  /** For each element: how often it may be enqueued, minus how often it is dequeued. */
  const balance = new Map<string, number>();
  const count = (element: string, by: number): void => {
    balance.set(element, (balance.get(element) ?? 0) + by);
  };
  const isTaken = ({ f, outcome }: Operation): boolean => f === "dequeue" && outcome === "ok";
  for (const operation of operations) {
    const { f, outcome, input, output } = operation;
    if (f === "enqueue" && outcome !== "refused") count(canonicalJson(input), 1);
    else if (isTaken(operation)) count(canonicalJson(output), -1);
  }
  return {
    admits: () => true,
    progress: (elements) => {
      if (elements.length > 0 && isStuck(elements[0] ?? "")) return blocked;
      return elements.some(isStuck) ? neverEmpty : clear;
    },
    limit: (operation) => {
      if (isTaken(operation)) {
        return (balance.get(canonicalJson(operation.output)) ?? 0) < 0 ? -1 : neverEmpty;
      }
      return operation.outcome === "refused" && operation.error === "empty" ? clear : Infinity;
    },
    neededUntil: () => -Infinity,
    isUnique: () => false,
    isBlind: () => false,
  };
}

function elementsTaken(operations: readonly Operation[]): ReadonlySet<string> | null {
  const taken = new Set<string>();
  for (const { f, outcome, output } of operations) {
    if (f !== "dequeue" || outcome === "refused") continue;
    if (outcome !== "ok" && output === undefined) return null;
    taken.add(canonicalJson(output));
  }
  return taken;
}

function describeOperation({ process, f, outcome, input, output, error }: Operation): string {
  const does = f === "enqueue" ? `enqueue ${JSON.stringify(input ?? null)}` : "dequeue";
  const seen = f === "dequeue" && outcome === "ok" ? JSON.stringify(output ?? null) : outcome;
  return `client ${process}: ${does} -> ${error ?? seen}`;
}
