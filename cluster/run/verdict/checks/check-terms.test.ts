import t from "tap";
import { checkTerms } from "./check-terms.ts";

const said = (seconds: number, node: string, role: string, term: number, more = {}) => ({
  ...{ process: "nemesis", type: "info", f: "term", time: seconds * 1e9 },
  value: { node, role, term, ...more },
});
const fault = (name: string, effect: object, targets = ["n1"]) => ({
  ...{ fault: name, effect, targets, detail: {} },
  ...{ injectedAt: 2e9, healedAt: 3e9 },
});
const found = (ops: object[], ...records: object[]) =>
  checkTerms(ops as never, records as never).anomalies.map((one) => one.class);
const forgets = [said(1, "n1", "follower", 14), said(5, "n1", "follower", 0)];
const twice = [said(1, "n1", "leader", 4), said(5, "n2", "leader", 4)];

t.test("a term that goes back is a finding, also after a restart", async (t) => {
  t.match(checkTerms(forgets as never, [fault("kill", { down: ["n1"] })] as never), {
    verdict: "invalid",
    summary: "the term of n1 fell from 14 at 1.0 s to 0 at 5.0 s",
  });
  t.same(found([said(1, "n1", "leader", 14), said(5, "n2", "follower", 13)]), [], "another node");
});

t.test("terms are compared only within one lifetime of a node's data", async (t) => {
  t.same(found(forgets, fault("wipe", { forgets: ["n1"] })), []);
  t.same(found(forgets, fault("membership", { away: ["n1"], joined: [] })), []);
  t.same(found(forgets, fault("wipe", { forgets: ["n2"] }, ["n2"])), ["backward-term"]);
  t.same(found(twice, fault("wipe", { forgets: ["n3"] }, ["n3"])), [], "n3 may vote twice");
  const later = [
    said(4, "n1", "leader", 3),
    said(6, "n1", "leader", 4),
    said(7, "n2", "leader", 4),
  ];
  t.same(found(later, fault("wipe", { forgets: ["n3"] }, ["n3"])), ["two-leaders"]);
});

t.test("terms are compared only within one shard", async (t) => {
  const [a, b] = [{ shard: "a" }, { shard: "b" }];
  const left = { ...said(2, "n1", "none", 0, a), f: "role" };
  const [high, low] = [said(1, "n1", "leader", 4, a), said(5, "n1", "follower", 1, a)];

  t.same(found(twice), ["two-leaders"]);
  t.same(found([high, said(2, "n2", "leader", 4, b), said(3, "n1", "follower", 1, b)]), []);
  t.same(found([high, low]), ["backward-term"]);
  t.same(found([high, left, low]), [], "it left the shard, and came back empty");
});

t.test("a new leader whose term lags is no second leader of the old term", async (t) => {
  const role = (...args: Parameters<typeof said>) => ({ ...said(...args), f: "role" });
  const [first, second] = twice as [object, object];

  t.same(found([first, role(4.5, "n1", "follower", 5), second]), []);
  const long = [first, role(4.5, "n1", "follower", 5), said(15, "n2", "leader", 4)];
  t.same(found(long), [], "the follower's report still holds");
  t.match(checkTerms(long as never, []).summary, /In 1 term, a second leader did not count/);
  t.same(found([first, second, role(5.6, "n2", "leader", 5)]), []);
  t.same(found([first, second, role(5.6, "n2", "follower", 5)]), ["two-leaders"]);
  t.same(found([first, role(4.5, "n3", "candidate", 9), second]), ["two-leaders"]);
});

t.test("without a term, the check proves nothing", async (t) => {
  t.equal(checkTerms([], []).verdict, "vacuous");
  t.equal(checkTerms(twice.slice(1) as never, []).verdict, "valid");
});
