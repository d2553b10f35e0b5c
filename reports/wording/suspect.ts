import type { Attribution, FailedCall, Place } from "../application-result.ts";
import { type FaultBand, formatTimes } from "../nodes/fault-bands.ts";
import { capitalized, firstFew, formatCount, formatMoment, plural, printable } from "./describe.ts";
import { placeName } from "./node-list.ts";

// Words the suspect of an application's failed check: the place whose faults coincide with the failed calls. A place is a
// service, or an edge (the calls from one service to another). The first `together` places are the suspect jointly.

type Tally = Pick<Attribution, "suspect" | "places" | "together">;

/** The edges and services that are the suspect. */
export function suspectedPlaces({ suspect, places, together = 1 }: Tally): Place[] {
  return suspect === null ? [] : [suspect, ...places.slice(1, together).map(({ place }) => place)];
}

/** How many of the affected calls coincide with the suspect's faults. */
export function suspectedCalls({ suspect, places, together = 1 }: Tally): number {
  return suspect === null ? 0 : places.slice(0, together).reduce((sum, one) => sum + one.calls, 0);
}

/** `lose-responses or kill-caller on worker → db`. */
function suspectName(attribution: Attribution, bands: readonly FaultBand[]): string {
  const kinds = attribution.faults
    .flatMap((id) => bands.find((band) => band.id === id) ?? [])
    .map(({ name, kind }) => name ?? kind);
  const where = placesName(attribution);
  return kinds.length === 0 ? where : `${[...new Set(kinds)].join(" or ")} on ${where}`;
}

/** `worker → db`, `api and worker → db`, or `db` if the service's own faults are among them. */
function placesName(attribution: Attribution): string {
  const places = suspectedPlaces(attribution);
  const list = (names: string[]) => [...new Set(names)].sort().join(" and ");
  const callees = list(places.map((one) => ("service" in one ? one.service : one.callee)));
  const callers = places.flatMap((one) => ("service" in one ? [] : one.caller));
  return callers.length < places.length ? callees : `${list(callers)} → ${callees}`;
}

/** Faults are so frequent that a few calls, or a minority, can coincide with those of one place by chance. */
export function suspectKind(attribution: Omit<Attribution, "calls">): "suspect" | "weak suspect" {
  const isFew = suspectedCalls(attribution) < Math.max(3, attribution.failed / 2);
  const { basis } = attribution;
  return basis === "backlog" || (basis === "calls" && isFew) ? "weak suspect" : "suspect";
}

export const causeWords = { suspect: "likely cause", "weak suspect": "possible cause" } as const;

/** The attribution in a few words, for the summary of a run. */
export function suspectClause(
  attribution: Attribution | undefined,
  bands: readonly FaultBand[] = [],
): string {
  if (attribution === undefined || attribution.basis === "none") return "";
  const { suspect, basis } = attribution;
  const cause = suspectKind(attribution) === "suspect" ? "the likely cause" : "a possible cause";
  if (suspect !== null) return `${cause} is ${suspectName(attribution, bands)}`;
  return `no fault was active${basis === "calls" ? " during most of the affected operations" : ""}`;
}

/** An attribution in words, for the terminal, the page and Markdown. */
export type SuspectView = {
  readonly title: string;
  readonly reason: string;
  readonly next?: { readonly title: string; readonly command: string };
  readonly errors: { readonly title: string; readonly lines: readonly string[] };
  readonly calls: readonly { index: number; text: string; fault: string; logs: string[] }[];
};

export function suspectView(attribution: Attribution, bands: readonly FaultBand[]): SuspectView {
  const { suspect, calls, failed, errors = [], explore } = attribution;
  const kind = capitalized(causeWords[suspectKind(attribution)]);
  return {
    title:
      suspect === null
        ? "No likely cause"
        : `${kind}: ${printable(suspectName(attribution, bands))}`,
    reason: printable(reasonOf(attribution, bands.length > 0)),
    ...(explore && {
      next: { title: "To look for the call that causes it", command: printable(explore) },
    }),
    errors: {
      title: `Errors logged during the ${failed > 0 ? "affected operations" : "fault and its recovery"}`,
      lines: errors.map(({ node, at, text, count }) =>
        printable(`${formatMoment(at)} ${node}${count > 1 ? ` (${count} times)` : ""} | ${text}`),
      ),
    },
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

function reasonOf(attribution: Attribution, hasFaults: boolean): string {
  const { suspect, basis, faults, failed, places, together = 1, unrecovered = [] } = attribution;
  if (basis === "none")
    return "The check's output has no `unique` argument, so the affected operations are unknown. If your operations have such arguments, print them. `shrink` finds the faults that the failure needs.";
  const noun = attribution.isSample ? "sampled operation" : "affected operation";
  const of = (count: number) => `${formatCount(count)} of ${plural(failed, noun)}`;
  const quiet = places.reduce((rest, { calls }) => rest - calls, failed);
  const caveat = hasFaults ? " A later fault may still have hit work that waited in a queue." : "";
  if (suspect === null)
    return `No fault was active ${basis === "calls" ? `during ${of(quiet)}.${caveat}` : "at the first failure."}`;
  const ids = faults.length > 4 ? `${faults.length} of its faults` : faults.join(", ");
  const others = places
    .slice(together)
    .map(({ place, calls }) => `${calls} near ${placeName(place)}`);
  if (quiet > 0) others.push(`${quiet} while no fault was active`);
  const rest = others.length === 0 ? "" : ` (others: ${firstFew(others)})`;
  const fact = {
    calls: `${of(suspectedCalls(attribution))} ran, or had background work, during or close to ${ids}${rest}`,
    backlog: `${of(suspectedCalls(attribution))} came before ${ids}, but the logs show that their work lasted until then${rest}`,
    onset: `Operations began to fail around ${ids}, and kept failing`,
    silence: `Some traffic did not resume after ${ids}`,
    event: `The failure happened during ${ids} or the recovery from it`,
  }[basis];
  const lasting =
    unrecovered.length === 0 ? "" : ` The run never saw ${firstFew(unrecovered)} recover.`;
  return `${fact}.${lasting} Timing alone does not prove the cause.`;
}

function logLinesOf({ logs, omittedLines }: FailedCall): string[] {
  const width = Math.max(...logs.map(({ node }) => node.length));
  const lines = logs.map(({ node, text }) => printable(`${node.padEnd(width)} | ${text}`));
  if (lines.length === 0 && omittedLines > 0)
    return [
      "Only log lines from the time of Whitewater's `eventually` requests mention this operation.",
    ];
  return omittedLines === 0 ? lines : [...lines, `${plural(omittedLines, "more line")} in logs/`];
}
