import { faultBands, nodesHit } from "../nodes/fault-bands.ts";
import type { FaultResult } from "../result.ts";
import { fieldsOf, isRecord, isText } from "../schema/shapes.ts";

/**
 * An event meets a fault if it happens on an affected node while the fault is active, or at most this long before or after.
 * A stopped node does nothing, so only the margin shows what a kill or a pause interrupted. It also makes every pair possible.
 */
export const marginMs = 50;

/** A series of events of one kind on one node, without a gap longer than `marginMs`. Times are in nanoseconds. */
export type Burst = {
  readonly node: string;
  readonly kind: string;
  readonly from: number;
  to: number;
};

/** The protocol events of one simulated run. A campaign stores this for every run, so it is compact. */
export type EventCoverage = {
  readonly reached: readonly string[];
  readonly unreached: readonly string[];
  /** For each kind of fault that took effect, one digit for each kind in `reached`: 1 if they met, and otherwise 0. */
  readonly met: Readonly<Record<string, string>>;
};

/** `kinds` lists the events that the system can produce. */
export function eventCoverageOf(
  kinds: readonly string[],
  bursts: readonly Burst[],
  faults: readonly FaultResult[],
): EventCoverage {
  const seen = Map.groupBy(bursts, ({ kind }) => kind);
  const reached = kinds.filter((kind) => seen.has(kind));
  const met = new Map<string, Set<string>>();
  for (const band of faultBands(faults, Number.POSITIVE_INFINITY)) {
    if (band.effective !== true) continue;
    // Admin commands and lost client messages concern the whole cluster.
    const nodes = band.touched.length === 0 ? null : nodesHit(band);
    const [start, end] = [band.from - marginMs * 1e6, band.to + marginMs * 1e6];
    const ofFault = met.get(band.kind) ?? new Set();
    met.set(band.kind, ofFault);
    const meets = ({ node, from, to }: Burst): boolean =>
      from <= end && to >= start && (nodes?.includes(node) ?? true);
    for (const [kind, ofKind] of seen) {
      if (!ofFault.has(kind) && ofKind.some(meets)) ofFault.add(kind);
    }
  }
  const digits = (of: Set<string>): string => reached.map((kind) => Number(of.has(kind))).join("");
  return {
    reached,
    unreached: kinds.filter((kind) => !seen.has(kind)),
    met: Object.fromEntries([...met].map(([fault, of]) => [fault, digits(of)])),
  };
}

export function isEventCoverage(value: unknown): value is EventCoverage {
  const { reached, unreached, met } = fieldsOf(value);
  const lists = [reached, unreached, isRecord(met) && Object.values(met)];
  return lists.every((list) => Array.isArray(list) && list.every(isText));
}
