import { basename, join } from "node:path";
import { stringify } from "yaml";
import { type Campaign, loadCampaign } from "../../workloads/src/reader/load-campaign.ts";
import { readWorkloads } from "../../workloads/src/reader/read-workloads.ts";
import { mappingIn, parseYamlSource } from "../../workloads/src/yaml/yaml-source.ts";
import { withExplorations } from "../campaign/explorations.ts";
import { projectRoot } from "../interfaces/utilities/project.ts";
import { findByName } from "../run/planning/find-by-name.ts";
import type { NamedFile } from "../run/prepare/named-file.ts";
import {
  addSystem,
  isProgramFile,
  isSystemFile,
  type WithSystems,
  withSystem,
} from "../run/prepare/with-system.ts";
import type { FullRegistries } from "../simulation/registry/registry.ts";
import { defaultWorkload, workloadNameOf } from "../systems/default-workload.ts";
import { readAllVariants } from "../systems/read-system.ts";
import { systemFromFile } from "../systems/system-from-file.ts";
import { readSibling } from "./terminal/read-sibling.ts";

export type ReadCampaign = {
  readonly campaign: Campaign;
  /** Includes the schedules next to the campaign file, and the systems that it tests. */
  readonly registries: WithSystems;
};

/** Reads a campaign and everything that it references. Throws a `WorkloadError` or an `InputError`. */
export async function readCampaign(
  given: NamedFile,
  builtIn: FullRegistries,
  asked: Pick<Parameters<typeof loadCampaign>[0], "onWarning" | "overrides" | "image"> & {
    shardCount?: number;
  },
): Promise<ReadCampaign> {
  const named = isSystemFile(given) ? searchCampaignOf(given) : given;
  const workloads = readWorkloads(join(projectRoot, "workloads"));
  const context = await readSibling(named, { registries: builtIn, workloads });
  let registries: WithSystems = context.registries;
  const texts = new Map(context.workloads);
  // A system file also acts as a workload that suits its model.
  for (const [name, file] of context.workloadFiles) {
    const runnable = withSystem({ file, text: texts.get(name) ?? "" }, registries, asked.onWarning);
    texts.set(name, runnable.text);
    registries = runnable.registries;
  }
  const systems = new Map<string, { readonly file: string; readonly text: string }>();
  for (const [name, file] of context.systemPaths) {
    const added = addSystem(file, registries, asked.onWarning);
    systems.set(name, { file, text: added.text });
    registries = added.registries;
  }
  const variants = readVariants(registries);
  const read = { ...context, registries, workloads: texts, systems, variants };
  const matrix = loadCampaign({ ...named, ...read, ...asked });
  rejectUnknownBugs(matrix, registries);
  const campaign = withExplorations(matrix, registries, variants, asked);
  return { campaign, registries: { ...registries, variants } };
}

/** The campaign of a system file is its search. The budget ends it long before the seeds do. */
function searchCampaignOf({ file, text }: NamedFile): NamedFile {
  const { system = basename(file, ".yaml") } = mappingIn(parseYamlSource(file, text).value);
  const name = `${workloadNameOf(String(system))}-search`;
  const matrix = {
    systems: [`./${basename(file)}`],
    workloads: ["search"],
    seeds: { count: 5000 },
  };
  return { file, text: stringify({ name, ...matrix, budget: "30m" }) };
}

/** Reads all variants now, so that nothing boots if one is invalid, and later changes to the files have no effect. */
function readVariants({ systemFiles = new Map(), models }: WithSystems) {
  return [...systemFiles.keys()]
    .filter((file) => !isProgramFile(file))
    .flatMap((file) => readAllVariants(file, models))
    .flatMap((systemFile) => {
      if (systemFile.variants === undefined) return [];
      const { dimensions, chosen: variant } = systemFile.variants;
      const text = stringify(defaultWorkload(systemFile));
      return { dimensions, variant, system: systemFromFile(systemFile), text };
    });
}

/** Rejects only bugs that no system has. A bug of one system is skipped on the others. */
function rejectUnknownBugs({ runs: tested, canaries }: Campaign, { systems }: WithSystems): void {
  const runs = [...tested, ...canaries.flatMap((canary) => canary.runs)];
  const names = new Set(runs.map(({ workload }) => workload.subject));
  const known = [...names].flatMap((name) => systems.get(name)?.bugs ?? []);
  const ids = new Map(known.map((bug) => [bug.id, bug]));
  for (const { bug } of runs) {
    if (bug !== null) findByName(`planted bug of ${[...names].join(", ")}`, bug, ids);
  }
}
