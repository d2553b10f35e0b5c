import t from "tap";
import { createRng } from "../../cluster/interfaces/utilities/rng.ts";
import { createFakeCluster } from "../testing/fake-cluster.ts";
import { healthyView } from "../testing/healthy-view.ts";
import { fault } from "./kill.ts";

t.test("a node gets SIGTERM only if the schedule asks for it", async (t) => {
  const callsOf = (parameters: { readonly signal?: string }): readonly string[] => {
    const cluster = createFakeCluster(1);
    const instance = fault.resolve(healthyView, { nodes: "n2", ...parameters }, createRng(1));
    if (typeof instance === "string") throw new Error(instance);
    t.same(instance.detail, parameters);
    fault.inject(cluster, instance, () => undefined);
    return cluster.calls;
  };
  t.same(callsOf({}), ["kill n2"]);
  t.same(callsOf({ signal: "SIGKILL" }), ["kill n2"]);
  t.same(callsOf({ signal: "SIGTERM" }), ["terminate n2"]);
});
