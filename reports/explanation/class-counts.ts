import { type Anomaly, worstFirst } from "porcupine-ts";
import { severities, severityOf } from "porcupine-ts/internal";
import type { CheckerResult } from "../result.ts";
import { formatCount } from "../wording/describe.ts";
import { classNamed } from "./anomaly-classes.ts";
import { classByChecker, isDescribedByChecker } from "./by-checker/explain-by-checker.ts";
import { worstAnomaly } from "./ranking.ts";
import { lostWritesClause } from "./totals.ts";

type Counted = Pick<CheckerResult, "verdict" | "stats" | "anomalies" | "class">;

/**
 * How much a check found. `extent` belongs in the headline: the lost writes of all `checks`, or else `72 cases` of the check's
 * worst class. `others` has the remaining classes of all checks: `also found: half-done call (1)`. Either may be empty.
 */
export function describeCounts(
  check: Counted | undefined,
  checks: readonly Counted[],
): { readonly extent: string; readonly others: string } {
  const lost = lostWritesClause(checks);
  const shown = check && worstAnomaly(check);
  const counted = worstFirst(check?.anomalies ?? []).filter(({ count }) => count !== undefined);
  // A suspect may have moved another example of the worst class to the front.
  const worst = counted.find((one) => shown && nameOf(one) === nameOf(shown));
  const others = counted
    .filter((one) => (lost === "" ? one !== worst : severityOf(one) !== severities.lost))
    .map((one) => `${nameOf(one)} (${formatCount(one.count ?? 1)})`);
  const named = (check?.anomalies ?? []).map(nameOf);
  if (check) named.push(titleOf(check.class), ...(lost === "" ? [] : [titleOf("lost-write")]));
  // The example's own sentence describes the violation behind it.
  if (shown?.operation !== undefined && !isDescribedByChecker(shown))
    named.push(titleOf("broken-invariant"));
  others.push(...ofOtherChecks(check, checks).filter((name) => !named.includes(name)));
  return {
    extent: lost || (check && worst ? casesOf(worst, check) : ""),
    others: others.length === 0 ? "" : `also found: ${others.join(", ")}`,
  };
}

/** The classes that the other checks found. They may be examples, so they have no count. Crashes have their own clause. */
function ofOtherChecks(leading: Counted | undefined, checks: readonly Counted[]): string[] {
  const names = checks
    .filter((check) => check !== leading && check.verdict === "invalid")
    .flatMap(({ anomalies, class: first }) =>
      anomalies.flatMap((one) => {
        if (one.kind === "gave-up" || one.kind === "too-little") return [];
        const isLikeFirst = first !== undefined && nameOf(one) === nameOf(anomalies[0] ?? one);
        return isLikeFirst && one.isolation === undefined ? titleOf(first) : nameOf(one);
      }),
    );
  return [...new Set(names)];
}

function titleOf(name = ""): string {
  return classNamed(name).title.toLowerCase();
}

/** A report may find that its example of a stale read is a lost write, but the other stale reads need not be. */
function casesOf(anomaly: Anomaly, { anomalies: [first], class: shownAs }: Counted): string {
  const { count = 1 } = anomaly;
  const own = classByChecker(anomaly);
  const isRenamed =
    first !== undefined && classByChecker(first) === own && (shownAs ?? own) !== own;
  return count > 1 ? `${formatCount(count)} cases${isRenamed ? ` of ${nameOf(anomaly)}` : ""}` : "";
}

function nameOf(anomaly: Anomaly): string {
  return anomaly.isolation?.name ?? titleOf(classByChecker(anomaly));
}
