// With `explore: true`, each application gets one more run, which comes first. It is an ordinary cell, so shards, workers and
// `--resume` need no rules for it.
import { relative } from "node:path";
import type { CampaignRun as Cell } from "../../workloads/reader/expand-matrix.ts";
import type { Campaign } from "../../workloads/reader/load-campaign.ts";
import { loadWorkload } from "../../workloads/reader/load-workload.ts";
import { sampleVariants } from "../../workloads/reader/sample-variants.ts";
import type { OnWarning } from "../../workloads/yaml/workload-error.ts";
import type { Subject } from "../interfaces/subject.ts";
import type { Variant } from "../interfaces/variants.ts";
import { findByName } from "../run/planning/find-by-name.ts";
import { explorationOf, whyNotExplorable } from "../run/planning/plan-exploration.ts";
import { addSystem, type WithSystems } from "../run/prepare/with-system.ts";

/** A system or one of its variants. `text` is its default workload. */
type Choice = { readonly subject: Subject; readonly text: string; readonly variant?: Variant };
type Unseeded = Omit<Cell, "seed">;

/** Explores each image of each system with the campaign's first seed, which also chooses the variant. */
export function withExplorations(
  campaign: Campaign,
  registries: WithSystems,
  variants: readonly Choice[],
  onWarning?: OnWarning,
): Campaign {
  const { runs, withSeed } = campaign;
  if (!campaign.explore) return campaign;
  const [first, others]: [Unseeded[], Unseeded[]] = [[], []];
  for (const name of new Set(runs.map(({ workload }) => workload.subject))) {
    const subject = findByName("system", name, registries.subjects);
    const [file] = [...(registries.systemFiles ?? [])].find(([, one]) => one === name) ?? [];
    const problem = whyNotExplorable(subject);
    if (file === undefined || problem !== undefined) {
      onWarning?.(`note: the campaign does not explore ${name}, because ${problem}`);
      continue;
    }
    const own = variants.filter(
      (one) => one.subject.name === name && !whyNotExplorable(one.subject),
    );
    const choices = own.length > 0 ? own : [{ subject, text: addSystem(file, registries).text }];
    const ofSystem = runs.filter(({ workload }) => workload.subject === name);
    for (const image of new Map(ofSystem.map(({ image }) => [image?.source, image])).values())
      for (const [at, choice] of choices.entries())
        (at === 0 ? first : others).push({
          ...cellOf(file, choice, registries),
          ...(image && { image }),
        });
  }
  const sampler = sampleVariants(first, others, () => undefined);
  return {
    ...campaign,
    runs: [...first.map((cell) => sampler.withSeed(cell, runs[0]?.seed ?? 1)), ...runs],
    ...(withSeed && {
      withSeed: (cell, seed) => (cell.isExploration ? sampler.withSeed : withSeed)(cell, seed),
    }),
  };
}

function cellOf(file: string, { subject, text, variant }: Choice, all: WithSystems): Unseeded {
  const registries = { ...all, subjects: new Map([...all.subjects, [subject.name, subject]]) };
  const value = explorationOf({ file, text }, registries, {});
  return {
    name: "explore",
    schedule: "none",
    source: relative(".", file),
    workload: loadWorkload({ file, text, value, registries }),
    overrides: {},
    bug: null,
    isExploration: true,
    ...(variant && { variant }),
  };
}

/** The explorations among `runs` share a third of the budget. A resumed campaign may have less than that left. */
export function withTimeShare(
  cell: Cell,
  runs: readonly Cell[],
  budgetMs: number,
  spentMs = 0,
): Cell {
  if (!cell.isExploration || !Number.isFinite(budgetMs)) return cell;
  const shareMs = budgetMs / 3 / runs.filter((one) => one.isExploration).length;
  const seconds = Math.max(1, Math.floor(Math.min(shareMs, budgetMs - spentMs) / 1000));
  const workload = { ...cell.workload, durationMs: seconds * 1000 };
  return { ...cell, workload, overrides: { duration: `${seconds}s` } };
}
