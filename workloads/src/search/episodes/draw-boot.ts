// Chooses the faults of one boot of a search: one start of a real cluster with fresh data.
// The schedule lists episodes, which are short sequences of faults with a full recovery after each.
// In a dense boot, single faults overlap instead. A boot that `damages` flips a bit in a follower's files.
import type { Shape } from "../../../../cluster/interfaces/shape.ts";
import { createRng } from "../../../../cluster/interfaces/utilities/rng.ts";
import { traitsOf } from "../../../../nemesis/known-faults.ts";
import { withinNeeds } from "../../situations/situation.ts";
import { type Entry, inject } from "../../situations/step.ts";
import { sizedOperations } from "../../value-size.ts";
import { durationIn, formatDuration } from "../../yaml/units.ts";
import { listIn, type Mapping, mappingIn } from "../../yaml/yaml-source.ts";
import { crashWithLaggingNode } from "./attacks.ts";
import { aroundDamage, damagedValueBytes, damagePlot, whyNoDamage, writtenOnce } from "./damage.ts";
import { denseLoadMs, drawDense, mayBeDense } from "./draw-dense.ts";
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
  const mayDamage = shape.isPromised("corruption") && whyNoDamage(shape) === null;
  const damages = mayDamage && rng.fork("damage").chance(1, 2);
  const isLarge = isUsual(given) && rng.fork("sizes").chance(1, 3);
  const load = damages
    ? loadForDamage(shape, base, given)
    : { ...base, ...(isLarge && withLargeValues(shape, base, largeValueBytes)) };
  // Episodes take twice as long, so they still get a third of the time.
  const isDense = !damages && mayBeDense(shape) && rng.fork("density").chance(4, 5);
  const denseMs = duration === undefined ? denseLoadOf(loadMs) : loadMs;
  const dense = isDense ? drawDense(shape, denseMs, rng.fork("dense")) : undefined;
  if (dense !== undefined)
    return {
      value: { ...load, nemesis: dense, ...keys },
      episodeCount: listIn(dense["faults"]).length,
    };
  const plots = [
    ...(damages ? [damagePlot(shape, { ...load, ...keys })] : []),
    ...draw(shape, loadMs, rng.fork("episodes")),
  ];
  const episodes = plots.map((plot, at) =>
    inject(entryOf(plot, at + 1), !shape.application && withinNeeds(shape)),
  );
  const endsWithCrash = mustAgreeAfterCrash(shape, base) && rng.fork("ending").chance(1, 2);
  const ending = endsWithCrash
    ? [crashWithLaggingNode]
    : table.filter(({ until }) => until === "end");
  const nemesis = {
    sequential: true,
    faultLimits: "within",
    episodes: formatDuration(loadMs),
    ...(!shape.application && { gap: "200ms..600ms" }),
    ...(damages && aroundDamage({ ...load, ...keys })),
    // A last fault could depose the damaged node before the final reads.
    faults: [...openingOf(table, shape), ...episodes, ...(damages ? [] : ending)],
  };
  return { value: { ...load, nemesis, ...keys }, episodeCount: plots.length };
}

/** Slow starts make the boots longer. If the dense ones stayed short, episodes would take most of the time. */
function denseLoadOf(loadMs: number): number {
  return Math.max(Math.min(loadMs, denseLoadMs), (loadMs * denseLoadMs) / bootLoadMsMin);
}

/** `base` with the keys and values of a boot that damages a file. */
export function loadForDamage(shape: Shape, base: Mapping, given: Mapping): Mapping {
  if (!isUsual(given) || "operations" in given) return base;
  const once = { ...base, ...writtenOnce(base) };
  // A value that grows must stay within the limit too.
  const grows = mappingIn(once["keys"])["rotateAfterOps"] !== 1;
  return { ...once, ...withLargeValues(shape, once, grows ? largeValueBytes : damagedValueBytes) };
}

/** With other keys, models or checks, the values may be too large. */
function isUsual(given: Mapping): boolean {
  return !["keys", "model", "check"].some((key) => key in given);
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
  bytes: number,
): Mapping {
  const isCompacted = listIn(check).some((one) => mappingIn(one)["compaction"]);
  if (valueBytesMax < largeValueBytes || isCompacted) return {};
  const takesSize = ({ f, shape }: Mapping) =>
    shape !== "read" && sizedOperations[String(model)]?.includes(String(f));
  const own = listIn(operations).map(mappingIn);
  const size = Math.min(bytes, valueBytesMax);
  return { operations: own.map((one) => (takesSize(one) ? { ...one, size } : one)) };
}

/** These faults show how long a failover and a restart take, which limits the waits of the episodes. */
function openingOf(table: readonly Entry[], { application }: Shape): Entry[] {
  const stops = table.filter(
    ({ fault, signal, optional }) => traitsOf(fault).onlyRestarts && signal && !optional,
  );
  const first = table.filter(({ optional, until }) => !optional && until !== "end").slice(0, 1);
  return application ? stops : first;
}
