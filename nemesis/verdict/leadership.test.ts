import type { Op } from "porcupine-ts";
import t from "tap";
import { Leadership } from "./leadership.ts";

/** Steps are 100 ms apart: `n1 leader 2` (a role and its term), `write n1`, `write`, `fault`, `stop all`, `wait`. */
function follow(...steps: string[]): Leadership {
  const leadership = new Leadership(3);
  let time = 0;
  const push = (op: Partial<Op>): void => leadership.push({ index: 0, time, ...op } as Op);
  for (const [first, second, term, shard] of steps.map((step) => step.split(" "))) {
    time += first === "wait" ? 2e9 : 1e8;
    if (first === "write") {
      push({ process: 0, type: "invoke", f: "write" });
      push({ process: 0, type: "ok", f: "write", ...(second !== undefined && { node: second }) });
    } else if (first === "fault" || first === "stop") {
      const effect = first === "stop" ? { down: ["n1", "n2", "n3"] } : {};
      push({ process: "nemesis", f: "inject", value: { effect, targets: [second] } });
    } else if (first === "heal") push({ process: "nemesis", f: "heal" });
    else if (first !== "wait") {
      const value = {
        node: first,
        role: second,
        shard,
        ...(term !== undefined && { term: Number(term) }),
      };
      push({ process: "nemesis", f: "role", value });
    }
  }
  return leadership;
}

const failovers = ({ failovers }: Leadership): string[] =>
  failovers.map(({ from, to }) => `${from}>${to}`);
const reported = ["n1 leader", "n2 follower", "write", "fault"];
const inferred = [...new Array<string>(10).fill("write n1"), "fault"];

t.test("a new leader counts once it has served a write", async (t) => {
  t.same(failovers(follow(...reported, "n2 leader")), []);
  t.same(failovers(follow(...reported, "n2 leader", "write n1")), [], "not the old leader's");
  t.same(failovers(follow(...reported, "n2 leader", "n2 follower", "write")), []);
  t.same(failovers(follow(...reported, "n2 leader", "write n2")), ["n1>n2"]);
});

t.test("a deposed leader that repeats its claim has not taken over", async (t) => {
  const leadership = follow(...reported, "n1 unknown", "n2 leader", "write", "n1 leader", "write");

  t.same(failovers(leadership), ["n1>n2"]);
  t.equal(leadership.leaderAt(0), null, "two nodes claim to lead");
});

t.test("the highest term decides between two claims", async (t) => {
  t.equal(follow("n1 leader 1", "write", "fault", "n2 leader 2").leaderAt(0), "n2");
});

t.test("the election after a full stop is no failover", async (t) => {
  t.same(failovers(follow(...reported, "stop all", "n1 unknown", "n2 leader", "write")), []);
  t.same(failovers(follow(...inferred, "stop all", "wait", "write n2")), []);
});

t.test("two nodes that accept writes side by side are one failover", async (t) => {
  const both = ["write n2", "write n1", "write n2", "write n1", "write n2"];

  t.same(failovers(follow(...inferred, ...both)), ["n1>n2"]);
});

t.test("a deposed leader that acknowledges a write has not taken over", async (t) => {
  const replaced = [...inferred, "wait", "write n2", "write n2", "write n1"];

  t.same(failovers(follow(...replaced, ...new Array(12).fill("write n2"))), ["n1>n2"]);
  t.same(failovers(follow(...replaced, ...new Array(12).fill("write n1"))), ["n1>n2", "n2>n1"]);
});

t.test("a failover still counts if the old leader soon leads again", async (t) => {
  const replaced = [...inferred, "wait", "write n2", "write n2"];

  t.match(failovers(follow(...replaced, ...new Array(12).fill("write n1"))), ["n1>n2"]);
  const both = new Array(8).fill(["write n1", "write n2"]).flat();
  const alone = new Array(12).fill("write n1");
  t.match(failovers(follow(...inferred, ...both, ...alone)), ["n1>n2"]);
});

t.test("the time before the first fault shows how the leader is known", async (t) => {
  t.equal(follow(...reported).source, "reported");
  t.equal(follow(...inferred).source, "inferred");
  t.equal(follow("write n1", "write n2").source, "several");
  t.equal(follow("n1 leader", "n2 leader", "write").source, "several");
  t.equal(follow("write n1", "fault", "write n1").source, "unknown");
});

const undeclared = ["n1 leader 1", "n2 leader 7", "n3 follower", "write n1", "write n2"];

t.test("a higher term does not hide another steady claimant", async (t) => {
  t.same(follow(...undeclared).claimants, ["n1", "n2"]);
  t.same(follow(...undeclared, "n1 follower", "write").claimants, [], "a handover");
  t.equal(follow("n1 leader 1", "n2 leader 7", "write").source, "several");
});

t.test("a promotion counts for a claimant only if no other stepped down", async (t) => {
  const promoted = [...undeclared, "fault n1", "n3 leader 2"];
  t.same(failovers(follow(...promoted, "write n2", "write n4")), []);
  t.same(failovers(follow(...promoted, "write n3")), ["n1>n3"]);
  t.same(failovers(follow(...promoted, "write n3", "n2 follower")), []);
});

t.test("a long split brain does not leave the cluster divided", async (t) => {
  const split = [
    "n3 follower",
    "n2 leader 2",
    "n1 follower",
    "write",
    "n1 leader 1",
    ...Array(6).fill("wait"),
    "write",
  ];
  const leadership = follow(...reported, ...split, "n1 follower");
  t.same([leadership.isDivided, failovers(leadership)], [false, ["n1>n2"]]);
});

t.test("a planned handover is not a forced failover", async (t) => {
  const wasForced = (...faults: string[]) =>
    follow("n1 leader 1 a", "write", ...faults, "n2 leader 2 a", "write").seats()[0]?.wasForced;
  t.same(
    [wasForced("fault n1"), wasForced("fault n3"), wasForced("fault n1", "heal")],
    [true, false, false],
  );
});

t.test("a claimant is not another claimant's follower", async (t) => {
  t.same(follow(...undeclared).seats()[0]?.nodes, ["n1", "n3"]);
});

t.test("a shard that was merged away is no target, but is remembered", async (t) => {
  const leadership = follow("n1 leader 1 a", "n2 leader 1 b", "write", "n2 none 1 b");
  t.same([leadership.targets().map(({ shard }) => shard), leadership.goneShards], [["a"], ["b"]]);
});

t.test("a follower that reports late still reveals undeclared shards", async (t) => {
  t.same(follow("n1 leader", "n2 leader", "write", "fault n1", "n3 follower").claimants, [
    "n1",
    "n2",
  ]);
});

t.test("a leader that has not written yet can be forced out", async (t) => {
  t.ok(
    follow(
      "n1 leader 1 a",
      "write",
      "n1 follower 2 a",
      "n2 leader 2 a",
      "fault n2",
      "n3 leader 3 a",
      "write",
    ).seats()[0]?.wasForced,
  );
});
