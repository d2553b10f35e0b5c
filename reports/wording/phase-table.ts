import type { Phase } from "../operations/load-structure.ts";
import { formatCount, formatMoment, formatTook } from "./describe.ts";

export const phaseColumns = ["Phase", "From", "Duration", "Operations", "Errors", "p99"] as const;

/** One cell for each of `phaseColumns`. */
export function phaseCells({ name, from, to, operations, errors, p99Ms }: Phase): string[] {
  return [
    name,
    formatMoment(from),
    formatMoment(to - from),
    formatCount(operations),
    operations === 0 ? "–" : `${((100 * errors) / operations).toFixed(errors === 0 ? 0 : 2)}%`,
    p99Ms === null ? "–" : formatTook(p99Ms * 1e6),
  ];
}
