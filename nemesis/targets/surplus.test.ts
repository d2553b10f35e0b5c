import t from "tap";
import { createRng } from "../../cluster/interfaces/utilities/rng.ts";
import { healthyView } from "../testing/healthy-view.ts";
import { drawNodes } from "./select-nodes.ts";

const draw = (word: string, more: object) => [
  ...drawNodes(word, { ...healthyView, ...more }, createRng(1)),
];

for (const leader of healthyView.nodes)
  for (const next of healthyView.nodes) {
    const firstSurplus = draw("first-surplus", { leader });
    const last = draw("last-surplus", { leader: next, firstSurplus });
    t.equal(new Set([...firstSurplus, ...last]).size, 4, `${leader} leads, and then ${next}`);
    t.notOk(firstSurplus.includes(leader) || last.includes(next));
  }
