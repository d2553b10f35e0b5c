import { join } from "node:path";
import { models } from "porcupine-ts";
import { median } from "../../../reports/median.ts";
import { dockerDriver } from "../../drivers/docker/docker-driver.ts";
import { projectRoot } from "../../interfaces/utilities/project.ts";
import { readSystem } from "../../systems/read-system.ts";
import { bootSystem } from "../testing/boot-system.ts";

// Measures how the time until all nodes respond grows with their number.

const rounds = 3;
const file = join(projectRoot, "cluster/tools/bench/small-nodes.yaml");
const system = readSystem(file, new Map(Object.entries(models)));

async function timeStart(nodesDefault: number): Promise<number> {
  const startMs = performance.now();
  const { down } = await bootSystem({ ...system, nodesDefault }, dockerDriver());
  const tookMs = performance.now() - startMs;
  await down();
  return tookMs;
}

// The first start may build the image.
await timeStart(1);
const few: number[] = [];
const many: number[] = [];
for (let round = 0; round < rounds; round++) {
  few.push(await timeStart(5));
  many.push(await timeStart(30));
}
const [fewMs, manyMs] = [median(few), median(many)];
console.log(`30 small nodes start in ${manyMs.toFixed(0)} ms, and 5 in ${fewMs.toFixed(0)} ms`);
console.log(
  `ratio: ${(manyMs / fewMs).toFixed(1)} (target: at most 6; medians of ${rounds} rounds)`,
);
