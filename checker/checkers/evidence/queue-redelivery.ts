import type { Anomaly } from "../../contracts/anomaly.ts";
import type { Operations } from "../../history/operations.ts";
import { describeRow } from "./findings.ts";
import type { Timeline } from "./timelines.ts";

/** The option that makes an anomaly legal. It is a key of a system file, and an option of the checker. */
export type Permission = "delivery: at-least-once" | "order: any";

const conditions: Readonly<Record<Permission, string>> = {
  "delivery: at-least-once": "If the queue may requeue and redeliver messages",
  "order: any": "If the queue may reorder messages",
};

/**
 * The dequeues of one queue that ended without a message and did not find it empty. A broker may have handed each of
 * them one message, and requeued that message when no acknowledgement came. This includes a dequeue that failed,
 * because a client that never acknowledged a message has not consumed it.
 */
export class InterruptedDequeues {
  readonly #calls: readonly number[];
  readonly #firstDrainCall: number;
  #claimed = 0;

  constructor(
    { call, failed, functions, keys }: Operations,
    { key }: Timeline,
    open: { readonly openDequeues: readonly number[]; readonly openDrains: readonly number[] },
  ) {
    const callsOf = (name: string, rows: readonly number[]): number[] => {
      const calls = rows.map((row) => call[row] ?? 0);
      for (let row = 0; failed !== undefined && row < failed.count; row++) {
        const isOwn =
          functions[failed.f[row] ?? -1] === name && keys[failed.key[row] ?? -1] === key;
        if (isOwn) calls.push(failed.call[row] ?? 0);
      }
      return calls.sort((a, b) => a - b);
    };
    this.#calls = callsOf("dequeue", open.openDequeues);
    this.#firstDrainCall = callsOf("drain", open.openDrains)[0] ?? Number.POSITIVE_INFINITY;
  }

  /** Whether one more message may have been held at `position`. Positions must come in ascending order. */
  claim(position: number): boolean {
    if (this.#firstDrainCall < position) return true;
    if ((this.#calls[this.#claimed] ?? position) >= position) return false;
    this.#claimed++;
    return true;
  }
}

/** Says what happened and which option allows it. With a story, the reason becomes the headline of the report. */
export function withPermission(
  operations: Operations,
  anomaly: Anomaly,
  { rows, what, permission }: { rows: readonly number[]; what: string; permission: Permission },
): Anomaly {
  const inOrder = [...new Set(rows)].filter((row) => row >= 0).sort((a, b) => a - b);
  return {
    ...anomaly,
    reason: `${what}. ${conditions[permission]}, set \`${permission}\``,
    story: {
      title: "The operations involved",
      columns: ["Operation"],
      rows: inOrder.map((row) => {
        const [index, time = Number.NaN] = [operations.index[row], operations.callTime[row]];
        const text = describeRow(operations, row);
        return {
          at: Number.isNaN(time) ? `op ${index}` : time,
          cells: [index === anomaly.operation ? { text, mark: "wrong" } : { text }],
        };
      }),
    },
  };
}
