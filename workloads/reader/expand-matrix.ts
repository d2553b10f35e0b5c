import type { Workload } from "../workload.ts";
import type { WrittenImage } from "./image.ts";
import type { RawKeep } from "./keep.ts";
import type { Overrides } from "./load-workload.ts";

/** A campaign file as it is written: a matrix of workloads, subjects, schedules, bugs, images and seeds. */
export type RawCampaign = {
  readonly name: string;
  readonly summary?: string;
  readonly workloads: readonly string[];
  readonly subjects?: readonly string[];
  readonly systems?: readonly string[];
  readonly schedules?: readonly string[];
  readonly bugs?: readonly string[];
  readonly images?: readonly WrittenImage[];
  readonly seeds: string | readonly number[] | { readonly count: number };
  readonly maxVacuous?: string;
  readonly duration?: string;
  readonly budget?: string;
  /** Entries of the lists above. */
  readonly expect?: Readonly<Record<string, "invalid">>;
  readonly ping?: string;
  readonly notify?: { readonly slack?: string; readonly json?: string };
  readonly keep?: RawKeep;
};

/** One run of the matrix. */
export type CampaignRun = Variant & {
  readonly workload: Workload;
  /** The workload as the campaign writes it, for two files may hold workloads of one name; of a system file its name. */
  readonly name: string;
  /** The workload as the campaign writes it, always. */
  readonly entry?: string;
  /** The same for `whitewater run`: the path of its file, or the name of one that comes with Whitewater. */
  readonly source: string;
  /** Id of a planted bug in capital letters; null is the correct build. */
  readonly bug: string | null;
  /** Of a system, in the place of what its file says; absent: that. */
  readonly image?: CampaignImage;
  readonly seed: number;
};

export type CampaignImage = {
  /** In reports. */
  readonly name: string;
  /** As `whitewater run --image` takes it. */
  readonly source: string;
};

/** A schedule as the campaign writes it (`own`: the workload's), and what is put in the place of a workload's keys. */
export type Variant = {
  readonly schedule: string;
  /** A system as the campaign writes it; absent: the subject is none of `systems`. */
  readonly system?: string | undefined;
  readonly overrides: Omit<Overrides, "nodes">;
};

/** Runs at most: more is a mistake in `seeds`. */
export const runsMax = 100_000;

/**
 * The single runs of a matrix, in the order to run them: all combinations with the first seed, then with the
 * next one. Null where there are none or too many.
 */
export function expandMatrix(
  { seeds }: RawCampaign,
  combinations: readonly Omit<CampaignRun, "seed">[],
): CampaignRun[] | null {
  const drawn = seedsOf(seeds);
  const count = drawn.length * combinations.length;
  if (count === 0 || count > runsMax) return null;
  return drawn.flatMap((seed) => combinations.map((combination) => ({ ...combination, seed })));
}

/** Each subject and system under each schedule; the maps have the paths of what lies beside the campaign. */
export function variantsOf(
  { subjects = [], systems = [], schedules = ["own"], duration }: RawCampaign,
  files: {
    readonly schedules: ReadonlyMap<string, string>;
    readonly systems: ReadonlyMap<string, { readonly file: string }>;
  },
): Variant[] {
  const tested = [
    ...subjects.map((subject) => ({ subject })),
    ...systems.map((system) => ({ system, subject: files.systems.get(system)?.file })),
  ];
  return (tested.length === 0 ? [{ subject: undefined }] : tested).flatMap(
    ({ subject, ...played }) =>
      schedules.map((schedule) => {
        const nemesis =
          schedule === "own" ? undefined : (files.schedules.get(schedule) ?? schedule);
        return { ...played, schedule, overrides: { subject, nemesis, duration } };
      }),
  );
}

/** Empty when the range falls or is far too long to be meant. A `count` gives 1..count. */
export function seedsOf(seeds: RawCampaign["seeds"]): readonly number[] {
  if (typeof seeds !== "string") return "count" in seeds ? seedsOf(`1..${seeds.count}`) : seeds;
  const [from = 0, to = 0] = seeds.split("..").map(Number);
  if (from > to || to > 0xffff_ffff || to - from >= runsMax) return [];
  return Array.from({ length: to - from + 1 }, (_, offset) => from + offset);
}
