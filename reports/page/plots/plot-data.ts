import type { NodeLane } from "../../nodes/node-lanes.ts";
import type { Inside } from "../../nodes/recordings.ts";
import { valueAt } from "../../nodes/recordings.ts";
import type { OperationTable } from "../../operations/operation-table.ts";

/** Plot data: a column of seconds, then one column per line. Null means that a line has no value. */
export type PlotColumns = readonly (readonly (number | null)[])[];

/** A sample of operations, as ascending row numbers. */
export type Sample = { readonly rows: Int32Array; readonly answered: number };

const bins = 400;
/** Decades of latency, from a nanosecond. */
const decades = 14;

/** Samples up to about `max` completed operations. Up to a quarter are the slowest, and the rest are evenly spaced. */
export function sampleLatency(table: OperationTable, max: number): Sample {
  const counts = new Int32Array(bins);
  let answered = 0;
  for (let row = 0; row < table.size; row++) {
    const took = table.took[row] as number;
    if (took < 0) continue;
    answered += 1;
    counts[binOf(took)] = (counts[binOf(took)] as number) + 1;
  }
  const slowBin = answered <= max ? 0 : binAbove(counts, max / 4);
  const every = Math.max(1, Math.ceil(answered / (0.75 * max)));
  const rows: number[] = [];
  let seen = 0;
  for (let row = 0; row < table.size; row++) {
    const took = table.took[row] as number;
    if (took < 0) continue;
    if (answered <= max || seen % every === 0 || binOf(took) >= slowBin) rows.push(row);
    seen += 1;
  }
  return { rows: Int32Array.from(rows), answered };
}

function binOf(took: number): number {
  const share = Math.log10(Math.max(1, took)) / decades;
  return Math.min(bins - 1, Math.floor(share * bins));
}

/** The lowest bin such that at most `most` operations are in it or above. */
function binAbove(counts: Int32Array, most: number): number {
  let slower = 0;
  for (let bin = bins - 1; bin >= 0; bin--) {
    slower += counts[bin] as number;
    if (slower > most) return bin + 1;
  }
  return 0;
}

/** Latency in milliseconds by call time, with one line per outcome (ok, fail, info). */
export function scatterColumns(table: OperationTable, { rows }: Sample): PlotColumns {
  const at: number[] = [];
  const lines: (number | null)[][] = [[], [], []];
  for (const row of rows) {
    at.push((table.call[row] as number) / 1e9);
    const ms = Math.max(0.001, (table.took[row] as number) / 1e6);
    for (const [outcome, line] of lines.entries()) {
      line.push(table.outcome[row] === outcome ? ms : null);
    }
  }
  return [at, ...lines];
}

/** The number of times at which nodes are compared, which matches the pixels of a wide screen. */
const moments = 600;

function momentsOf(endNs: number): number[] {
  return Array.from({ length: moments + 1 }, (_, at) => (at * endNs) / moments);
}

/** Each node's clock offset in milliseconds, one line per node. Uses every sample and does not interpolate. */
export function clockColumns({ nodes }: Inside): PlotColumns {
  const at = [...new Set(nodes.flatMap(({ clockOffset }) => clockOffset.at))].sort((a, b) => a - b);
  const lines = nodes.map(({ clockOffset }) => {
    const samples = new Map(clockOffset.at.map((ns, place) => [ns, clockOffset.value[place]]));
    return at.map((ns) => samples.get(ns) ?? null);
  });
  return [at.map((ns) => ns / 1e9), ...lines];
}

/**
 * How many entries each node's log lags behind the leader's, one line per node. Null for the leader itself, for a node that is
 * down, and while there is no leader.
 */
export function lagColumns(
  { nodes }: Inside,
  lanes: readonly NodeLane[],
  endNs: number,
): PlotColumns {
  const at = momentsOf(endNs);
  const leaders = at.map((ns) => leaderAt(lanes, ns));
  const lines = nodes.map(({ node, lastLogIndex }) => {
    const lane = lanes.find((one) => one.node === node);
    return at.map((ns, place) => {
      const leader = nodes.find((one) => one.node === leaders[place]);
      if (leader === undefined || leader.node === node || isDown(lane, ns)) return null;
      const [ahead, own] = [valueAt(leader.lastLogIndex, ns), valueAt(lastLogIndex, ns)];
      return ahead === null || own === null ? null : Math.max(0, ahead - own);
    });
  });
  return [at.map((ns) => ns / 1e9), ...lines];
}

/** If several nodes claim to lead, returns the node with the highest term. */
function leaderAt(lanes: readonly NodeLane[], ns: number): string | null {
  let leader: string | null = null;
  let highest = -1;
  for (const { node, roles } of lanes) {
    const span = roles.findLast(({ from }) => from <= ns);
    if (span?.role !== "leader" || span.to < ns || (span.term ?? 0) <= highest) continue;
    [leader, highest] = [node, span.term ?? 0];
  }
  return leader;
}

function isDown(lane: NodeLane | undefined, ns: number): boolean {
  const states = lane?.states ?? [];
  return states.some(({ state, from, to }) => state === "down" && from <= ns && ns <= to);
}
