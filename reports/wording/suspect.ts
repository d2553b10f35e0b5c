import type { Attribution, FailedCall } from "../application-result.ts";
import { type FaultBand, formatTimes } from "../nodes/fault-bands.ts";
import { formatCount, formatMoment, plural, printable } from "./describe.ts";
import { firstFew } from "./exercised.ts";
import { placeName } from "./node-list.ts";

/** The attribution in a few words, for the summary of a run. */
export function suspectClause(attribution: Attribution | undefined): string {
  if (attribution === undefined || attribution.basis === "none") return "";
  const { suspect, places } = attribution;
  if (suspect !== null) return `the suspect is ${placeName(suspect)}`;
  return `no fault was active${places.length > 0 ? " during most of the failed calls" : ""}`;
}

/** An attribution in words, for the terminal, the page and Markdown. */
export type SuspectView = {
  readonly title: string;
  readonly reason: string;
  readonly calls: readonly { index: number; text: string; fault: string; logs: string[] }[];
};

export function suspectView(attribution: Attribution, bands: readonly FaultBand[]): SuspectView {
  const { suspect, calls } = attribution;
  return {
    title: suspect === null ? "No suspect" : `Suspect: ${printable(placeName(suspect))}`,
    reason: printable(reasonOf(attribution)),
    calls: calls.map((call) => {
      const band = bands.find(({ id }) => id === call.fault);
      return {
        index: call.index,
        text: printable(`${formatMoment(call.at)}: ${call.text}`),
        fault: band ? `Fault: ${band.label}, ${formatTimes(band)}` : "No fault was active",
        logs: logLinesOf(call),
      };
    }),
  };
}

function reasonOf({ suspect, basis, faults, failed, places }: Attribution): string {
  if (basis === "none")
    return "It is unknown which calls failed, because the check's output has none of their `unique` arguments.";
  const of = (count: number) => `${formatCount(count)} of ${plural(failed, "failed call")}`;
  const quiet = places.reduce((rest, { calls }) => rest - calls, failed);
  if (suspect === null)
    return `No fault was active ${basis === "calls" ? `during ${of(quiet)}` : "at the first failure"}.`;
  const ids = faults.length > 4 ? `${faults.length} of its faults` : faults.join(", ");
  const others = places.slice(1).map(({ place, calls }) => `${calls} near ${placeName(place)}`);
  if (quiet > 0) others.push(`${quiet} while no fault was active`);
  const rest = others.length === 0 ? "" : ` (others: ${firstFew(others)})`;
  const fact = {
    calls: `${of(places[0]?.calls ?? 0)} ran during or close to ${ids}${rest}`,
    onset: `Calls began to fail around ${ids}, and kept failing`,
    silence: `Some traffic did not resume after ${ids}`,
    event: `The failure happened during or shortly after ${ids}`,
  }[basis];
  return `${fact}. This is a coincidence in time, not proof of the cause.`;
}

function logLinesOf({ logs, omittedLines }: FailedCall): string[] {
  const width = Math.max(...logs.map(({ node }) => node.length));
  const lines = logs.map(({ node, text }) => printable(`${node.padEnd(width)} | ${text}`));
  return omittedLines === 0 ? lines : [...lines, `${plural(omittedLines, "more line")} in logs/`];
}
