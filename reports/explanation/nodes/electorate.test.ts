import type { Op } from "porcupine-ts";
import { formatOp } from "porcupine-ts/internal";
import t from "tap";
import { symptomsOf } from "../../campaign/files/digest.ts";
import { nameFinding } from "../../campaign/findings/name-finding.ts";
import { locatorFor } from "../../operations/locate.ts";
import { tableOf } from "../../operations/table-builder.ts";
import type { Exercised, FaultResult } from "../../result.ts";
import { readRun } from "../../store/run-folder.ts";
import { isolated, ops, pieces, second, twoValues } from "../../testing/sentence-pieces.ts";
import { syntheticRun } from "../../testing/synthetic-run.ts";
import { factsOf } from "../../view-model.ts";
import { lookupOf } from "../anomaly-analysis.ts";
import { classified } from "../classify.ts";
import { type SentencePieces, sentenceFor, sentenceOf } from "../run-sentence.ts";

// In `ops`, n1 acknowledges a write at 11.98 s, and n2 returns the previous value at 12.41 s.

function role(node: string, role: string, of: object = {}, seconds = 0): Op {
  return {
    index: 0,
    time: seconds * second,
    process: "nemesis",
    type: "info",
    f: "role",
    value: { node, role, ...of },
  };
}

function kill(node: string, from = 12): FaultResult {
  return {
    ...isolated,
    id: `kill-${node}`,
    fault: "kill",
    detail: {},
    targets: [node],
    effect: { down: [node] },
    injectedAt: from * second,
  };
}

function exercised(fields: Partial<Exercised>): Exercised {
  return {
    leader: "reported",
    failovers: [],
    restarts: 0,
    fullRestarts: 0,
    skipped: [],
    ...fields,
  };
}

const responses = (fields: Partial<Op>) =>
  ops.map((op) => (op.type === "ok" ? { ...op, ...fields } : op));
const sentence = (lines: readonly Op[], more: Partial<SentencePieces> = {}) =>
  sentenceFor({ ...pieces, faults: [], ops: lines, ...more });

const [a, b] = [{ shard: "a" }, { shard: "b" }];
const shards = [role("n1", "follower", a), role("n2", "leader", a), role("n3", "leader", b)];
const failovers = [
  { from: "n3", to: "n4", at: 12.1 * second, ...b },
  { from: "n2", to: "n1", at: 3 * second, ...a },
  { from: "n1", to: "n2", at: 12.2 * second, ...a },
];
const twoKills = { faults: [kill("n1"), kill("n3", 12.05)], exercised: exercised({ failovers }) };

t.test("only leaders of one electorate are rivals", async (t) => {
  t.match(
    sentence([...shards, ...ops]),
    /^Stale read on k3 in shard a: .*; n2 had last reported the role leader\.$/,
  );
  t.match(sentence([...shards, role("n1", "leader", a), ...ops]), "n2 and n1 both claimed");
  const groups = [role("n2", "leader", { group: "data" }), role("n3", "leader", { group: "meta" })];
  t.match(sentence([...groups, ...ops]), "n2 had last reported the role leader");
});

t.test("a node in several shards has the role of the key's shard", async (t) => {
  const both = [...shards, role("n1", "follower", b), role("n2", "follower", b)];
  t.match(sentence([...both, ...responses(a)]), /in shard a: .* role leader/);
  t.match(sentence([...both, ...responses(b)]), /in shard b: .* role follower/);
  t.notMatch(sentence([...both, ...ops]), /shard|role|leader/);
});

t.test("the fault and the failover are those of the key's shard", async (t) => {
  t.match(
    sentence([...shards, ...ops], twoKills),
    "n1 was down from 12.00 s to 12.30 s; n2 took over from n1 in shard a by 12.2 s",
  );
  const after = (...moves: Op[]) =>
    sentence([...shards, ...moves, ...ops], { faults: [kill("n3")] });
  t.notMatch(after(), "n3");
  t.match(after(role("n3", "follower", a)), "kill n3 was active");
  t.notMatch(after(role("n3", "follower", a), role("n3", "none", a, 5)), "n3");
});

t.test("the count of lost writes is not attributed to the shard", async (t) => {
  const stats = { totals: { lostWrites: { count: 9, keys: 2, isExact: true } } };
  const checks = pieces.checks.map((check) => ({ ...check, stats }));
  t.match(sentence(responses(a), { checks }), "in shard a (whole run: 9 acknowledged");
});

t.test("a key that moved is no split brain", async (t) => {
  const conflict = (of: object) => [
    ...shards,
    role("n2", "follower", b),
    ...twoValues.map((op) => (op.index === 3 ? { ...op, ...of } : op)),
  ];
  t.match(sentence(conflict(a)), /^Split brain on k3 in shard a:/);
  t.match(sentence(conflict(b)), /^(?!Split).* on k3 in shards a and b:/);
});

t.test("with undeclared shards, only observed failovers are named", async (t) => {
  const lines = [role("n2", "leader"), role("n3", "leader"), ...ops];
  const text = sentence(lines, {
    exercised: exercised({
      claimants: ["n1", "n3"],
      failovers: failovers.map(({ shard: _, ...one }) => one),
    }),
  });
  t.match(text, "n2 took over from n1 by 12.2 s");
  t.notMatch(text, /leader|n3/);
});

t.test("a gateway is not blamed for the state that it passes on", async (t) => {
  const lines = [role("n1", "leader"), ...responses({ node: "n7" })];
  const roles = { data: ["n1", "n2"], gateway: ["n7"] };
  const faults = [kill("n7")];
  t.match(sentence(lines, { faults }), "n7 had been killed");
  const loss = (node: string) => ({ roles, faults: [{ ...kill(node), fault: "power-loss" }] });
  t.match(sentence(lines, loss("n1")), "after the power loss");
  t.notMatch(sentence(lines, loss("n7")), "after the power loss");
  t.match(sentence(lines, { faults, roles }), /through n7 .*; kill n7 \(gateway\) was active/);
  t.match(
    sentence([...shards, ...responses({ node: "n3", ...a })], twoKills),
    /through n3 .*n1 was down/,
  );
});

t.test("the name of a finding does not depend on the shard", async (t) => {
  for (const lines of [ops, responses(a), responses(b)]) {
    const checks = classified(pieces.checks, lookupOf(tableOf(lines), locatorFor(lines, {})));
    t.same(nameFinding("store", symptomsOf({ checks })), ["store, stale read"]);
  }
});

t.test("a stored run gets the same summary", async (t) => {
  const result = {
    ...syntheticRun({ verdict: "valid", operations: 10 }).result,
    ...twoKills,
    verdict: pieces.verdict,
    checks: pieces.checks,
  };
  for (const lines of [[...shards, ...ops], responses({ shard: "\u001b[2J" })]) {
    const folder = t.testdir({ "history.jsonl": lines.map(formatOp).join("\n") });
    const files = await readRun(folder, result);
    const stored = sentenceOf(result, () => factsOf(files));
    t.equal(stored, sentence(lines, twoKills));
    t.match(stored, /in shard (a|\\u001b\[2J):/);
  }
});
