import t from "tap";
import type { PairedOperation } from "../../operations/operation.ts";
import {
  type Attempts,
  attemptsKey,
  type RecordedAttempt,
} from "../../operations/request-attempts.ts";
import type { AnomalyAnalysis } from "../anomaly-analysis.ts";
import type { Serving } from "../nodes/serving-role.ts";
import { insideClaim } from "./broken-invariant.ts";
import { ruleOf } from "./rules.ts";

const known = { inside: null, raftHeld: false };
const get: PairedOperation = {
  index: 2,
  process: 7,
  f: "get",
  key: "k1",
  input: undefined,
  node: "n1",
  output: { value: "a", version: 2 },
  outcome: "ok",
  error: null,
  call: 5e9,
  return: 6e9,
};
const put: PairedOperation = {
  index: 0,
  process: 3,
  f: "put",
  key: "k1",
  input: { value: "a", version: 1 },
  node: "n1",
  output: null,
  outcome: "ok",
  error: null,
  call: 1e9,
  return: 2e9,
};
const lost: RecordedAttempt = {
  to: "n1",
  sent: 1e9,
  back: 1.5e9,
  answer: "no answer",
  outcome: "unknown",
};
const refused: RecordedAttempt = {
  ...lost,
  answer: "409 ErrVersion",
  error: "ErrVersion",
  outcome: "refused",
};

function found(
  kind: AnomalyAnalysis["class"],
  culprit: PairedOperation,
  rival: PairedOperation,
): AnomalyAnalysis {
  return { class: kind, text: "", culprit, rival };
}

/** The attempts of `put`. */
function sent(...copies: RecordedAttempt[]): { readonly copies: Attempts } {
  return { copies: new Map([[attemptsKey(put.process, put.return ?? 0), copies]]) };
}

t.test("reading a failed write blames the store only if the store rejected it", async (t) => {
  const denied = { ...put, outcome: "fail", error: "ErrVersion" } as const;
  const dirty = found("dirty-read", get, denied);
  t.match(ruleOf(dirty, null, { ...known, ...sent(refused, refused) }), {
    text: "a rejected write has no effect",
  });
  t.match(ruleOf(dirty, null, { ...known, ...sent(lost, refused) }), {
    text: /^a client reports failure only if/,
  });
  const vague = found("dirty-read", get, { ...denied, error: "outcome-unknown" });
  t.equal(ruleOf(vague, null, known), null, "that is no refusal");
});

t.test("a wrong failure blames the client only if an attempt may have taken effect", async (t) => {
  const denied = { ...put, outcome: "fail", error: "ErrVersion" } as const;
  const wrong = found("wrong-error", denied, get);
  t.match(ruleOf(wrong, null, { ...known, ...sent(lost, refused) }), {
    text: /^a client reports/,
  });
  t.equal(ruleOf(wrong, null, known), null);
});

t.test("a duplicate element blames a retry only if there was one", async (t) => {
  const twice = found("duplicate", { ...get, f: "read" }, { ...put, f: "append" });
  t.match(ruleOf(twice, null, { ...known, ...sent(lost, lost) }), {
    text: /retried request is executed/,
  });
  t.equal(ruleOf(twice, null, known), null);
});

t.test("a deposed leader's rule depends on whether it served a read or a write", async (t) => {
  const deposed: Serving = {
    node: "n1",
    role: "leader",
    term: 4,
    since: 0,
    committedAt: 0,
    restartedAt: null,
    successor: { node: "n2", term: 5, since: 4e9 },
  };
  const stale = found("stale-read", get, put);
  t.match(ruleOf(stale, deposed, { ...known, served: get }), {
    text: /before it serves a read/,
  });
  t.match(ruleOf(stale, deposed, { ...known, served: put }), {
    text: /^a leader acknowledges a write/,
  });
  const denied = { ...put, outcome: "fail" } as const;
  t.equal(ruleOf(found("phantom", get, denied), deposed, { ...known, served: denied }), null);
});

t.test("a disagreement between two nodes suggests no rule about a single put", async (t) => {
  const other = { ...put, index: 1, process: 4, input: { value: "b", version: 1 } };
  const twice = (rival: PairedOperation) =>
    ruleOf(found("duplicate-version", other, rival), null, known);
  t.match(twice(put), { text: /the comparison and the write must be atomic$/ });
  t.equal(twice({ ...put, node: "n2" }), null);
  const unheard = { class: "phantom", text: "", culprit: get, rival: null } as const;
  t.equal(ruleOf(unheard, null, known), null, "no client ever wrote that");
});

t.test("a violation before the load has no negative time", async (t) => {
  const anomaly = { kind: "broken-invariant", time: -3e8, related: [] } as const;
  t.match(insideClaim(anomaly), /^during startup, /);
});
