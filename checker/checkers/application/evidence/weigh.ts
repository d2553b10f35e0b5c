import { failedCalls, isExplained } from "./decide.ts";
import { type Doubt, doubts, type RunFacts } from "./doubts.ts";
import {
  type LookedUp,
  type Lookup,
  type LookupsLine,
  partOf,
  type RecordedCall,
} from "./lookups.ts";

// Decides one object for the `eventually` checker. The object is explained if a legal order of its calls fits the response to its
// lookup. A doubt (a row of `doubts.ts`) is an assumption that could excuse a failure or question a pass, such as a lost session.

/** A doubt that applies, with the calls that it leaves unchecked. */
type Raised = Pick<Doubt, "code" | "consequence"> & {
  readonly calls: readonly RecordedCall[];
  readonly advice: string | undefined;
  /** Without the doubt, the object would be wrong. Any other doubt questions a pass. */
  readonly isExcuse: boolean;
};

/** `wrong` is the object under all assumptions, if they do not explain it even together. */
type Weighed = { readonly wrong?: LookedUp; readonly doubts: readonly Raised[] };

/** Decides an object. While it is unexplained, this adds the assumption of the next doubt, and decides again. */
export function weigh(object: LookedUp, run: RunFacts, rows: readonly Doubt[] = doubts): Weighed {
  const ofPass = () => rows.flatMap((row) => (row.assume ? [] : (raise(row, object, run) ?? [])));
  if (isExplained(object)) return { doubts: ofPass() };
  let assumed = object;
  for (const row of rows) {
    const raised = row.assume && raise(row, assumed, run);
    if (!row.assume || !raised) continue;
    assumed = row.assume(assumed, raised.calls);
    if (!isExplained(assumed)) continue;
    const calls = callsInDoubt(object, assumed);
    return { doubts: [{ ...raised, calls }, ...(row.consequence === "skip" ? ofPass() : [])] };
  }
  return { wrong: assumed, doubts: [] };
}

/** If only some parts needed an assumption, the calls of the other parts count as examined. */
function callsInDoubt(object: LookedUp, assumed: LookedUp): RecordedCall[] {
  const parts = new Set(failedCalls(object).map((call) => partOf(call, object)));
  const isWhole = assumed.calls.length === 0 || parts.size === 0 || parts.has(undefined);
  return [...object.calls, ...object.rejected].filter(
    (call) => isWhole || parts.has(partOf(call, object)),
  );
}

function raise(row: Doubt, object: LookedUp, run: RunFacts): Raised | undefined {
  const { code, consequence } = row;
  const calls = (row.concerns(object, run) || []).filter(
    (one) => !row.isRefuted?.(one, object, run),
  );
  const [call] = calls;
  return (
    call && {
      code,
      consequence,
      calls,
      isExcuse: row.assume !== undefined,
      advice: row.advice?.({ ...object, ...run, call, f: call.invocation.f }),
    }
  );
}

/** Any but the first two names the doubt for which the check skips the object. */
export type LookupStatus =
  "holds" | "unsettled" | "no-control" | "no-result" | "no-session" | "no-proof";

const statuses: Readonly<Record<string, LookupStatus>> = {
  "unknown-and-never-absent": "no-control",
  "in-a-lost-session": "no-session",
  "inferred-and-unproven": "no-proof",
};
const skipping = doubts.filter(({ assume, consequence }) => assume && consequence === "skip");
const noFacts: RunFacts = {
  working: new Set(),
  cumulative: new Set(),
  expiring: new Set(),
  shown: new Set(),
  reused: new Map(),
};

/** Tells the run that polls an object whether to wait for it. `calls` are those of the lookup, in call order. */
export function lookupStatusOf(
  lookup: Lookup,
  calls: readonly RecordedCall[],
  rules: LookupsLine["rules"],
): LookupStatus {
  const weighed = weigh({ lookup, calls, rules, others: [], rejected: [] }, noFacts, skipping);
  const [doubt] = weighed.doubts;
  if (doubt) return statuses[doubt.code] ?? "no-result";
  return weighed.wrong || lookup.error !== undefined ? "unsettled" : "holds";
}
