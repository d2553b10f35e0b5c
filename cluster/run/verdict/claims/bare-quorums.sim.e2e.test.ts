import t from "tap";
import { fiveNodes } from "../../../../nemesis/testing/fake-cluster.ts";
import { oneGroup } from "../../../interfaces/topology.ts";
import { runVirtualSystem, type VirtualRun } from "../../testing/virtual-system.ts";

const statusesOf = ({ claims = [] }: VirtualRun) =>
  claims.filter(({ id }) => id.includes("bare-quorum")).map(({ status }) => status);

t.test("a node that responds, but has stopped replicating, prevents a pass", async (t) => {
  for (const node of fiveNodes) {
    const run = runVirtualSystem({ lacksReadyProbe: true, lags: { node, forMs: Infinity } });
    const sentence = new RegExp(`one of [n\\d, ad]*${node}.* may have stopped replicating`);
    t.match(run, { verdict: "vacuous", sentence }, node);
  }
});

t.test("a node that needs longer than the recovery limit to catch up is no problem", async (t) => {
  const run = runVirtualSystem({ lacksReadyProbe: true, lags: { node: "n2", forMs: 45_000 } });
  t.strictSame([run.verdict, statusesOf(run)], ["valid", ["held", "held"]]);
});

t.test("the writes of another shard do not count", async (t) => {
  const shards = { a: ["n1", "n2", "n3"], b: ["n3", "n4", "n5"] };
  const topology = () => ({ ...oneGroup(fiveNodes), shards: { needs: "majority" } }) as const;
  const run = (forMs: number) =>
    runVirtualSystem(
      { shards, names: ["shards", "shard"], lags: { node: "n5", forMs } },
      { topology },
    );
  t.match(run(Infinity), { verdict: "vacuous", sentence: /stopped replicating/ });
  t.strictSame(statusesOf(run(0)), ["held", "held"]);
});

t.test("a system that needs one node, or all, gets no bare quorum", async (t) => {
  for (const quorum of [1, "all"] as const) {
    const topology = () => ({ groups: [{ name: "cluster", nodes: fiveNodes, quorum }] });
    t.strictSame(statusesOf(runVirtualSystem({}, { topology })), []);
  }
});
