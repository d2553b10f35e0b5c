import t from "tap";
import type { AdminCommand } from "../../cluster/interfaces/system.ts";
import type { Admin, Lead } from "../fault.ts";
import { createFakeCluster, type FakeCluster, fiveNodes } from "../testing/fake-cluster.ts";
import { createVirtualClock } from "../testing/virtual-clock.ts";
import { createAdmin } from "./admin.ts";
import { changeMember, type Standing } from "./change-member.ts";

function bring(cluster: FakeCluster, node: string, wanted: Standing): (Error | null)[] {
  const results: (Error | null)[] = [];
  changeMember(cluster, node, wanted, (error) => results.push(error));
  cluster.clock.run(30_000);
  return results;
}

function leadOf(cluster: FakeCluster): Lead {
  const leads: (Lead | null)[] = [];
  cluster.admin.look((lead) => leads.push(lead));
  cluster.clock.run(1000);
  const [lead = null] = leads;
  if (lead === null) throw new Error("somebody leads");
  return lead;
}

t.test("a node can move between any two membership states, one change at a time", async (t) => {
  const cluster = createFakeCluster();
  const steps: readonly [Standing, readonly string[]][] = [
    ["learner", ["remove n3", "add n3"]],
    ["voter", ["promote n3"]],
    ["removed", ["remove n3"]],
    ["voter", ["add n3", "promote n3"]],
    ["voter", []],
  ];
  for (const [wanted, orders] of steps) {
    const before = cluster.calls.length;
    t.same(bring(cluster, "n3", wanted), [null]);
    t.same(cluster.calls.slice(before), orders, `to ${wanted}`);
  }
});

t.test(
  "a leader transfers leadership before its removal, and is removed even if the transfer fails",
  async (t) => {
    const cluster = createFakeCluster();
    t.same(bring(cluster, "n1", "removed"), [null]);
    t.same(cluster.calls, ["transfer n2", "remove n1"]);

    cluster.failing = (call) => (call.startsWith("transfer") ? new Error("aborted") : null);
    t.same(bring(cluster, "n2", "removed"), [null]);
    t.same(cluster.calls.slice(2), ["transfer n3", "remove n2"]);
  },
);

t.test("a rejected command is retried, up to eight attempts", async (t) => {
  const cluster = createFakeCluster();
  let refusals = 3;
  cluster.failing = () => (refusals-- > 0 ? new Error("busy") : null);
  t.same(bring(cluster, "n3", "removed"), [null]);

  cluster.failing = () => new Error("busy");
  const [error, ...more] = bring(cluster, "n3", "voter");
  t.match(error, { message: "could not change n3 to voter: it is removed" });
  t.same(more, []);
  t.match(cluster.admin.orders(), { "add n3": { by: "n1", answer: "refused (busy)" } });
});

t.test("an uncommitted membership does not complete a change", async (t) => {
  const clock = createVirtualClock();
  const members = { voters: fiveNodes, learners: [], isSettled: false };
  const admin: Pick<Admin, "look" | "order"> = {
    look: (done) => done({ leader: "n1", term: 3, members }),
    order: () => t.fail("it is a voter already"),
  };
  const results: (Error | null)[] = [];
  changeMember({ admin, clock }, "n3", "voter", (error) => results.push(error));
  clock.run(5000);
  t.match(results, [{ message: "could not change n3 to voter: the change is not committed" }]);
});

t.test("a leader with a lower term than that of an earlier command is ignored", async (t) => {
  const clock = createVirtualClock();
  let term = 4;
  const given: AdminCommand[] = [];
  const admin = createAdmin(
    { nodes: ["n1"], effects: () => [] },
    {
      clock,
      status: (_node, done) =>
        done({
          kind: "answers",
          status: {
            role: "leader",
            term,
            leader: "n1",
            commitIndex: 0,
            lastApplied: 0,
            wallMs: 0,
          },
        }),
    },
    {
      order: (_to, order, done) => {
        given.push(order);
        done({ kind: "unknown", reason: "timeout" });
      },
      runOrder: (_node, _order, done) => done(null),
    },
  );
  const look = (): Lead | null => {
    const leads: (Lead | null)[] = [];
    admin.look((lead) => leads.push(lead));
    return leads[0] ?? null;
  };
  const lead = look();
  t.same(lead, { leader: "n1", term: 4, members: null });
  const order = { order: "remove", node: "n1" } as const;
  if (lead !== null) admin.order(lead, order, (isDone) => t.equal(isDone, false));
  t.same(given, [order]);
  t.same(admin.orders(), { "remove n1": { by: "n1", term: 4, answer: "unknown (timeout)" } });

  term = 3;
  t.equal(look(), null);
  term = 5;
  t.match(look(), { term: 5 });
});

t.test("the current leader is found, and it reports the voters", async (t) => {
  const cluster = createFakeCluster();
  bring(cluster, "n1", "removed");
  t.match(leadOf(cluster), {
    leader: "n2",
    members: { voters: ["n2", "n3", "n4", "n5"], isSettled: true },
  });
});
