import type {
  Anomaly,
  CheckResult,
  IsolationAnomaly,
  NamedTransaction,
  OpenOperation,
  Progress,
} from "porcupine-ts";
import { plural } from "../../../../reports/wording/describe.ts";

/** The lines that `check --explain` prints below the verdict. */
export function explanationOf({ anomalies, progress }: CheckResult): string[] {
  if (progress !== undefined) return progressLines(progress);
  return anomalies.flatMap((anomaly) => anomalyLines(anomaly));
}

/** The lines that `check` prints without `--explain`. */
export function briefly({ isolation, reason, observed }: Anomaly): string[] {
  return isolation === undefined ? [`  ${reason ?? observed}`] : isolationLines(isolation, reason);
}

/** One line per edge of a cycle, with the operations that prove it. */
function isolationLines(
  { name, title, effect, cycle }: IsolationAnomaly,
  reason: string | undefined,
): string[] {
  const why = cycle.length === 0 ? [reason ?? ""] : cycle.map((one) => one.reason);
  return [`  ${name} (${title}): ${effect}`, ...why.map((line) => `    ${line}`)];
}

function transactionLine({ index, process, outcome, operations }: NamedTransaction): string {
  return `    T${index}  process ${process}, ${outcome}  ${JSON.stringify(operations)}`;
}

function anomalyLines(anomaly: Anomaly): string[] {
  const { isolation } = anomaly;
  if (isolation !== undefined) {
    return ["", ...briefly(anomaly), ...isolation.transactions.map(transactionLine)];
  }
  const { reason, core = [], isMinimal, areOthersTimely, expected, observed } = anomaly;
  const why = reason === undefined ? [] : ["", `  ${reason}.`];
  if (core.length === 0) {
    return [...why, ...labelled("expected", expected), ...labelled("observed", observed)];
  }
  const title = isMinimal === true ? "minimal core" : "core, perhaps not minimal";
  const count = plural(core.length, "operation");
  const until = areOthersTimely === true ? "before its return" : "at any time after its call";
  return [
    ...why,
    "",
    `  ${title}: ${count} without an order, even if every other read is left out and every other`,
    `  mutation takes effect ${until}, or never`,
    ...core.flatMap(({ index, call, return: end, observed: seen, expected: due }) => [
      "",
      `  index ${index}, from position ${call} to ${end ?? "the end"}`,
      ...labelled("observed", seen),
      ...labelled("expected", due),
    ]),
  ];
}

function labelled(label: string, text: string | undefined): string[] {
  return text === undefined ? [] : [`    ${label}  ${text}`];
}

function progressLines({ due, open, openCount }: Progress): string[] {
  if (due === null) return [];
  const more = openCount - open.length;
  const tell = ({ index, text }: OpenOperation): string => `op ${index} (${text})`;
  return [
    "",
    `  next by return  ${tell(due)}`,
    ...open.map((operation) => `  open there      ${tell(operation)}`),
    ...(more > 0 ? [`  and ${more} more`] : []),
  ];
}
