import type { Shape } from "../../../cluster/interfaces/shape.ts";
import { createRng } from "../../../cluster/interfaces/utilities/rng.ts";
import { type Entry, inject } from "../../situations/step.ts";
import { sizedOperations } from "../../value-size.ts";
import { durationIn, formatDuration } from "../../yaml/units.ts";
import { listIn, type Mapping, mappingIn } from "../../yaml/yaml-source.ts";
import { crashWithLaggingNode } from "./attacks.ts";
import { drawEpisodes, drawWithoutRestarts } from "./draw-episodes.ts";
import { movesOf } from "./moves.ts";
import { entryOf } from "./plot.ts";

/** Short boots give more variants their turn, and keep a finding's workload short. */
export const bootLoadMsMin = 100_000;
/** A history must fit into memory. A campaign searches for longer. */
const bootLoadMsMax = 3_600_000;
const largeValueBytes = 1024;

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
  const rng = createRng(seed);
  const { table, attacks } = movesOf(shape);
  // Without an agent, Kubernetes has no other faults than restarts.
  const hasCalls = shape.application && !shape.kubernetes && attacks.length > 0;
  const draw = hasCalls && rng.fork("restarts").chance(1, 3) ? drawWithoutRestarts : drawEpisodes;
  const plots = draw(shape, loadMs, rng.fork("episodes"));
  const isLimited = !shape.allowsRestartAll && !shape.application && shape.nodes.length > 1;
  const episodes = plots.map((plot, at) =>
    inject(entryOf(plot, at + 1), isLimited && { unless: "unavailable" }),
  );
  const endsWithCrash = mustAgreeAfterCrash(shape, base) && rng.fork("ending").chance(1, 2);
  const nemesis = {
    sequential: true,
    faultLimits: "within",
    episodes: formatDuration(loadMs),
    ...(!shape.application && { gap: "200ms..600ms" }),
    faults: [
      ...openingOf(table, shape),
      ...episodes,
      ...(endsWithCrash ? [crashWithLaggingNode] : table.filter(({ until }) => until === "end")),
    ],
  };
  // With other keys, models or checks, the values may be too large.
  const isUsual = !["keys", "model", "check"].some((key) => key in given);
  const sizes = isUsual && rng.fork("sizes").chance(1, 3) && withLargeValues(shape, base);
  return { value: { ...base, ...sizes, nemesis, ...keys }, episodeCount: plots.length };
}

/** Whether the nodes are plain replicas whose convergence is checked, and which may all crash. */
function mustAgreeAfterCrash(shape: Shape, { check }: Mapping): boolean {
  const { nodes, roles, shards, kubernetes, allowsRestartAll, isPromised } = shape;
  const isPlain = nodes.length > 1 && !roles && !shards && !kubernetes;
  const converges = listIn(check).some((one) => mappingIn(one)["checker"] === "convergence");
  return isPlain && converges && allowsRestartAll && isPromised("kill");
}

/** Large values make batches and snapshots span several messages. Only a stated limit shows that the clients can send them. */
function withLargeValues(
  { valueBytesMax = 0 }: Shape,
  { model, operations, check }: Mapping,
): Mapping {
  const isCompacted = listIn(check).some((one) => mappingIn(one)["compaction"]);
  if (valueBytesMax < largeValueBytes || isCompacted) return {};
  const takesSize = ({ f, shape }: Mapping) =>
    shape !== "read" && sizedOperations[String(model)]?.includes(String(f));
  const own = listIn(operations).map(mappingIn);
  return {
    operations: own.map((one) => (takesSize(one) ? { ...one, size: largeValueBytes } : one)),
  };
}

/** These faults show how long a failover and a restart take, which limits the waits of the episodes. */
function openingOf(table: readonly Entry[], { application }: Shape): Entry[] {
  const stops = table.filter(
    ({ fault, signal, optional }) => fault === "kill" && signal && !optional,
  );
  const first = table.filter(({ optional, until }) => !optional && until !== "end").slice(0, 1);
  return application ? stops : first;
}
