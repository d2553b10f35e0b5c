import type { Anomaly } from "./anomaly.ts";

/** The name under which a check counts an anomaly and limits its examples. */
export function countedAs(anomaly: Pick<Anomaly, "kind" | "class" | "isolation">): string {
  return anomaly.class ?? anomaly.isolation?.name ?? anomaly.kind;
}

/** Lower is worse. */
export const severities = { lost: 0, damaged: 1, other: 2 } as const;

/** These prove that an acknowledged or rejected call ended wrongly, but not that its data is gone. */
const damage: ReadonlySet<string> = new Set([
  "wrong-final-state",
  "rejected-call-applied",
  "duplicate-call",
  "wrong-count",
]);

export function severityOf(anomaly: Anomaly): number {
  if (anomaly.kind === "lost-write") return severities.lost;
  return damage.has(countedAs(anomaly)) ? severities.damaged : severities.other;
}

/**
 * The order in which to show a check's anomalies: one of each class, then the rest. Lost data comes first, and ties keep the
 * checker's order. A result keeps that order too, because its first anomaly names the finding in baselines.
 */
export function worstFirst(anomalies: readonly Anomaly[]): Anomaly[] {
  const ranked = anomalies.toSorted((a, b) => severityOf(a) - severityOf(b));
  const firsts = [...Map.groupBy(ranked, countedAs).values()].flatMap((all) => all.slice(0, 1));
  return [...new Set([...firsts, ...ranked])];
}
