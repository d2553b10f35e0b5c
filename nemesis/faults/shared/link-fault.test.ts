import t from "tap";
import { linkKey } from "../../../cluster/interfaces/control.ts";
import { createRng } from "../../../cluster/interfaces/utilities/rng.ts";
import type { Observation } from "../../fault.ts";
import { healthyView } from "../../testing/healthy-view.ts";
import { fault as clog } from "../clog.ts";
import { fault as slowLinks } from "../slow-links.ts";

const view = { ...healthyView, nodes: ["n1", "n2", "n3"], leader: "n1" };

function linksOf(parameters: Observation): readonly string[] {
  const instance = clog.resolve(view, parameters, createRng(1));
  if (typeof instance === "string") throw new Error(instance);
  const { cut = [] } = instance.effect;
  const replayed = clog.effectOf?.({ ...instance, effect: {} }, { ...view, faultLimits: "within" });
  t.same(replayed, { cut }, "follows from what schedule.yaml says of it");
  return cut.map(linkKey);
}

t.test("links are selected by their source, their destination, or both", async (t) => {
  t.same(linksOf({ from: "leader" }), ["n1>n2", "n1>n3"]);
  t.same(linksOf({ to: "leader" }), ["n2>n1", "n3>n1"]);
  t.same(linksOf({ from: "n3", to: "n1" }), ["n3>n1"]);
  t.same(linksOf({ from: ["n3"], to: [["n1", "n2"]] }), ["n3>n1", "n3>n2"]);
});

t.test("latency and jitter preserve the order of frames, but delayUpTo does not", async (t) => {
  const detailOf = (parameters: Observation): object => {
    const instance = slowLinks.resolve(view, { nodes: "n1", ...parameters }, createRng(1));
    return typeof instance === "string" ? { instance } : instance.detail;
  };
  t.match(detailOf({ latency: 40, jitter: 10 }), {
    delayMinMs: 40,
    delayMaxMs: 50,
    isOrdered: true,
  });
  t.match(detailOf({ delayUpTo: 80 }), { delayMaxMs: 80, isOrdered: undefined });
});
