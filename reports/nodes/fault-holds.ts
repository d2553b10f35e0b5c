import { firstPlace } from "../first-place.ts";
import { outcomes } from "../operations/operation.ts";
import type { OperationTable } from "../operations/operation-table.ts";
import type { TimeWindow } from "./anomaly-windows.ts";
import type { FaultBand, NodeEffect } from "./fault-bands.ts";
import { traitsOf } from "./fault-traits.ts";
import type { NodeTrace } from "./trace-scan.ts";

// Works out when each fault really affected its nodes. A band is a fault's requested time range, and `touched` has its effect on
// each node. An incarnation, or life, lasts from a node's start to its exit. A `retired` node is meant to stay down for good.

/** From the first to the last line that each incarnation of a node traced, in order, by node. */
export type Lives = Readonly<Record<string, readonly TimeWindow[]>>;

export function livesOf(traces: Readonly<Record<string, Pick<NodeTrace, "lives">>>): Lives {
  return Object.fromEntries(Object.entries(traces).map(([node, { lives }]) => [node, lives]));
}

/** The evidence for when a fault took effect on a node. */
export type Signs = {
  readonly table: OperationTable;
  /** Has no entry for a node without a trace. */
  readonly lives: Lives;
  readonly endNs: number;
};

/** A running node traces its status more often than this. */
const silentNs = 2e9;
/** The longest time that Docker takes to pause or kill a container. */
export const holdsWithinNs = 0.5e9;

/**
 * Adjusts faults to what their nodes experienced. A node was down from the last line of one incarnation to the first line of
 * the next, whatever was requested: a crash point is armed before it is hit, and a full disk has no effect until the next
 * write, if ever. A pause leaves no trace line, but the node responds until it takes effect. Without evidence, a fault lasts
 * from its request to its end. Pure.
 */
export function asFelt(bands: readonly FaultBand[], signs: Signs): FaultBand[] {
  let answers: Answers | null = null;
  const felt = (effect: NodeEffect, band: FaultBand): readonly NodeEffect[] => {
    const { state, node } = effect;
    const lives = signs.lives[node] ?? [];
    if (state === "retired") return isBack(lives, band) ? [] : [effect];
    if (state === "down" && lives.length > 0) {
      return timesDown(effect, band, silencesOf(lives, signs.endNs));
    }
    // Without a trace, the effect of a disk fault on a node is unknown.
    if (state === "down" && traitsOf(band.kind).breaksDisk) return [];
    if (state !== "down" && state !== "paused") return [effect];
    answers ??= answersOf(signs.table);
    const code = signs.table.codeOf(node);
    const from = lastAnswer((code < 0 ? undefined : answers.get(code)) ?? none, band);
    return [from === null ? effect : { from, ...effect }];
  };
  return bands.map((band) => ({
    ...band,
    touched: band.touched.flatMap((effect) => felt(effect, band)),
  }));
}

/** The gaps between a node's incarnations, and after the last incarnation if it ended before the run did. */
function silencesOf(lives: readonly TimeWindow[], endNs: number): readonly TimeWindow[] {
  return lives.flatMap(({ to: from }, place) => {
    const to = lives[place + 1]?.from ?? Number.POSITIVE_INFINITY;
    return to === Number.POSITIVE_INFINITY && from + silentNs >= endNs ? [] : [{ from, to }];
  });
}

/** Whether a node that was expected to stay down kept running, because its disk had lost nothing. */
function isBack(lives: readonly TimeWindow[], { to }: FaultBand): boolean {
  return (lives.at(-1)?.to ?? 0) > to + holdsWithinNs;
}

/** Each period in which a node was down during a fault. */
function timesDown(
  effect: NodeEffect,
  band: FaultBand,
  silences: readonly TimeWindow[],
): readonly NodeEffect[] {
  const met = silences.filter(({ from, to }) => from < band.to && to > band.from);
  // A kill shortly before the end of the run leaves no visible gap.
  if (met.length === 0)
    return band.effective === true && !traitsOf(band.kind).breaksDisk ? [effect] : [];
  const isRetired = band.touched.some(
    ({ node, state }) => node === effect.node && state === "retired",
  );
  return met
    .filter(({ to }) => to < Number.POSITIVE_INFINITY || !isRetired)
    .map(({ from, to }) => ({
      ...effect,
      from: Math.max(from, band.from),
      // A restarted node that never wrote a line failed by itself, which is not attributed to the fault.
      to: to === Number.POSITIVE_INFINITY ? band.to : to,
    }));
}

/** The times of each node's responses, by the node's code, in ascending nanoseconds. */
type Answers = ReadonlyMap<number, Float64Array>;

const none = new Float64Array(0);

/** Takes one pass over the rows, regardless of the number of faults. */
function answersOf(table: OperationTable): Answers {
  const { node, outcome, size } = table;
  const info = outcomes.indexOf("info");
  const ends = new Map<number, number[]>();
  for (let row = 0; row < size; row++) {
    if (outcome[row] === info) continue;
    const code = node[row] as number;
    if (!ends.has(code)) ends.set(code, []);
    ends.get(code)?.push(table.endOf(row));
  }
  return new Map(Array.from(ends, ([code, times]) => [code, new Float64Array(times).sort()]));
}

/**
 * The time of the response that precedes a node's longest silence during the fault. Null if that silence began with the fault,
 * or if the node was hardly silent.
 */
function lastAnswer(answers: Float64Array, { from, to }: FaultBand): number | null {
  let [silentFrom, silentFor, previous] = [from, 0, from];
  for (
    let place = firstPlace(answers.length, (at) => (answers[at] as number) > from);
    previous < to;
    place++
  ) {
    const at = Math.min(answers[place] ?? to, to);
    if (at - previous > silentFor) [silentFrom, silentFor] = [previous, at - previous];
    previous = at;
  }
  const isLate = silentFrom > from && silentFrom - from <= holdsWithinNs;
  return isLate && silentFor * 2 >= to - from ? silentFrom : null;
}
