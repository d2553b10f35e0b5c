// An exploration passes only once each pair has had its most promising trials. This file says who lacks them, and for how long.
// Those trials are its first tier. A lane is a kind of pair: two plain writes, a scenario, or the sweep of one write's faults.
import type { Routine } from "../../../nemesis/actor/interpreter.ts";
import { formatDuration } from "../../../reports/wording/campaign-format.ts";
import { plural } from "../../../reports/wording/describe.ts";
import { Race } from "./race.ts";
import type { Tester } from "./tester.ts";
import { TrialRunner } from "./trials/trial-runner.ts";

export type Lane = "plain" | "scenario" | "sweep";

const forecastEveryNs = 30e9;

export function laneOf({ group: { pair } }: Tester): Lane {
  return pair.kind === "sweep" ? "sweep" : pair.scenario ? "scenario" : "plain";
}

/** Applies the budget to the single trials of a batch. */
export class BudgetRunner extends TrialRunner {
  #isOvertime = false;
  /** Whether a race's batch has had only controls so far, which decide nothing. */
  #mayGiveUp = false;

  /** Runs the next batch of a pair. */
  *step(tester: Tester): Routine {
    this.#isOvertime = this.options.mayOverrun && tester.lacksFirstTier();
    this.#mayGiveUp = tester instanceof Race;
    // Settling may have found an outage, which changes the plan.
    if (tester.rank() < Infinity) yield* tester.step();
    this.#mayGiveUp = false;
    yield* tester.pursue();
    this.#isOvertime = false;
  }

  override hasTime(): boolean {
    return this.#isOvertime ? !this.hasEnded() : super.hasTime();
  }

  override *send(...given: Parameters<TrialRunner["send"]>): ReturnType<TrialRunner["send"]> {
    this.#mayGiveUp &&= given[1].isControl;
    return this.#mayGiveUp && !this.hasTime() ? undefined : yield* super.send(...given);
  }
}

/** Estimates the rest of the first tier from the pairs of the same lane that have had it. */
export class Forecast {
  readonly #steps: { readonly lane: Lane; readonly tookNs: number; readonly isLast: boolean }[] =
    [];
  #nextNs = 0;

  /** Call after each batch of the first tier. */
  add(tester: Tester, tookNs: number): void {
    this.#steps.push({ lane: laneOf(tester), tookNs, isLast: !tester.lacksFirstTier() });
  }

  /** Undefined if it is too soon for another line. */
  lineAt(nowNs: number, lacking: readonly Tester[]): string | undefined {
    if (nowNs < this.#nextNs || !this.#steps[0] || !lacking[0]) return undefined;
    this.#nextNs = nowNs + forecastEveryNs;
    const leftNs = lacking.reduce((sum, one) => sum + this.#usualNs(laneOf(one)), 0);
    return `the first round for ${plural(lacking.length, "more pair")} of requests will take about ${formatDuration(leftNs / 1e6)}`;
  }

  #usualNs(wanted: Lane): number {
    const own = this.#steps.filter(({ lane }) => lane === wanted);
    const steps = own[0] ? own : this.#steps;
    const pairCount = steps.filter(({ isLast }) => isLast).length;
    return steps.reduce((sum, { tookNs }) => sum + tookNs, 0) / Math.max(1, pairCount);
  }
}
