// With `explore: true`, each application gets an exploration, which comes first. Each of its parts is an ordinary cell, so shards,
// workers and `--resume` need no rules for it.

import { relative } from "node:path";
import type { Notes } from "../../reports/campaign/campaign.ts";
import { knownNames } from "../../reports/campaign/findings/notes.ts";
import type { CampaignRun as Cell } from "../../workloads/src/reader/expand-matrix.ts";
import type { Campaign } from "../../workloads/src/reader/load-campaign.ts";
import { loadWorkload } from "../../workloads/src/reader/load-workload.ts";
import { sampleVariants } from "../../workloads/src/reader/sample-variants.ts";
import type { OnWarning } from "../../workloads/src/yaml/workload-error.ts";
import {
  explorationOf,
  pairsIn,
  whyNotExplorable,
} from "../applications/explore/plan/plan-exploration.ts";
import type { ExploreSpec } from "../interfaces/exploration.ts";
import type { System } from "../interfaces/system.ts";
import type { Variant } from "../interfaces/variants.ts";
import { findByName } from "../run/planning/find-by-name.ts";
import { addSystem, type WithSystems } from "../run/prepare/with-system.ts";
import { onlyCounts } from "../run/verdict/claims/unchecked.ts";

/** A system or one of its variants. `text` is its default workload. */
type Choice = { readonly system: System; readonly text: string; readonly variant?: Variant };
type Unseeded = Omit<Cell, "seed">;

/** Explores each image of each system with the campaign's first seed, which also chooses the variant. */
export function withExplorations(
  campaign: Campaign,
  registries: WithSystems,
  variants: readonly Choice[],
  { onWarning, shardCount = 1 }: { readonly onWarning?: OnWarning; readonly shardCount?: number },
): Campaign {
  const { runs, withSeed, exploreParts = shardCount } = campaign;
  if (!campaign.explore) return campaign;
  const [first, others]: [Unseeded[], Unseeded[]] = [[], []];
  const unchecked = new Set<Cell>();
  for (const name of new Set(runs.map(({ workload }) => workload.subject))) {
    const system = findByName("system", name, registries.systems);
    const [file] = [...(registries.systemFiles ?? [])].find(([, one]) => one === name) ?? [];
    const problem = whyNotExplorable(system);
    if (file === undefined || problem !== undefined) {
      onWarning?.(`note: the campaign does not explore ${name}, because ${problem}`);
      continue;
    }
    const own = variants.filter((one) => one.system.name === name && !whyNotExplorable(one.system));
    const choices = own.length > 0 ? own : [{ system, text: addSystem(file, registries).text }];
    const ofSystem = runs.filter(({ workload }) => workload.subject === name);
    const blind = ofSystem.filter((run) =>
      choices.every((one) => isUncheckedSearch(run, one.system)),
    );
    for (const run of blind) unchecked.add(run);
    if (blind.length > 0)
      onWarning?.(
        `note: the campaign does not search ${name}, because no check would examine its results. Add \`eventually\` to a write`,
      );
    for (const image of new Map(ofSystem.map(({ image }) => [image?.source, image])).values())
      for (const [at, choice] of choices.entries())
        for (const part of partsOf(choices, exploreParts))
          (at === 0 ? first : others).push({
            ...cellOf(file, choice, registries, part),
            ...(image && { image }),
          });
  }
  const sampler = sampleVariants(first, others, () => undefined);
  return {
    ...campaign,
    runs: [
      ...first.map((cell) => sampler.withSeed(cell, runs[0]?.seed ?? 1)),
      ...runs.filter((run) => !unchecked.has(run)),
    ],
    ...(withSeed && {
      withSeed: (cell, seed) => (cell.isExploration ? sampler.withSeed : withSeed)(cell, seed),
    }),
  };
}

/** A part without a pair would be vacuous. */
function partsOf(choices: readonly Choice[], wanted: number): ExploreSpec["shard"][] {
  const races = choices.map(({ system }) =>
    pairsIn(system).filter(({ kind, scenario }) => kind !== "sweep" && !scenario),
  );
  const count = Math.min(wanted, ...races.map(({ length }) => length));
  if (count <= 1) return [undefined];
  return Array.from({ length: count }, (_, at) => ({ index: at + 1, count }));
}

/** Such a search can never be valid, so it would fail the campaign every night. */
function isUncheckedSearch({ workload }: Cell, { commandChecks, effectRoutes }: System): boolean {
  const hasInvariants = Boolean(commandChecks?.invariants[0] ?? effectRoutes?.[0]);
  return workload.search !== undefined && !hasInvariants && onlyCounts(workload);
}

function cellOf(
  file: string,
  { system, text, variant }: Choice,
  all: WithSystems,
  shard: ExploreSpec["shard"],
): Unseeded {
  const registries = { ...all, systems: new Map([...all.systems, [system.name, system]]) };
  const value = explorationOf({ file, text }, registries, {
    sample: true,
    ...(shard && { shard }),
  });
  return {
    name: "explore",
    schedule: shard ? `part-${shard.index}-of-${shard.count}` : "none",
    source: relative(".", file),
    workload: loadWorkload({ file, text, value, registries }),
    overrides: {},
    bug: null,
    isExploration: true,
    ...(variant && { variant }),
  };
}

/** The explorations among `runs` share a third of the budget, or all of it if nothing else runs. A resumed campaign may have less than that left. */
export function withTimeShare(
  cell: Cell,
  runs: readonly Cell[],
  { budgetMs, jobs }: { readonly budgetMs: number; readonly jobs: number },
  spentMs = 0,
): Cell {
  if (!cell.isExploration || !Number.isFinite(budgetMs)) return cell;
  const { length: count } = runs.filter((one) => one.isExploration);
  const atOnce = Math.min(jobs, count, cell.workload.trials?.shard?.count ?? 1);
  const shareMs = budgetMs / (count < runs.length ? 3 : 1) / Math.ceil(count / atOnce);
  const seconds = Math.max(1, Math.floor(Math.min(shareMs, budgetMs - spentMs) / 1000));
  const workload = { ...cell.workload, durationMs: seconds * 1000 };
  return { ...cell, workload, overrides: { duration: `${seconds}s` } };
}

/** The exploration accepts the entries that have the code of a result. The campaign itself counts those that name a pair or a fault. */
export function withBaseline(cell: Cell, notes: Notes = {}): Cell {
  const baseline = knownNames(notes).filter((name) => /^[^,]*, [a-z]+(-[a-z]+)+, /.test(name));
  if (!cell.isExploration || baseline.length === 0) return cell;
  return { ...cell, workload: { ...cell.workload, trials: { ...cell.workload.trials, baseline } } };
}
