import { join } from "node:path";
import { type Checker, checkers, type Model, models } from "porcupine-ts";
import type { Fault } from "../../../nemesis/fault.ts";
import { models as workloadModels } from "../../../workloads/src/models/models.ts";
import { readWorkloads } from "../../../workloads/src/reader/read-workloads.ts";
import type { ProgramSystem } from "../../interfaces/system.ts";
import { projectRoot } from "../../interfaces/utilities/project.ts";
import { readProgram } from "../maelstrom/read-program.ts";
import { loadFaults } from "./faults.ts";
import { loadSystems } from "./systems.ts";

export { configSchema as programSchema } from "../maelstrom/config.ts";

/** All registries, with their complete entries. Workloads need only a subset (`workloads/src/reader/registries.ts`). */
export type FullRegistries = {
  readonly systems: ReadonlyMap<string, ProgramSystem>;
  readonly faults: ReadonlyMap<string, Fault>;
  readonly checkers: ReadonlyMap<string, Checker>;
  readonly models: ReadonlyMap<string, Pick<Model, "name" | "functions">>;
  /** The YAML source of each schedule. */
  readonly schedules: ReadonlyMap<string, string>;
  /** Reads the system file of a user's program. */
  readonly readProgram: typeof readProgram;
};

/** These models have no specification of single operations. Each has its own checker instead. */
const checkedModels = Object.entries(workloadModels).flatMap(([name, { promises }]) => {
  const check = Object.values(promises)
    .flat()
    .find((one) => typeof one !== "string");
  if (name in models || check === undefined) return [];
  return { name, functions: (checkers[name] ?? checkers[check.checker])?.functions ?? [] };
});

export const allModels: FullRegistries["models"] = byName([
  ...Object.values(models),
  ...checkedModels,
]);

/** Everything that a workload can name. */
export async function loadRegistries(): Promise<FullRegistries> {
  const [faults, systems] = await Promise.all([loadFaults(), loadSystems()]);
  return {
    readProgram,
    faults: byName(faults),
    systems: byName(systems),
    schedules: readWorkloads(join(projectRoot, "nemesis", "schedules")),
    checkers: new Map(Object.entries(checkers)),
    models: allModels,
  };
}

function byName<Item extends { name: string }>(items: readonly Item[]): Map<string, Item> {
  return new Map(items.map((item) => [item.name, item]));
}
