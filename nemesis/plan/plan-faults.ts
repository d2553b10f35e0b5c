import type { Rng } from "../../cluster/interfaces/utilities/rng.ts";
import { namesRole } from "../targets/roles.ts";
import type { FaultIds } from "./fault-ids.ts";
import type { FaultCall, FaultSpec, NemesisSpec, Range } from "./nemesis-spec.ts";

/** The times of an injection and its heal, in milliseconds since the schedule started. */
export type Window = { readonly fromMs: number; readonly untilMs: number };

/** An instance whose targets `rng` chooses when it is due. */
export type PlannedFault = Window & FaultCall & { readonly id: string; readonly rng: Rng };

type Draft = Window & { readonly entry: FaultSpec };

/** Plans the timed entries, sorted by `fromMs`. The plan is a pure function of the schedule, the run's length and a seed. */
export function planFaults(
  spec: NemesisSpec,
  durationMs: number,
  rng: Rng,
  ids: FaultIds,
): PlannedFault[] {
  const endMs = durationMs - spec.quiet.lastMs;
  const drafts = spec.faults
    .flatMap((entry, at) => {
      if (!isPlanned(entry)) return [];
      const own = rng.fork(`entry-${at}`);
      if (spec.gapMs && !entry.everyMs) return alternate(entry, spec, endMs, own);
      // An instance longer than the run lasts from one quiet period to the other.
      const lengthMaxMs = Math.max(0, endMs - spec.quiet.firstMs);
      const { from, to } = entry.forMs;
      const forMs = { from: Math.min(from, lengthMaxMs), to: Math.min(to, lengthMaxMs) };
      return draftEntry({ ...entry, forMs }, spec.quiet.firstMs, endMs, own);
    })
    .sort((one, other) => one.fromMs - other.fromMs);
  const kept = spec.overlap ? drafts : oneAtATime(drafts, endMs);
  return kept.map(({ entry, ...window }) => {
    const { fault, parameters, outage } = entry;
    const id = ids.next(fault, entry);
    return { id, fault, parameters, ...(outage && { outage }), ...window, rng: rng.fork(id) };
  });
}

/** Whether the planner chooses the times of an entry. Other entries wait for `at`, for events, or for a node to recover. */
export function isPlanned({ atMs, when, parameters }: FaultSpec): boolean {
  return (atMs ?? when) === undefined && !namesRole(parameters, "each");
}

/**
 * Plans the instances of one entry, in sequence. The first starts at a random time in the first period, so that entries do not
 * run in lockstep, but early enough to fit. The last is cut short at the final quiet period, or dropped if less than its
 * minimum length would remain.
 */
function draftEntry(entry: FaultSpec, firstMs: number, endMs: number, rng: Rng): Draft[] {
  const spareMs = Math.max(0, endMs - firstMs - entry.forMs.to);
  const periodMs = entry.everyMs === undefined ? spareMs : drawMs(entry.everyMs, rng);
  const drafts: Draft[] = [];
  let fromMs = firstMs + rng.int(0, Math.round(Math.min(periodMs, spareMs)));
  while (fromMs < endMs) {
    const untilMs = fromMs + drawMs(entry.forMs, rng);
    drafts.push(...fitted({ entry, fromMs, untilMs }, endMs));
    if (entry.everyMs === undefined) break;
    fromMs = Math.max(fromMs + Math.max(1, drawMs(entry.everyMs, rng)), untilMs);
  }
  return drafts;
}

/** Turns a fault on at once, and then off and on, as Jepsen does. The times ignore the end, so it may come during a fault. */
function alternate(entry: FaultSpec, spec: NemesisSpec, endMs: number, rng: Rng): Draft[] {
  const drafts: Draft[] = [];
  const ofAnyLength = { ...entry, forMs: { ...entry.forMs, from: 0 } };
  for (let fromMs = spec.quiet.firstMs; fromMs < endMs;) {
    const untilMs = fromMs + Math.max(1, drawMs(entry.forMs, rng));
    drafts.push(...fitted({ entry: ofAnyLength, fromMs, untilMs }, endMs));
    fromMs = untilMs + drawMs(spec.gapMs, rng);
  }
  return drafts;
}

function fitted(draft: Draft, endMs: number): Draft[] {
  if (draft.fromMs >= endMs || draft.fromMs + draft.entry.forMs.from > endMs) return [];
  return [{ ...draft, untilMs: Math.min(draft.untilMs, endMs) }];
}

/** Moves a window that would overlap the one before it to the end of that one. */
function oneAtATime(drafts: readonly Draft[], endMs: number): Draft[] {
  const kept: Draft[] = [];
  let freeMs = 0;
  for (const draft of drafts) {
    const lateMs = Math.max(0, freeMs - draft.fromMs);
    const { fromMs, untilMs } = draft;
    const moved = { ...draft, fromMs: fromMs + lateMs, untilMs: untilMs + lateMs };
    const [fit] = fitted(moved, endMs);
    if (fit === undefined) continue;
    kept.push(fit);
    freeMs = fit.untilMs;
  }
  return kept;
}

/** An absent range is 0, and uses no random number. */
export function drawMs(range: Range | undefined, rng: Rng): number {
  return range === undefined ? 0 : rng.int(Math.round(range.from), Math.round(range.to));
}
