import type { NodeName } from "../../../cluster/interfaces/node-env.ts";
import type { Rng } from "../../../cluster/interfaces/utilities/rng.ts";
import type { FaultSpec, Range } from "../../plan/nemesis-spec.ts";
import { drawMs } from "../../plan/plan-faults.ts";
import { type Routine, sleep } from "../interpreter.ts";
import type { Scope } from "../scope.ts";

// A pass is one round through the entries of a sequential schedule. An episode is a short sequence of faults in a search.

/** In one pass, no optional entry starts after the others have taken this long, and this share of the pass. A slow system needs the share. */
const optionalMax = { ms: 35_000, share: 0.25 };
/** The fresh keys of an episode get some values before its first fault. */
const freshKeysMs: Range = { from: 100, to: 400 };

/** How a sequential schedule spends time on its optional entries. */
export type Budget = {
  beginPass(): void;
  /** Whether another optional entry may start. */
  hasTime(): boolean;
  spend(ms: number): void;
  /** Whether leaving the entry out takes no time. */
  omitsAtOnce(entry: FaultSpec): boolean;
  /** Whether the entry is recorded as skipped if the load ends while it waits to start. */
  recordsSkip(entry: FaultSpec): boolean;
  /** Runs right before the entry's fault. */
  prepare(entry: FaultSpec, leader: NodeName | null): Routine;
};

export function budgetOf(scope: Scope, rng: Rng): Budget {
  const { episodes } = scope.options.spec;
  return episodes ? episodeBudget(scope, episodes.limitMs ?? Infinity, rng) : passBudget(scope);
}

/** In a default run, the optional entries are extras. Each pass has new time for them. */
function passBudget(scope: Scope): Budget {
  let pass = { startMs: 0, spentMs: 0 };
  return {
    beginPass() {
      pass = { startMs: scope.nowMs(), spentMs: 0 };
    },
    hasTime: () =>
      pass.spentMs < Math.max(optionalMax.ms, optionalMax.share * (scope.nowMs() - pass.startMs)),
    spend(ms) {
      pass.spentMs += ms;
    },
    omitsAtOnce: () => false,
    recordsSkip: ({ optional }) => !optional,
    *prepare() {},
  };
}

/** In a search, the optional entries are its episodes. It lists many more than fit, and one limit spans all passes. */
function episodeBudget(scope: Scope, limitMs: number, rng: Rng): Budget {
  let spentMs = 0;
  return {
    beginPass() {},
    hasTime: () => spentMs < limitMs,
    spend(ms) {
      spentMs += ms;
    },
    omitsAtOnce: ({ optional }) => optional === true,
    recordsSkip: () => true,
    *prepare({ optional, load }, leader) {
      if (!optional) return;
      scope.options.sequence?.onEpisode?.(load, leader);
      yield* sleep(drawMs(freshKeysMs, rng));
    },
  };
}
