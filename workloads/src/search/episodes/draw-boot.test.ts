import t from "tap";
import type { Shape } from "../../../../cluster/interfaces/shape.ts";
import { oneGroup } from "../../../../cluster/interfaces/topology.ts";
import { listIn, mappingIn } from "../../yaml/yaml-source.ts";
import { drawBoot } from "./draw-boot.ts";

const nodes = ["n1", "n2", "n3"];

/** The schedules with overlapping faults among 100 seeds. */
function denseSchedules(promised: readonly string[], bootLoadMs?: number) {
  const shape: Shape = {
    ...oneGroup(nodes),
    nodes,
    timeouts: { failoverMs: 30_000 },
    hasFailover: true,
    allowsRestartAll: true,
    isPromised: (fault) => promised.includes(fault),
  };
  const draw = (seed: number) => drawBoot({ shape, workload: {} }, {}, seed, bootLoadMs).value;
  return Array.from({ length: 100 }, (_, seed) => mappingIn(draw(seed)["nemesis"])).filter(
    ({ overlap }) => overlap,
  );
}

t.test("slow starts lengthen the boots with overlapping faults too", async (t) => {
  const lengthOf = (bootLoadMs: number) => denseSchedules(["kill"], bootLoadMs)[0]?.["episodes"];

  t.same([20_000, 100_000, 200_000].map(lengthOf), ["20s", "45s", "90s"]);
});

t.test("a system that promises to survive disk errors gets many of them", async (t) => {
  const shares = denseSchedules(["kill", "pause", "partition", "disk-errors"]).map(({ faults }) => {
    const entries = listIn(faults).map(mappingIn);
    return entries.filter(({ fault }) => fault === "disk").length / entries.length;
  });

  t.ok(shares.filter((share) => share > 0.2).length > shares.length / 3);
  t.ok(shares.filter((share) => share === 0).length > shares.length / 3);
});
