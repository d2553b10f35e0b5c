// Detects that a service which `explore` killed has lost older data when it restarted. That also erases the data of the controls
// (the trials without a race or a fault), which then agree with any trial, or seem to vary.
import { isComplete, marksIn, type ObservedTrial, usualControls } from "../compare/controls.ts";
import type { Comparison } from "../decide/compare-trials.ts";
import type { PlannedPair, Trial } from "../lines.ts";

/** `kill` is the number of a trial, and `text` is a clause. */
type Erasure = { readonly kill: number; readonly text: string };

/** Blames a kill if a control from before it lacks data that all equal controls have, as long as no kill follows them. */
export function erasuresIn(comparisons: readonly Comparison[]): Erasure[] {
  const all = comparisons
    .flatMap(({ pair, learned }) => usualControls(learned).map((one) => ({ ...one, of: pair })))
    .sort((a, b) => a.id - b.id);
  return [...Map.groupBy(all, (one) => keyOf(one, one.of)).values()].flatMap((equals) => {
    const spared = equals.filter(({ laterKill }) => laterKill === undefined);
    return equals.flatMap((control) => {
      const kill = control.laterKill;
      const lost = kill !== undefined && lostBy(control, spared, all);
      return lost ? { kill, text: `after a kill, ${lost} for an earlier control` } : [];
    });
  });
}

/** Both sweeps of an operation have the same controls. */
function keyOf({ scenario, calls }: Trial, { kind, name, operations }: PlannedPair): string {
  const outcomes = calls.map(({ slot, outcome }) => [slot, outcome]);
  return JSON.stringify([kind === "sweep" ? operations : name, scenario, outcomes]);
}

function lostBy(
  control: ObservedTrial,
  spared: readonly ObservedTrial[],
  all: readonly ObservedTrial[],
): string | undefined {
  for (const read of control.state.keys()) {
    // No restart can erase an effect at a stand-in.
    const { promisedBy, isRequired } = control.reads[read] ?? {};
    if (promisedBy || isRequired === false) continue;
    const usual = spared.filter(({ state }) => state.has(read)).map((one) => dataIn(one, read));
    const own = dataIn(control, read);
    const isUsual = (datum: string) => usual.every((data) => data.includes(datum));
    const lost = usual[0]?.find((datum) => isUsual(datum) && !own.includes(datum));
    if (lost && (isComplete(control, read) || beginsAfterKill(control, read, all)))
      return `${read} no longer shows ${lost}`;
  }
  return undefined;
}

function dataIn(control: ObservedTrial, read: string): string[] {
  const { isOwn, status = 200 } = control.reads[read] ?? {};
  return [...marksIn(control, read), ...(isOwn && status < 400 ? ["the object"] : [])];
}

/** A list may have only its first or its latest items. But then its limit has nothing to do with the kill. */
function beginsAfterKill(
  control: ObservedTrial,
  read: string,
  all: readonly ObservedTrial[],
): boolean {
  const next = all.find((one) => one.id > control.id && marksIn(one, read).length > 0);
  return next !== undefined && next.laterKill === undefined;
}
