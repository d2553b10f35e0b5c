import { groupBy } from "../group-by.ts";
import { formatCount, plural, printable } from "../wording/describe.ts";
import type { CampaignResult } from "./campaign.ts";
import { cellName } from "./cells.ts";
import type { EventCoverage } from "./event-coverage.ts";

// Shows which protocol events a campaign's simulated runs never reached, at all or during each kind of fault. An event "meets" a
// fault if it happens on an affected node during the fault or close to it. `met` has one digit for each kind in `reached`.

/** What none of the simulated runs of one system reached. */
export type UnreachedEvents = {
  readonly runs: number;
  readonly kinds: { readonly total: number; readonly unreached: readonly string[] };
  /** Pairs of a kind of event that some run reached and a kind of fault that took effect in some run. */
  readonly pairs: {
    readonly total: number;
    readonly reached: number;
    /** The kinds of event that never met each fault. The fault with the longest list is first. */
    readonly unreached: Readonly<Record<string, readonly string[]>>;
  };
};

export type SystemEvents = UnreachedEvents & { readonly subject: string };

export function unreachedEvents(runs: readonly EventCoverage[]): UnreachedEvents {
  const [reached, missed] = [new Set<string>(), new Set<string>()];
  const met = new Map<string, Set<string>>();
  for (const run of runs) {
    for (const kind of run.reached) reached.add(kind);
    for (const kind of run.unreached) missed.add(kind);
    for (const [fault, digits] of Object.entries(run.met)) {
      const kinds = met.get(fault) ?? new Set();
      met.set(fault, kinds);
      for (const [at, kind] of run.reached.entries()) if (digits[at] === "1") kinds.add(kind);
    }
  }
  const lacking = (kinds: Set<string>, known: Set<string>): string[] =>
    [...kinds].filter((kind) => !known.has(kind)).sort();
  const unreached = lacking(missed, reached);
  const gaps = [...met]
    .map(([fault, kinds]) => [fault, lacking(reached, kinds)] as const)
    .filter(([, kinds]) => kinds.length > 0)
    .sort(([a, ofA], [b, ofB]) => ofB.length - ofA.length || (a < b ? -1 : 1));
  return {
    runs: runs.length,
    kinds: { total: reached.size + unreached.length, unreached },
    pairs: {
      total: met.size * reached.size,
      reached: [...met.values()].reduce((sum, kinds) => sum + kinds.size, 0),
      unreached: Object.fromEntries(gaps),
    },
  };
}

/** One entry for each system that the campaign simulated and that has protocol events. */
export function eventsBySystem({ runs }: Pick<CampaignResult, "runs">): SystemEvents[] {
  const simulated = runs.flatMap((run) => {
    const { events } = run.digest ?? {};
    if (events === undefined || events.reached.length + events.unreached.length === 0) return [];
    return { subject: cellName(run).subject, events };
  });
  return groupBy(simulated, ({ subject }) => subject).map((own) => ({
    subject: own[0].subject,
    ...unreachedEvents(own.map(({ events }) => events)),
  }));
}

/** `21 of 22 kinds of event and 80 of 84 pairs of event and fault`. */
export function reachedInWords({ kinds, pairs }: UnreachedEvents): string {
  const share = (count: number, total: number, noun: string): string =>
    `${formatCount(count)} of ${plural(total, noun)} of event`;
  const ofKinds = share(kinds.total - kinds.unreached.length, kinds.total, "kind");
  if (pairs.total === 0) return ofKinds;
  return `${ofKinds} and ${share(pairs.reached, pairs.total, "pair")} and fault`;
}

/** The counts, the kinds that were never reached, and the gaps of up to `faultsMax` faults, one line each. */
export function unreachedInWords(events: UnreachedEvents, faultsMax: number): string[] {
  const { kinds, pairs } = events;
  const faults = Object.entries(pairs.unreached);
  const rest = faultsMax === 0 ? [] : faults.slice(faultsMax).map(([fault]) => fault);
  return [
    `${reachedInWords(events)}.`,
    ...(kinds.unreached.length === 0 ? [] : [`Never reached: ${kinds.unreached.join(", ")}.`]),
    ...faults
      .slice(0, faultsMax)
      .map(([fault, of]) => `Events never seen during ${fault} faults: ${firstFew(of)}.`),
    ...(rest.length === 0 ? [] : [`Other faults with gaps: ${rest.join(", ")}.`]),
  ].map(printable);
}

/** One short paragraph for each simulated system. The campaign's page lists the pairs. */
export function eventsInWords(result: Pick<CampaignResult, "runs">): string[] {
  return eventsBySystem(result).map(
    (system) => `${printable(system.subject)} reached ${unreachedInWords(system, 0).join(" ")}`,
  );
}

export function firstFew(items: readonly (string | number)[], max = 4): string {
  const more = items.length > max ? ` and ${formatCount(items.length - max)} more` : "";
  return items.slice(0, max).join(", ") + more;
}
