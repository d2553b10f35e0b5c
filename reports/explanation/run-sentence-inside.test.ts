import t from "tap";
import type { FaultResult } from "../result.ts";
import { check, isolated, pieces, second, twoValues } from "../testing/sentence-pieces.ts";
import { worstCheck } from "./ranking.ts";
import { type SentencePieces, sentenceFor } from "./run-sentence.ts";

t.test("an invariant violation is reported before the failed recovery after it", async (t) => {
  const silent = { ...check({ kind: "stuck", operation: 0, related: [] }), checker: "recovery" };
  const broken = {
    ...check({ kind: "broken-invariant", related: [] }),
    checker: "raft-invariants",
  };
  t.equal(worstCheck([silent, broken]), broken);
});

t.test(
  "an invariant violation is reported with what a client saw, including which came first",
  async (t) => {
    const broken = (at: number): SentencePieces["checks"][number] => ({
      ...check({
        kind: "broken-invariant",
        related: [],
        time: at * second,
        nodes: ["n2", "n1"],
        observed: "n2 became leader of term 7, which n1 leads or has led.",
      }),
      checker: "raft-invariants",
    });
    const both = { ...pieces, checks: [...pieces.checks, broken(11.91)] };
    t.match(
      sentenceFor(both),
      /^Stale read on k3: client 7 read .* to 12\.3 s; the traces show that earlier, at 11\.91 s, n2 became leader of term 7, which n1 led or has led\.$/,
    );
    const late = { ...pieces, checks: [...pieces.checks, broken(12.5)] };
    t.match(sentenceFor(late), /; the traces show that later, at 12\.50 s, n2 became/);
    const alone = { ...pieces, checks: [broken(11.91)] };
    t.equal(
      sentenceFor(alone),
      "Invariant violation: at 11.91 s, n2 became leader of term 7, which n1 led or has led; n2 was isolated from 9.2 s to 12.3 s (partition).",
    );
  },
);

t.test("client anomalies come first, then invariant violations, then stalls", async (t) => {
  const stuck = {
    ...check({ kind: "stuck", related: [] }),
    checker: "liveness",
    summary: "it stands",
  };
  const exits = { ...stuck, checker: "exits", summary: "n1 ended; n1 ended", anomalies: [] };
  t.match(
    sentenceFor({ ...pieces, checks: [stuck, ...pieces.checks] }),
    /^Stale read on k3: client 7 read/,
  );
  t.equal(
    sentenceFor({ ...pieces, checks: [stuck, exits] }),
    "n1 ended; also found: liveness failure.",
  );
});

t.test("the summary stays short by dropping its least important clauses", async (t) => {
  const long = "x".repeat(200);
  const inside = {
    ...check({ kind: "broken-invariant", related: [], time: second, observed: `${long}.` }),
    checker: "raft-invariants",
  };
  const sentence = sentenceFor({ ...pieces, checks: [...pieces.checks, inside] });
  t.ok(sentence.length <= 351);
  t.match(sentence, /isolated from/);
  t.notMatch(sentence, /xxx/);
});

t.test("state lost in a restart is blamed on the kill, not a concurrent partition", async (t) => {
  const killed: FaultResult = {
    ...isolated,
    id: "kill-1",
    fault: "kill",
    effect: { down: ["n2"] },
    injectedAt: 9 * second,
    healedAt: 11 * second,
  };
  const lost = check({
    kind: "broken-invariant",
    related: [],
    time: 11 * second,
    nodes: ["n2"],
    expected: "durability: what a node had on disk is there when it starts again (fig. 2)",
    observed: "n2 forgot over a restart that it had voted for n1 in term 2.",
  });
  const sentence = sentenceFor({ ...pieces, checks: [lost], faults: [killed, isolated] });
  t.match(sentence, "; n2 was down from 9.0 s to 11.0 s (kill); violated rule: Durability");
});

t.test(
  "a node exit is reported with its time, the fault that took the node down, and the rule",
  async (t) => {
    const killed: FaultResult = {
      ...isolated,
      fault: "power-loss",
      effect: { down: ["n2"] },
      injectedAt: 9 * second,
      healedAt: 11 * second,
    };
    const observed = "n2 ended by itself: the write-ahead log is corrupt: record 3 is damaged";
    const gaveUp = (at: number): SentencePieces["checks"][number] => ({
      ...check({ kind: "gave-up", related: [], time: at * second, nodes: ["n2"], observed }),
      checker: "exits",
    });
    t.notMatch(
      sentenceFor({ ...pieces, checks: [gaveUp(30)], faults: [killed] }),
      "was down",
      "long after",
    );
    t.match(
      sentenceFor({ ...pieces, checks: [gaveUp(11.01)], faults: [killed, isolated] }),
      /^Node crash: at 11\.01 s, n2 ended by itself: .* damaged; n2 was down from 9\.0 s to 11\.0 s \(power-loss\); likely violated rule: a node must write/,
    );
  },
);

t.test(
  "two leaders in one term are reported first, along with a violation in that term",
  async (t) => {
    const leader = (at: number) => [{ mono: at * second, kind: "role", role: "leader", term: 4 }];
    const traces = { n1: leader(3), n2: leader(5) };
    const at = (seconds: number, term: number) => ({
      time: seconds * second,
      nodes: ["n2"],
      expected: "election-majority: a leader has a majority",
      observed: `n2 became leader of term ${term} alone.`,
      term,
    });
    const broken = {
      ...check({ kind: "broken-invariant", related: [], ...at(1, 1) }),
      checker: "raft-invariants",
      stats: { violations: 9, near: [at(5, 4), at(6, 5)] },
    };
    const checks = [...pieces.checks, broken];
    const told = sentenceFor({ ...pieces, ops: twoValues, faults: [], traces, checks });
    t.match(
      told,
      /^Split brain on k3: n1 and n2 both led term 4; client 7 read k3 = v99 \(version 6\) from n2/,
    );
    t.match(
      told,
      /the traces show that earlier, at 5\.00 s, n2 became leader of term 4 alone \(one of 9 violations\)/,
    );
  },
);

t.test("a gap in a log is reported first, with the crash point that its node hit", async (t) => {
  const crashed: FaultResult = {
    ...isolated,
    fault: "crash-point",
    detail: { point: "after-replace" },
    effect: { down: ["n2"] },
  };
  const observed = "n2 ended by itself: it begins after index 123, but the snapshot ends at 82";
  const exit = check({
    kind: "gave-up",
    related: [],
    time: 12.4 * second,
    nodes: ["n2"],
    observed,
  });
  const told = sentenceFor({
    ...pieces,
    faults: [crashed],
    checks: [{ ...exit, checker: "exits" }],
  });
  t.match(
    told,
    /^Node crash: entries 83 to 123 are in neither the log nor the snapshot of n2, which had crashed after-replace; at 12\.40 s, n2 ended/,
  );
});

t.test(
  "the first of many violations is labelled as such, and an unconfirmed fault is not stated as fact",
  async (t) => {
    const broken = {
      ...check({
        kind: "broken-invariant",
        related: [],
        time: second,
        observed: "n3 ran ahead.",
      }),
      checker: "raft-invariants",
      stats: { violations: 2572 },
    };
    const told = sentenceFor({ ...pieces, checks: [...pieces.checks, broken] });
    t.match(told, /n3 ran ahead \(the first of 2,572 violations\)/);
    t.match(
      sentenceFor({ ...pieces, faults: [{ ...isolated, effective: null }] }),
      /isolated from 9\.2 s to 12\.3 s \(not verified\)/,
    );
  },
);
