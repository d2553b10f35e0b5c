import t from "tap";
import type { PairedOperation } from "../../operations/operation.ts";
import type { RecordedAttempt } from "../../operations/request-attempts.ts";
import type { AnomalyAnalysis, LockMistake } from "../anomaly-analysis.ts";
import type { AnomalyClass } from "../anomaly-classes.ts";
import { coreLabel } from "./core-labels.ts";

/** An operation that took a second, at `index` seconds. */
function op(index: number, f: string, rest: Partial<PairedOperation> = {}): PairedOperation {
  const who = { index, process: index, key: "k", node: "n1", input: undefined, output: undefined };
  const end = { outcome: "ok", error: null, call: index * 1e9, return: index * 1e9 + 1e9 } as const;
  return { ...who, ...end, f, ...rest };
}

const put = (index: number, version: number, rest: Partial<PairedOperation> = {}) =>
  op(index, "put", { input: { value: `v${index}`, version }, ...rest });
const get = (index: number, version: number) =>
  op(index, "get", { output: { value: version === 0 ? null : "a", version } });
const refused = (error: string) => ({ outcome: "fail", error }) as const;

function labels(
  kind: AnomalyClass,
  culprit: PairedOperation,
  rival: PairedOperation,
  {
    mistake,
    copies = [],
  }: { mistake?: LockMistake["kind"]; copies?: readonly RecordedAttempt[] } = {},
): string[] {
  const plain: AnomalyAnalysis = { class: kind, text: "", culprit, rival };
  const proof = { copy: {} as LockMistake["copy"], heldSince: null };
  const finding =
    mistake === undefined ? plain : { ...plain, mistake: { kind: mistake, ...proof } };
  return [coreLabel(rival, "related", finding, []), coreLabel(culprit, "culprit", finding, copies)];
}

t.test("the labels of the two contradicting operations say what each did", async (t) => {
  const made9 = { to: "n1", sent: 0, back: 1, answer: "200", outcome: "done", version: 9 } as const;
  const list = op(9, "read", { output: ["a", "b", "a"] });
  const cases: readonly (readonly [string[], string[]])[] = [
    [
      labels("stale-read", get(5, 2), put(1, 2)),
      ["created version 3 earlier", "saw version 2, overwritten"],
    ],
    [
      labels("split-brain", put(5, 2), put(1, 2)),
      ["created version 3 earlier", "created version 3 as well"],
    ],
    [
      labels("duplicate-version", get(5, 3), put(1, 2)),
      ["created version 3 earlier", "read the other value"],
    ],
    [
      labels("stale-write", put(5, 2), put(1, 2)),
      ["created version 3 earlier", "accepted on an old version"],
    ],
    [
      labels("stale-write", put(5, 2), put(1, 2), { copies: [made9] }),
      ["created version 3 earlier", "created version 9, not 3"],
    ],
    [labels("stale-write", get(5, 3), put(1, 2)), ["created version 3", "saw version 3"]],
    [
      labels("torn-read", get(5, 4), put(1, 2)),
      ["created version 3 earlier", "saw version 4, mismatched value"],
    ],
    [
      labels("lost-write", get(5, 2), put(1, 2)),
      ["created version 3, later lost", "saw version 2, write missing"],
    ],
    [
      labels("phantom", op(5, "get", { output: { value: "v1", version: 0 } }), put(1, 0)),
      ["created version 1 earlier", "read it as version 0"],
    ],
    [
      labels("non-monotonic-read", get(5, 2), get(1, 3)),
      ["saw version 3 earlier", "saw version 2, went backward"],
    ],
    [
      labels("duplicate", list, op(1, "append", { input: "a" })),
      ["the only write of the element", "contains the duplicate"],
    ],
    [
      labels("broken-lock", op(5, "acquire"), op(1, "acquire")),
      ["acquired the lock earlier", "also acquired the lock"],
    ],
    [
      labels("broken-lock", op(5, "acquire"), op(1, "acquire"), { mistake: "took-refusal" }),
      ["acquired the lock earlier", "treated a rejection as a grant"],
    ],
    [
      labels("broken-lock", op(5, "release"), op(1, "acquire"), { mistake: "freed-others" }),
      ["acquired the lock earlier", "released another client's lock"],
    ],
    [
      labels("broken-lock", op(5, "release"), op(1, "acquire")),
      ["acquired the lock earlier", "released a lock it did not hold"],
    ],
    [
      labels("wrong-error", put(5, 2, refused("ErrVersion")), get(6, 3)),
      ["read the written value", "contradicts its responses"],
    ],
    [
      labels("wrong-error", put(5, 2, refused("ErrVersion")), put(1, 1)),
      ["created version 2", "rejected at the current version"],
    ],
    [
      labels("unordered", op(5, "write", { input: 7 }), op(5.5, "read", { output: 3 })),
      ["saw 3", "wrote 7, impossible"],
    ],
  ];
  for (const [found, wanted] of cases) t.same(found, wanted);
});

t.test("other core operations are labelled with their effect or their rejection", async (t) => {
  const finding: AnomalyAnalysis = {
    class: "stale-read",
    text: "",
    culprit: get(9, 2),
    rival: get(8, 3),
  };
  const cases: readonly (readonly [PairedOperation, string])[] = [
    [put(1, 1), "wrote the value that was read"],
    [put(1, 4), "created version 5"],
    [put(1, 0, refused("ErrVersion")), "rejected: the key exists"],
    [put(1, 3, refused("ErrVersion")), "rejected: version 3 is outdated"],
    [put(1, 3, refused("ErrNoKey")), "rejected: no such key"],
    [put(1, 3, refused("not-leader")), "rejected, no effect"],
    [put(1, 3, { outcome: "info" }), "may have created version 4"],
    [op(1, "write", { input: 3, outcome: "info" }), "may have written 3"],
    [op(1, "append", { input: "a", outcome: "info" }), "may have appended a"],
    [op(1, "cas", { input: [1, 2] }), "took effect"],
    [op(1, "cas", { input: [1, 2], outcome: "info" }), "may have taken effect"],
    [op(1, "release", { outcome: "info" }), "may have released the lock"],
    [op(1, "acquire", { outcome: "fail" }), "was denied the lock"],
    [op(1, "read", { output: ["a"] }), "read 1 element"],
    [get(1, 0), "found no value"],
  ];
  for (const [operation, label] of cases) {
    t.equal(coreLabel(operation, "related", finding, []), label);
  }
  t.equal(coreLabel(put(1, 1), "context", finding, []), "concurrent");
});
