import type { Op } from "porcupine-ts";
import t from "tap";
import { check, isolated, pieces, second } from "../../testing/sentence-pieces.ts";
import { sentenceFor } from "../run-sentence.ts";

/** An append that two clients read, and that a read after the promotion lacks. */
function history(): Op[] {
  const call = (at: number, f: string, value: unknown): Op[] => {
    const op = { process: at, f, key: "k1", time: at * second };
    const [asked, told] = f === "append" ? [{ value }, {}] : [{}, { value }];
    return [
      { ...op, ...asked, index: 0, type: "invoke" },
      { ...op, ...told, index: 0, time: op.time + 1e6, type: "ok" },
    ];
  };
  const calls = [call(1, "append", "v1"), call(2, "read", ["v1"]), call(12, "read", [])];
  return calls.flat().map((op, index) => ({ ...op, index }));
}

t.test(
  "a write lost in a promotion is reported with its client and the admin command",
  async (t) => {
    const order = { fault: "order", targets: ["n2"], detail: { order: "promote" } };
    const promotion = { ...isolated, ...order, id: "order-1", effect: {} };
    const checks = [check({ kind: "unordered", key: "k1", operation: 4, related: [2] })];
    t.equal(
      sentenceFor({ ...pieces, checks, faults: [promotion], ops: history() }),
      "Lost write on k1: client 12's read of k1 at 12.00 s lacks v1, but its append had been acknowledged to client 1 at 1.00 s; " +
        "n2 had received the admin command promote at 9.2 s.",
    );
  },
);
