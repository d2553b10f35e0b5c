import {
  type Anomaly,
  type CheckResult,
  type OpenOperation,
  type Progress,
  worstFirst,
} from "porcupine-ts";
import { headlineOf } from "../../../../reports/explanation/anomaly-classes.ts";
import {
  classByChecker,
  headOf,
} from "../../../../reports/explanation/by-checker/explain-by-checker.ts";
import {
  aboutLoggedError,
  loggedErrorOf,
} from "../../../../reports/explanation/nodes/logged-error.ts";
import {
  anomalyHeading,
  loggedLines,
  operationsShownMax,
} from "../../../../reports/summary/anomaly-summary.ts";
import { plural } from "../../../../reports/wording/describe.ts";
import { caveatOf } from "../../../../reports/wording/model-caveat.ts";
import { isolationLines, type PlaceOf } from "./isolation-lines.ts";
import { witnessLines } from "./witness-lines.ts";

/** The lines that `check` prints below the checker's result. Without `--explain`, only the first anomaly of each name. */
export function explanationOf(
  result: CheckResult,
  isExplained: boolean,
  sourceLines?: readonly number[],
): string[] {
  const { progress } = result;
  const anomalies = worstFirst(result.anomalies);
  const placeOf: PlaceOf = (index) => (sourceLines ? ` (line ${sourceLines[index]})` : "");
  if (result.verdict === "valid" && anomalies.length === 0) {
    return isExplained ? witnessLines(result, placeOf) : [];
  }
  if (progress !== undefined) return isExplained ? progressLines(progress) : [];
  const titles = anomalies.map(titleOf);
  const shown = anomalies.filter((one, at) => isExplained || titles.indexOf(titleOf(one)) === at);
  const hidden = anomalies.length - shown.length;
  const caveat = caveatOf(result);
  return [
    ...shown.flatMap((anomaly, at) => [
      "",
      `  ${anomalyHeading(headlineOf(titleOf(anomaly), anomaly.key ?? null), at === 0 ? [result, [result]] : [undefined, []])}`,
      ...anomalyLines(anomaly, isExplained, placeOf).map((line) => `    ${line}`),
    ]),
    ...(caveat ? [`    ${caveat}`] : []),
    ...(hidden > 0
      ? ["", `  Pass --explain to see ${plural(hidden, "more anomaly", "more anomalies")}.`]
      : []),
  ];
}

function titleOf(anomaly: Anomaly): string {
  return headOf(classByChecker(anomaly), anomaly.isolation, anomaly.nodes).title;
}

function anomalyLines(anomaly: Anomaly, isExplained: boolean, placeOf: PlaceOf): string[] {
  const { isolation, reason, core = [], isMinimal, areOthersTimely, expected, observed } = anomaly;
  const why = reason === undefined ? [] : [`${reason}.`];
  if (isolation !== undefined) return isolationLines(isolation, { why, isExplained, placeOf });
  const logged = loggedErrorOf(anomaly);
  if (logged !== null)
    return [aboutLoggedError(logged), ...loggedLines(logged, true).map((line) => `  ${line}`)];
  if (core.length === 0 && anomaly.kind === "custom" && anomaly.operation !== undefined) {
    const named = [anomaly.operation, ...anomaly.related].map((at) => `op ${at}${placeOf(at)}`);
    return [...why, ...labelled("involved", named.join(", "))];
  }
  if (core.length === 0)
    return [...why, ...labelled("expected", expected), ...labelled("observed", observed)];
  if (!isExplained) {
    const listed =
      core.length <= operationsShownMax
        ? core
        : core.filter(({ index }) => index === anomaly.operation);
    return [
      ...listed.map((one) => `op ${one.index}${placeOf(one.index)}  ${one.observed}`),
      ...why,
    ];
  }
  const title = `Operations that show the anomaly (${isMinimal === true ? "a minimal set" : "possibly not minimal"})`;
  const until = areOthersTimely === true ? "before it returns" : "at any time after it is invoked";
  return [
    ...why,
    `${title}: ${plural(core.length, "operation")} with no valid order. This holds even if all other reads are ignored, and each other write takes effect ${until}, or never.`,
    ...core.flatMap(({ index, call, return: end, observed: seen, expected: due }) => [
      `op ${index}${placeOf(index)}, from position ${call} to ${end ?? "the end"}`,
      ...labelled("  observed", seen),
      ...labelled("  expected", due),
    ]),
  ];
}

function labelled(label: string, text: string | undefined): string[] {
  return text === undefined ? [] : [`${label}  ${text}`];
}

function progressLines({ due, open, openCount }: Progress): string[] {
  if (due === null) return [];
  const more = openCount - open.length;
  const describe = ({ index, text }: OpenOperation): string => `op ${index} (${text})`;
  return [
    "",
    `  The search stopped at ${describe(due)}`,
    ...open.map((operation) => `    in flight: ${describe(operation)}`),
    ...(more > 0 ? [`    and ${more} more`] : []),
  ];
}
