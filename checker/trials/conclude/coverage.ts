// What `explore` has tested. A pair (two actors that race) or a fault counts only if its damage could have shown. A sweep is the
// pair that stands for the faults at one operation's calls. A control is a trial without a race or a fault. In a forced order, a
// hold stops one actor at a call while the other runs. The status `held` is unrelated: it means passed.
import { plural } from "../../base/plural.ts";
import { comparedFields, type ObservedTrial, usualControls } from "../compare/controls.ts";
import type { Difference } from "../compare/differences.ts";
import type { Comparison } from "../decide/compare-trials.ts";
import { obstacle } from "../explored-line.ts";
import {
  type Observation,
  type PlannedFault,
  type PlannedPair,
  placeholdersIn,
  type Trial,
  writesOf,
} from "../lines.ts";
import { fieldOf, placesIn } from "../normalize/places.ts";
import { orderName, partsOfName, replaysOf } from "../order-names.ts";
import type { ExplorationRun, TrialResult } from "./results.ts";
import { describePair } from "./words.ts";

/** What the trials have shown about one pair, fault or forced order. */
export type TestStatus = {
  readonly name: string;
  readonly status: "held" | "broken" | "undecided" | "untested";
  /** For the last two: a clause that says why. */
  readonly reason?: string;
  /** For an untested pair or fault: the reason without the values of one trial. Absent in the runs of earlier releases. */
  readonly cause?: string | undefined;
};

/** Why a pair or a fault was not tested. A plain clause is its own cause. */
type Why = string | { readonly reason: string; readonly cause: string | undefined };

export type Coverage = {
  readonly trials: number;
  readonly controls: number;
  readonly operations: Readonly<Record<string, "observed" | "unobserved" | "untested">>;
  /** `trials` is without the controls, and `notes` has the responses that no control got. */
  readonly pairs: readonly (PlannedPair &
    TestStatus & {
      readonly trials: number;
      readonly differing: number;
      readonly notes: readonly string[];
      /** What it does, as a clause. Absent in the runs of earlier versions. */
      readonly text?: string;
      /** Some of its planned trials or forced orders did not happen. */
      readonly isPartial?: boolean;
    })[];
  /** The planned pairs that turned out not to apply. */
  readonly unrelated?: readonly string[];
  /** The forced orders that were tried. */
  readonly orders?: readonly TestStatus[];
  /** The operations whose writes after the response were not held. */
  readonly lateWriters?: readonly string[];
  readonly faults?: readonly (PlannedFault &
    TestStatus & { readonly operation: string; readonly hasFired: boolean })[];
  /** The edges, operations and calls that got no faults, each as a clause. */
  readonly leftOut?: readonly string[];
  /** Whether the budget ended before the first trial of some pair or fault. */
  readonly isShortened: boolean;
  /** Whether the user has asked for only what fits the budget. */
  readonly isSample?: boolean;
};

/** Why a run without damage has not tested enough to pass, with what to change. */
export function whyIncomplete(run: ExplorationRun): string | undefined {
  const { isSample, lacking, skipped = {} } = run.end ?? {};
  if (isSample || lacking === undefined) return undefined;
  // The faults at the calls of a write are planned like a pair, but users do not know them as one.
  const hasSweep = run.comparisons.some(
    ({ pair }) => pair.kind === "sweep" && lacking.includes(pair.name),
  );
  const count = hasSweep
    ? plural(lacking.length, "write", "pairs and writes")
    : plural(lacking.length, "pair");
  if (lacking[0])
    return `the budget ended before the first round for ${count}, such as ${lacking[0]}. Leave out \`--budget\` to test them all, or pass \`--sample\` if a sample is enough`;
  const planned = run.comparisons.flatMap(({ pair }) => (pair.scenario ? [] : pair));
  const tried = planned.filter(({ name }) => !(name in skipped)).flatMap(writesOf);
  // Two writes may exclude each other, but each must work in some pair.
  const lost = planned.find((pair) => {
    const [f, other = f] = pair.operations;
    return f === other && writesOf(pair).includes(f) && !tried.includes(f);
  });
  return (
    lost &&
    `no pair or fault of ${lost.operations[0]} was tested, because ${skipped[lost.name]}. Correct or remove that write`
  );
}

/** By operation: what it changes in the controls. */
type Effects = ReadonlyMap<string, readonly Difference[]>;

export function coverageOf(run: ExplorationRun, results: readonly TrialResult[]): Coverage {
  const { exploration, comparisons, end } = run;
  const effects = new Map<string, Difference[]>();
  for (const [f, effect] of comparisons.flatMap((one) => [...exploration.effectsIn(one)]))
    effects.set(f, [...(effects.get(f) ?? []), ...effect]);
  const visibilityOf = (f: string) => (effects.get(f)?.length ? "observed" : "unobserved");
  const trials = [...exploration.trials.values()];
  const controls = trials.filter(({ isControl }) => isControl).length;
  const armed = new Set(trials.map(({ fault }) => fault));
  const sweeps = comparisons
    .filter(({ pair }) => pair.kind === "sweep")
    .sort((a, b) => (a.pair.name < b.pair.name ? -1 : 1));
  const faults = sweeps.flatMap((one) => faultsOf(one, run, results));
  const leftOut = sweeps.flatMap(
    ({ pair }) =>
      exploration.sweeps.get(pair.name)?.leftOut ??
      `no faults were planned for the calls of ${pair.operations[0]}, because ${whyUntried(pair, run).reason}`,
  );
  const isUntried = ({ pair: { name }, tests }: Comparison) =>
    tests.length === 0 && !exploration.sweeps.has(name) && !end?.skipped[name];
  return {
    trials: trials.length - controls,
    controls,
    isShortened: faults.some(({ name }) => !armed.has(name)) || comparisons.some(isUntried),
    ...(end?.isSample && { isSample: true }),
    operations: Object.fromEntries(
      comparisons
        .flatMap(({ pair }) => writesOf(pair))
        .map((f) => [f, effects.has(f) ? visibilityOf(f) : "untested"]),
    ),
    orders: comparisons.flatMap((one) => ordersOf(one, run)),
    unrelated: end?.unrelated ?? [],
    lateWriters: end?.lateWriters ?? [],
    faults,
    leftOut: [...new Set([...(end?.leftOut ?? []), ...leftOut])],
    pairs: comparisons
      .filter((one) => !sweeps.includes(one))
      .map((one) => ({
        ...one.pair,
        ...statusOf(
          one.pair.name,
          results,
          () =>
            whyNotReplayed(one, run) ??
            whyCut(one.pair, run) ??
            (one.passed[0]
              ? (whyBypassed(run) ??
                whyUnread(one, run) ??
                whyUnheld(one.pair, run) ??
                whyBlind(one, effects, run))
              : whyUntried(one.pair, run)),
        ),
        trials: one.tests.length,
        differing: one.deviations.length,
        notes: notesOn(one),
        text: describePair(one.pair, "present"),
        ...(isPartial(one, run) && { isPartial: true }),
      })),
  };
}

function statusOf(
  name: string,
  results: readonly TrialResult[],
  whyUntested: () => Why | undefined,
): TestStatus {
  const own = results.filter(({ causes }) => causes.includes(name));
  const [worst] = own;
  if (worst?.outcome === "finding") return { name, status: "broken" };
  if (worst?.outcome === "undecided")
    return { name, status: "undecided", reason: `${worst.text}. ${worst.advice}` };
  // An outage leaves no snapshot.
  const why = own.some(({ code }) => code === "outage") ? undefined : whyUntested();
  if (why === undefined) return { name, status: "held" };
  return { name, status: "untested", ...(typeof why === "string" ? obstacle(why) : why) };
}

function whyUntried({ name }: PlannedPair, { end }: ExplorationRun) {
  const reason = end?.skipped[name];
  if (reason !== undefined) return { reason, cause: end?.skippedCauses?.[name] };
  return obstacle(`the ${end && !end.isCutShort ? "budget" : "run"} ended first`);
}

function isPartial(comparison: Comparison, run: ExplorationRun): boolean {
  const { lacking = [], unfinished = [] } = run.end ?? {};
  return (
    [...lacking, ...unfinished].includes(comparison.pair.name) ||
    ordersOf(comparison, run).some(({ status }) => status === "untested")
  );
}

function whyCut(pair: PlannedPair, run: ExplorationRun): Why | undefined {
  const { isSample, lacking } = run.end ?? {};
  return !isSample && lacking?.includes(pair.name) ? whyUntried(pair, run) : undefined;
}

function whyUnheld({ operations }: PlannedPair, { end }: ExplorationRun): Why | undefined {
  const f = operations.find((one) => end?.renamedWrites?.[one]);
  const cause = `no order can hold a write of ${f} whose id has only letters. Use ids with digits`;
  return f && obstacle(cause, end?.renamedWrites?.[f]);
}

function whyBypassed(run: ExplorationRun): string | undefined {
  const { unusedStores = [] } = run.end ?? {};
  return (
    unusedStores[0] &&
    `no store (${unusedStores.join(", ")}) got a call during the trials, so the application keeps its data elsewhere. Make it use the addresses in \`env\``
  );
}

function ordersOf(comparison: Comparison, run: ExplorationRun): TestStatus[] {
  const { pair, tests, passed, recurring } = comparison;
  const nameOf = ({ schedule }: Trial) => orderName(pair, schedule);
  const tried = [...run.exploration.trials.values()].filter(
    (one) => one.pair === pair.name && one.schedule?.hold,
  );
  return [...Map.groupBy(tried, nameOf)].map(([name, same]): TestStatus => {
    const countIn = (some: readonly Trial[]) => some.filter((one) => nameOf(one) === name).length;
    if (countIn(recurring.flat().map(({ trial }) => trial)) > 0) return { name, status: "broken" };
    if (countIn(tests) === 0)
      return {
        name,
        status: "untested",
        reason: same.at(-1)?.miss ?? "its trial got no last snapshot",
      };
    return { name, status: countIn(passed) === countIn(tests) ? "held" : "undecided" };
  });
}

/** A replay must not pass because its hold did not fire. */
function whyNotReplayed(comparison: Comparison, run: ExplorationRun): string | undefined {
  const named = replaysOf(comparison.pair, run.exploration.plan).map(
    (one) => partsOfName(one).order,
  );
  if (named.length === 0) return undefined;
  if (run.end?.unfinished?.includes(comparison.pair.name))
    return "the budget ended before all orders of the pair were tried";
  const orders = ordersOf(comparison, run);
  const missed = orders.filter(({ status }) => status === "untested");
  if (missed.length === orders.length) return missed[0]?.reason ?? "no order could be forced";
  return missed.find(({ name }) => named.includes(name))?.reason;
}

/** Another read may show some effect of the same writes, and so let a saved test pass that cannot see its damage. */
function whyUnread(
  { pair, learned }: Comparison,
  { exploration }: ExplorationRun,
): string | undefined {
  const { fields = {} } = exploration.plan;
  const required = [pair.name, pair.name.split("+").reverse().join("+")].flatMap(
    (name) => fields[name] ?? [],
  );
  const compared = required[0] ? comparedFields(learned) : undefined;
  const missing = required.find((field) => !compared?.has(field));
  if (missing === undefined) return undefined;
  const reads = usualControls(learned).flatMap(({ reads }) => Object.entries(reads));
  const [, { problem = "" } = {}] =
    reads.find(([read, one]) => one.problem && missing.endsWith(read)) ?? [];
  return `${missing} showed the damage, but ${problem ? `that read has failed (${problem})` : "is now missing or varies. If it has a new name, change `field` in the test"}`;
}

/** A fault counts only if it fired, and if the trial's reads could have shown whether the operation happened. */
function faultsOf(comparison: Comparison, run: ExplorationRun, results: readonly TrialResult[]) {
  const { pair, passed } = comparison;
  const [operation] = pair.operations;
  const { exploration } = run;
  const effect = [...exploration.effectsIn(comparison)].flatMap(([, changed]) => changed);
  const armed = Map.groupBy([...exploration.trials.values()], ({ fault }) => fault);
  // After an error, an effect at a stand-in may be there or not.
  const shows = ({ state, reads, calls }: ObservedTrial) =>
    effect.some(
      ({ read }) => state.has(read) && (calls[0]?.outcome === "ok" || !reads[read]?.promisedBy),
    );

  function whyUntested(name: string, hasFired: boolean): Why | undefined {
    const own = passed.filter(({ fault }) => fault === name);
    if (own.length === 0)
      return armed.has(name) && !hasFired ? "the fault never fired" : whyUntried(pair, run);
    if (own.some(shows)) return whyBypassed(run) ?? whyUnread(comparison, run);
    return effect.length === 0
      ? withAdviceOnReads(`no read shows a lasting effect of ${operation}`, comparison)
      : `${operation} returned no result, and every read of its object needs one. Add a list to \`explore.reads\` that does not use that result`;
  }

  return (exploration.sweeps.get(pair.name)?.faults ?? []).map((fault) => {
    const hasFired = armed.get(fault.name)?.some(({ trace }) => trace) === true;
    const status = statusOf(fault.name, results, () => whyUntested(fault.name, hasFired));
    return { ...fault, operation, hasFired, ...status };
  });
}

/** The read that would show the effect may exist already, and be too large or fail. */
function withAdviceOnReads(clause: string, { learned }: Comparison): Why {
  const reads = usualControls(learned).flatMap(({ reads }) => Object.entries(reads));
  const [read, seen] = reads.find(([, one]) => one.problem) ?? [];
  return seen
    ? obstacle(`${clause}. The read ${read} was left out`, seen.problem)
    : `${clause}. Add one to \`explore.reads\``;
}

/** Why the trials of a pair could not have shown damage, although they passed. Undefined if they could. */
function whyBlind(comparison: Comparison, effects: Effects, run: ExplorationRun): Why | undefined {
  const { pair, learned, passed } = comparison;
  const isIgnored = run.exploration.ignoredIn(pair);
  // A deletion leaves no field behind, and hides those of the other call.
  const isGone = (read: string) =>
    usualControls(learned).some(
      (one) => one.calls.length === 2 && one.state.get(read)?.parts.size === 0,
    );
  const ofSingles = learned.singles.flatMap(({ state }) => placesIn(state).map(fieldOf));
  const fields = new Set([...learned.fields.keys(), ...ofSingles]);
  const shows = (one: Difference) =>
    !isIgnored(one) && (fields.has(fieldOf(one)) || one.observed.length === 0 || isGone(one.read));
  const unseen = writesOf(pair).find((f) => !effects.get(f)?.some(shows));
  if (unseen !== undefined)
    return effects.has(unseen)
      ? withAdviceOnReads(
          `no read shows a lasting effect of ${unseen} in a field that is compared`,
          comparison,
        )
      : `${unseen} was not tried on its own`;
  if (!run.exploration.showsWork(pair))
    return withAdviceOnReads(`no read shows a result of the work of ${pair.step}`, comparison);
  const isTelling = ({ responseTo, body }: Observation) =>
    responseTo && placeholdersIn(JSON.stringify(body ?? null)).length > 0;
  const areReads = pair.scenario === "apart" && writesOf(pair).length === 0;
  if (areReads && !passed.some(({ reads }) => Object.values(reads).some(isTelling)))
    return "the responses have no unique value, so a mix-up would not show";
  const overlaps = ({ calls: [first, second] }: Trial) =>
    first && second && second.index < (run.completions.get(first.index)?.index ?? Infinity);
  const served = passed.filter(({ calls }) => calls.some(({ outcome }) => outcome === "ok"));
  if (served.length === 0) return "no request was acknowledged";
  return pair.kind === "retry" || served.some(overlaps)
    ? undefined
    : "the requests never overlapped";
}

function notesOn({ pair, learned, tests }: Comparison): string[] {
  const responsesOf = ({ calls }: Trial) =>
    calls
      .toSorted((a, b) => a.slot - b.slot)
      .map(({ slot, status, outcome }) => `${pair.operations[slot]} returned ${status ?? outcome}`)
      .join(" and ");
  const usual = usualControls(learned).map(responsesOf);
  const isOdd = (trial: Trial) =>
    pair.kind === "race"
      ? !usual.includes(responsesOf(trial))
      : trial.calls.some(({ outcome }) => outcome === "error");
  return [...Map.groupBy(tests.filter(isOdd), responsesOf)].map(
    ([text, some]) => `${text} in ${some.length} of ${plural(tests.length, "trial")}`,
  );
}
