import type { Variant } from "../../../cluster/interfaces/variants.ts";
import type { Workload } from "../workload.ts";
import { type RawCampaign, type RawEntry, runsMax } from "./campaign-schema.ts";
import type { Overrides } from "./load-workload.ts";

export function entriesOf({ workloads }: Pick<RawCampaign, "workloads">): RawEntry[] {
  return workloads.map((entry) => (typeof entry === "string" ? { file: entry } : entry));
}

/** One run of the matrix. */
export type CampaignRun = Setup & {
  readonly workload: Workload;
  /** The workload as the campaign names it, since two files may use one workload name. For a system file, its name. */
  readonly name: string;
  /** The workload as the campaign names it, even for a system file. */
  readonly entry?: string;
  /** The argument for `whitewater run`: the path of the workload's file, or the name of a built-in workload. */
  readonly source: string;
  /** The id of a planted bug in upper case, or null for the correct build. */
  readonly bug: string | null;
  /** Overrides the image in the system file. */
  readonly image?: CampaignImage;
  /** The values that the seed chose, if the system file has `variants`. */
  readonly variant?: Variant;
  /** The key `explore` added this run. Its `source` is the argument for `whitewater explore`. */
  readonly isExploration?: true;
  /** For an exploration: the pairs and faults that did damage in earlier campaigns. */
  readonly brokenBefore?: readonly string[];
  /** The settings of its entry, if that has any. */
  readonly own?: RawEntry;
  readonly seed: number;
};

/** A cell of the matrix, which runs once for each seed. */
export type Combination = Omit<CampaignRun, "seed">;

/** Whether the run's entry lists its seeds, so that they stay as they are, and all must run. */
export function hasListedSeed({ own }: Pick<CampaignRun, "own">): boolean {
  return own?.seeds !== undefined && countOf(own.seeds) === undefined;
}

/** N of `{ count: N }`. */
export function countOf(seeds: RawCampaign["seeds"]): number | undefined {
  return typeof seeds === "object" && "count" in seeds ? seeds.count : undefined;
}

type CampaignImage = {
  /** The name shown in reports. */
  readonly name: string;
  /** The value for `whitewater run --image`. */
  readonly source: string;
};

/** A schedule as the campaign names it (`own` is the workload's schedule), and the overrides of the workload's keys. */
export type Setup = {
  readonly schedule: string;
  /** The system as the campaign names it. Absent unless it is a system file in `systems`. */
  readonly system?: string | undefined;
  readonly overrides: Omit<Overrides, "nodes">;
};

/** Combines each system with each schedule. The maps hold the paths of files next to the campaign. */
export function setupsOf(
  { systems = [], schedules = ["own"], duration }: RawCampaign,
  files: {
    readonly schedules: ReadonlyMap<string, string>;
    readonly systems: ReadonlyMap<string, { readonly file: string }>;
  },
): Setup[] {
  return (systems.length === 0 ? [undefined] : systems).flatMap((system) => {
    const file = files.systems.get(system ?? "")?.file;
    return schedules.map((schedule) => {
      const nemesis = schedule === "own" ? undefined : (files.schedules.get(schedule) ?? schedule);
      const overrides = { system: file ?? system, nemesis, duration };
      return { ...(file !== undefined && { system }), schedule, overrides };
    });
  });
}

/** Returns no seeds if the range is reversed or implausibly long. A `count` gives 1..count. */
export function seedsOf(seeds: RawCampaign["seeds"]): readonly number[] {
  if (typeof seeds !== "string") return "count" in seeds ? seedsOf(`1..${seeds.count}`) : seeds;
  const [from = 0, to = 0] = seeds.split("..").map(Number);
  if (from > to || to > 0xffff_ffff || to - from >= runsMax) return [];
  return Array.from({ length: to - from + 1 }, (_, offset) => from + offset);
}
