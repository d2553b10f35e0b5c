import type { Anomaly } from "../../../contracts/anomaly.ts";
import type { Operations } from "../../../history/operations.ts";
import { anomalyAt, describeRow, Findings } from "../findings.ts";
import { expectedOfPhantom } from "../phantoms.ts";
import type { QueueRules } from "./queue-rules.ts";
import type { QueueTimeline } from "./queues.ts";

/** By the option that makes an anomaly legal. It is a key of a system file, and an option of the checker. */
const conditions = {
  "delivery: at-least-once": "If the queue may requeue and redeliver messages",
  "order: any": "If the queue may reorder messages",
} as const;

type Permission = keyof typeof conditions;

/** `related` are rows, and `what` says what happened. */
type Permitted = Pick<Anomaly, "related"> & {
  readonly expected: string;
  readonly what: string;
};

const redelivery: Permission = "delivery: at-least-once";

class Counts {
  attempts: number = 0;
  acknowledged: number = 0;
  taken: number = 0;
  lost: number = 0;
  duplicated: number = 0;
  phantom: number = 0;
  hidden: number = 0;
  overtaken: number = 0;
  /** Overtaken, possibly while an interrupted dequeue held it. */
  requeued: number = 0;
  /** Gone, possibly to a dequeue with an unknown outcome. */
  unaccounted: number = 0;
  /** Possibly still in the queue. */
  remaining: number = 0;
  /** Delivered, but not acknowledged. */
  recovered: number = 0;
}

/** Counts and describes the violations that the `queue` checker found. `isExact` means exactly-once delivery. */
export class QueueFindings {
  readonly counts: Counts = new Counts();
  /** The anomalies that no option allows, and those that another option would allow. */
  readonly forbidden: Findings = new Findings();
  readonly permitted: Findings = new Findings();
  readonly #operations: Operations;
  readonly #isExact: boolean;

  constructor(operations: Operations, isExact: boolean) {
    this.#operations = operations;
    this.#isExact = isExact;
  }

  add(queue: QueueTimeline, rules: QueueRules): void {
    const { counts } = this;
    counts.attempts += queue.messages.length;
    for (const { id, isAcknowledged } of queue.messages) {
      if (isAcknowledged) counts.acknowledged++;
      else if (rules.takenBy[id] !== -1) counts.recovered++;
    }
    counts.taken += queue.taken.reduce(
      (sum, count) => sum + count,
      queue.phantoms.length + queue.duplicates.length,
    );
    counts.lost += rules.lost.length;
    counts.hidden += rules.hidden.length;
    counts.unaccounted += rules.unaccounted;
    counts.remaining += rules.missing.length - rules.lost.length - rules.unaccounted;
    this.#addImpossible(queue);
    this.#addLost(queue, rules);
    if (this.#isExact) this.#addHidden(queue, rules);
    this.#addOvertaken(queue, rules);
  }

  #addImpossible({
    elements,
    messagesOf,
    malformed,
    phantoms,
    duplicates,
    taken,
    takenBy,
  }: QueueTimeline): void {
    const operations = this.#operations;
    this.counts.phantom += malformed.length + new Set(phantoms.map(({ element }) => element)).size;
    for (const row of malformed) {
      this.forbidden.addAt(operations, row, "phantom", () => ({
        related: [],
        expected: "a list",
      }));
    }
    for (const { row, element } of phantoms) {
      this.forbidden.addAt(operations, row, "phantom", () => ({
        related: [messagesOf[element]?.[0]?.row ?? -1],
        expected:
          expectedOfPhantom(operations, row, elements.value(element)) ??
          `no client had enqueued ${elements.text(element)} by then`,
      }));
    }
    for (const [element, surplus] of Map.groupBy(duplicates, (delivery) => delivery.element)) {
      this.counts.duplicated++;
      if (!this.#isExact) continue;
      this.#permit(redelivery, surplus.at(-1)?.row ?? -1, "duplicate", () => ({
        related: [messagesOf[element]?.[0]?.row ?? -1, takenBy[element] ?? -1],
        expected: `${elements.text(element)} no more often than it had been enqueued`,
        what: `${elements.text(element)} was delivered ${(taken[element] ?? 0) + surplus.length} times`,
      }));
    }
  }

  #addLost({ elements, conclusive }: QueueTimeline, rules: QueueRules): void {
    const operations = this.#operations;
    const proven = rules.losses(conclusive).lost;
    const others =
      rules.unaccounted === 0
        ? ""
        : `; dequeues with an unknown outcome explain only ${rules.unaccounted} of ${rules.unaccounted + rules.lost.length} missing elements`;
    for (const { message, empty } of proven.length > 0 ? proven : rules.lost) {
      const name = elements.text(message.element);
      const describe = () => ({
        related: [message.row],
        expected: `${name} to be dequeued before the queue was empty (${describeRow(operations, message.row)})${others}`,
      });
      if (proven.length > 0) {
        this.forbidden.addLostWrites(1, operations.key[empty.row]);
        this.forbidden.addAt(operations, empty.row, "lost-write", describe);
      } else {
        const what = `the queue was reported empty before ${name} was delivered, and no final drain proves its loss`;
        this.#permit(redelivery, empty.row, "lost-write", () => ({ ...describe(), what }));
      }
    }
  }

  #addHidden({ elements }: QueueTimeline, { hidden, takenBy }: QueueRules): void {
    for (const { messages, empty } of hidden) {
      const names = messages.map(({ element }) => elements.text(element)).join(" or ");
      this.#permit(redelivery, empty.row, "stale-read", () => ({
        related: messages.flatMap(({ id, row }) => [row, takenBy[id] ?? -1]),
        expected: `${names}, which had been enqueued and not yet dequeued`,
        what: `the queue was reported empty while it held ${names}`,
      }));
    }
  }

  #addOvertaken({ elements }: QueueTimeline, { overtaken, takenBy }: QueueRules): void {
    for (const { message, by, mayBeHeld } of overtaken) {
      const isRequeued = mayBeHeld && !this.#isExact;
      // A message that never arrived did not arrive late.
      if (isRequeued && (takenBy[message.id] ?? -1) < 0) continue;
      this.counts[isRequeued ? "requeued" : "overtaken"]++;
      if (isRequeued) continue;
      const [first, second] = [elements.text(message.element), elements.text(by.element)];
      const taker = takenBy[message.id] ?? -1;
      this.#permit(
        mayBeHeld ? redelivery : "order: any",
        taker < 0 ? by.row : taker,
        "unordered",
        () => ({
          related: [message.row, by.message?.row ?? -1, by.row],
          expected: `${first} before ${second}, because it was enqueued first (${describeRow(this.#operations, message.row)})`,
          what: `${second} was delivered before ${first}, which was enqueued first`,
        }),
      );
    }
  }

  /** Says what happened and which option allows it. With a story, the reason becomes the headline of the report. */
  #permit(
    permission: Permission,
    row: number,
    kind: Anomaly["kind"],
    describe: () => Permitted,
  ): void {
    const operations = this.#operations;
    this.permitted.add(kind, () => {
      const { what, ...anomaly } = describe();
      const involved = [...new Set([row, ...anomaly.related])]
        .filter((one) => one >= 0)
        .sort((a, b) => a - b);
      const rows = involved.map((one) => {
        const time = operations.callTime[one] ?? NaN;
        const text = describeRow(operations, one);
        const at = Number.isNaN(time) ? `op ${operations.index[one]}` : time;
        return { at, cells: [one === row ? { text, mark: "wrong" as const } : { text }] };
      });
      return anomalyAt(operations, row, {
        kind,
        ...anomaly,
        observed: describeRow(operations, row),
        reason: `${what}. ${conditions[permission]}, set \`${permission}\``,
        story: { title: "The operations involved", columns: ["Operation"], rows },
      });
    });
  }
}
