import t from "tap";
import { createRng } from "../../cluster/interfaces/utilities/rng.ts";
import { healthyView } from "../testing/healthy-view.ts";
import { fault } from "./lose-messages.ts";

t.test("only entry nodes have client traffic to lose", async (t) => {
  const view = { ...healthyView, topology: { ...healthyView.topology, entry: ["n4", "n5"] } };
  const resolve = (nodes: string) => fault.resolve(view, { nodes, replies: 100 }, createRng(1));

  t.has(resolve("all"), { targets: ["n4", "n5"] });
  t.equal(resolve("leader"), "n2 is not an entry node");
});
