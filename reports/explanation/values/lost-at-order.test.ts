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

t.test(
  "a checker's anomaly names the fault between its operations, or on its replica",
  async (t) => {
    const said = (anomaly: object, fault: object = {}) =>
      sentenceFor({
        ...pieces,
        checks: [check({ reason: "why", ...anomaly } as never)],
        faults: [{ ...isolated, injectedAt: 5 * second, healedAt: 6 * second, ...fault }],
        ops: history(),
      });
    const isolation = { name: "G2-item", title: "t", excludes: [], transactions: [], cycle: [{}] };
    const cycle = { kind: "unordered", isolation, operation: 0, related: [4] };
    const story = { title: "", columns: [], rows: [] };
    const diverged = { kind: "diverged", story, nodes: ["n2"], operation: 4, related: [] };

    t.match(said(cycle), /by 12\.00 s, why; partition.* was active from 5\.0 s to 6\.0 s/);
    t.match(said({ ...cycle, related: [2] }), /why; no fault had been injected yet\.$/);
    t.match(said(diverged, { targets: ["n2"] }), "partition");
    t.notMatch(said(diverged, { targets: ["n1"] }), "partition");
  },
);
