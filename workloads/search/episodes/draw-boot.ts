import { createRng } from "../../../cluster/interfaces/rng.ts";
import type { Shape } from "../../../cluster/interfaces/shape.ts";
import type { Written } from "../../situations/situation.ts";
import { durationIn, formatDuration } from "../../yaml/units.ts";
import type { Mapping } from "../../yaml/yaml-source.ts";
import { drawEpisodes } from "./draw-episodes.ts";
import { movesOf } from "./moves.ts";
import { entryOf } from "./plot.ts";

/** Short boots give more variants their turn, and keep a finding's workload short. */
export const bootLoadMsMin = 100_000;
/** A history must fit into memory. A campaign searches for longer. */
const bootLoadMsMax = 3_600_000;

/** The workload of one boot: the keys of `base` and those that the user has `given`, with episodes as its faults. */
export function drawBoot(
  { shape, workload: base }: { readonly shape: Shape; readonly workload: Mapping },
  given: Mapping,
  seed: number,
  bootLoadMs: number = bootLoadMsMin,
): { readonly value: Mapping; readonly episodeCount: number } {
  if (given["nemesis"] !== undefined) return { value: { ...base, ...given }, episodeCount: 0 };
  const { duration, ...keys } = given;
  const loadMs = Math.min(durationIn(duration) ?? bootLoadMs, bootLoadMsMax);
  const plots = drawEpisodes(shape, loadMs, createRng(seed).fork("episodes"));
  const { table } = movesOf(shape);
  const isLimited = !shape.allowsRestartAll && !shape.application && shape.nodes.length > 1;
  const episodes = plots.map((plot, at) => ({
    ...entryOf(plot, at + 1),
    ...(isLimited && { unless: "unavailable" }),
  }));
  const nemesis = {
    ...{ sequential: true, faultLimits: "within", episodes: formatDuration(loadMs) },
    ...(!shape.application && { gap: "200ms..600ms" }),
    faults: [
      ...openingOf(table, shape),
      ...episodes,
      ...table.filter(({ until }) => until === "end"),
    ],
  };
  return { value: { ...base, nemesis, ...keys }, episodeCount: plots.length };
}

/** These faults show how long a failover and a restart take, which limits the waits of the episodes. */
function openingOf(table: readonly Written[], { application }: Shape): Written[] {
  const stops = table.filter(({ signal, optional }) => signal !== undefined && !optional);
  const first = table.filter(({ optional, until }) => !optional && until !== "end").slice(0, 1);
  return application ? stops : first;
}
