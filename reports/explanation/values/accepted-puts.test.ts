import t from "tap";
import type { PairedOperation } from "../../operations/operation.ts";
import { attemptsKey, type RecordedAttempt } from "../../operations/request-attempts.ts";
import { lookupIn } from "../../testing/lookup.ts";
import { explainAnomaly } from "../explain-anomaly.ts";

// Two puts at version 7 of one key, both acknowledged by n1. The responses to their attempts show what they did.

const second = 1e9;

function put(index: number, call: number, end: number, value: string): PairedOperation {
  return {
    index,
    process: index,
    f: "put",
    key: "k1",
    input: { value, version: 7 },
    output: { value, version: 7 },
    outcome: "ok",
    error: null,
    node: "n1",
    call: call * second,
    return: end * second,
  };
}

function copy(
  sent: number,
  back: number,
  rest: Omit<RecordedAttempt, "to" | "sent" | "back">,
): RecordedAttempt {
  return { to: "n1", sent: sent * second, back: back * second, ...rest };
}

const lost = { answer: "no answer (timeout)", outcome: "unknown" } as const;
const refused = {
  answer: "409 ErrVersion",
  error: "ErrVersion",
  outcome: "refused",
  version: 9,
} as const;

function explain(
  slow: PairedOperation,
  quick: PairedOperation,
  copies: readonly RecordedAttempt[],
) {
  return explainAnomaly(
    { checker: "linearizable", summary: "" },
    { kind: "duplicate-version", operation: slow.index, related: [quick.index] },
    lookupIn([slow, quick]),
    new Map([[attemptsKey(slow.process, slow.return ?? 0), copies]]),
  );
}

const slow = put(0, 1, 2, "a");
const quick = put(1, 1.2, 1.21, "b");

t.test("a put that created a later version than it requested is a stale write", async (t) => {
  const done = { answer: "200", outcome: "done", version: 10 } as const;
  t.match(explain(slow, quick, [copy(1, 1.5, lost), copy(1.9, 2, done)]), {
    class: "stale-write",
    text:
      "client 0's put k1 = a required version 7, but n1 accepted it as version 10 at 2.00 s; " +
      "version 8 had been acknowledged to client 1 at 1.21 s",
  });
});

t.test("two puts overlap only if their acknowledged attempts do", async (t) => {
  const done = { answer: "200", outcome: "done" } as const;
  const later = explain(slow, quick, [copy(1, 1.5, lost), copy(1.9, 2, done)]);
  t.match(later, {
    class: "stale-write",
    text: /accepted it at 2\.00 s, after version 8 had been/,
  });

  const close = put(1, 1.9, 1.95, "b");
  t.match(explain(slow, close, [copy(1, 1.5, refused), copy(1.94, 2, done)]), {
    class: "duplicate-version",
    text:
      "n1 accepted two puts that both replace version 7 of k1, in requests that overlapped by 10 ms; " +
      "client 1's put of b was acknowledged at 1.95 s and client 0's put of a at 2.00 s",
  });
});
