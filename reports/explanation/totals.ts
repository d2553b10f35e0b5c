import type { Totals } from "porcupine-ts";
import type { CheckerResult } from "../result.ts";
import { plural } from "../wording/describe.ts";

type Counted = Pick<CheckerResult, "verdict" | "stats">;

/** The largest loss that a check proved. */
export function lostWritesIn(checks: readonly Counted[]): Totals["lostWrites"] {
  return largest(checks, "lostWrites");
}

/** `271 acknowledged writes lost on 8 keys`; empty if no check proved a loss. */
export function lostWritesClause(checks: readonly Counted[]): string {
  const lost = lostWritesIn(checks);
  if (lost === undefined) return "";
  const keys = lost.count === 1 ? "" : ` on ${plural(lost.keys, "key")}`;
  return `${lost.isExact ? "" : "at least "}${plural(lost.count, "acknowledged write")} lost${keys}`;
}

/** `anomalies were found on 5 keys`; empty unless they affect more keys than the example or the lost writes do. */
export function keysClause(checks: readonly Counted[]): string {
  const keys = largest(checks, "keys");
  if (keys === undefined || keys.count <= (lostWritesIn(checks)?.keys ?? 1)) return "";
  return `anomalies were found on ${keys.isExact ? "" : "at least "}${plural(keys.count, "key")}`;
}

/** The keys that the checks found anomalies on, in natural order. Results of earlier releases only count them. */
export function affectedKeys(checks: readonly Counted[]): string[] {
  const names = checks.flatMap((check) => largest([check], "keys")?.names ?? []);
  return [...new Set(names)].sort(naturally);
}

const naturally = new Intl.Collator("en", { numeric: true }).compare;

/** Several checks may count the same writes or keys, so their totals cannot be added. */
function largest<Name extends keyof Totals>(
  checks: readonly Counted[],
  name: Name,
): Totals[Name] | undefined {
  return checks
    .flatMap(({ verdict, stats }) => {
      // Results of earlier versions have no totals.
      const total = (stats?.["totals"] as Partial<Totals> | undefined)?.[name];
      return verdict === "invalid" && typeof total?.count === "number" ? [total] : [];
    })
    .sort((a, b) => b.count - a.count)[0];
}

/** Follows a headline. The totals are those of the run, even if the headline names a shard. */
export function totalsAside(totals: string, shards: readonly string[] = []): string {
  return totals === "" ? "" : ` (${shards.length > 0 ? "whole run: " : ""}${totals})`;
}
