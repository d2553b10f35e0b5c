import { checkers } from "porcupine-ts";
import { traitsOf } from "../../../../nemesis/known-faults.ts";
import { faultKinds } from "../../../../nemesis/plan/fault-kinds.ts";
import { lastingOf, staysImpaired } from "../../../../nemesis/verdict/survivable.ts";
import type { Workload } from "../../../../workloads/src/workload.ts";
import type { Clock } from "../../../interfaces/node-env.ts";
import type { Load } from "../../run-request.ts";
import { evaluateRunNow } from "../../verdict/evaluate-run.ts";
import { isStarved } from "../../verdict/explain/overload.ts";
import type { RunTerms } from "../../verdict/run-terms.ts";
import type { ClientsAndNemesis } from "./clients-and-nemesis.ts";

// A run is starved if this machine was short of CPU. So that it does not end as `vacuous`, it gets extra rounds, each of which
// repeats the load and the fault schedule.

/** No round starts after this many, or after the extension has lasted this long. */
const limits = { rounds: 10, ms: 300_000 };
const pollMs = 100;
const backOffAtStalledPercent = 30;

/** Empty if no round was added. */
export type Extension = Pick<Load, "extendedMs" | "roundStarts" | "origins">;

type Options = RunTerms & {
  readonly workload: Workload;
  readonly isDurationFixed?: boolean | undefined;
  readonly actors: ClientsAndNemesis;
  readonly clock: Clock;
  readonly isStarved: () => boolean;
  /** Passes the history so far, or null if the load must end. */
  readonly readLoad: (done: (load: Load | null) => void) => void;
  readonly onProgress: (line: string) => void;
};

/**
 * Call it when the load has ended. A starved run then repeats its load and its schedule until it has its minimum of evidence.
 * `done` receives the added rounds.
 */
export function extendIfStarved(options: Options, done: (extension: Extension) => void): void {
  const { clock, actors } = options;
  const startNs = clock.now();
  const elapsedMs = (): number => Math.round((clock.now() - startNs) / 1e6);
  const roundStarts: number[] = [];
  const origins = actors.nemesis.origins();
  const extension = (): Extension => ({ extendedMs: elapsedMs(), roundStarts, origins });

  function consider(round: number): void {
    options.readLoad((load) => {
      const isWithin =
        round <= limits.rounds && elapsedMs() < limits.ms * (clock.timeoutScale ?? 1);
      if (!isWithin || load === null || !lacksOnlyEvidence(options, { ...load, ...extension() })) {
        done(round === 1 ? {} : extension());
        return;
      }
      const count = `round ${round} of at most ${limits.rounds}`;
      options.onProgress(`the machine is overloaded; extending the load (${count})`);
      run(round);
    });
  }

  function run(round: number): void {
    const { interpreter, nemesis, recoveryMs } = actors;
    let hasBegun = false;
    let hasEnded = false;
    interpreter.extend(() => {
      hasEnded = true;
      if (hasBegun) consider(round + 1);
      else done(extension());
    });
    // The next fault could free a system that is stuck, and so hide its failure.
    nemesis.repeat((begin) => {
      const healedNs = clock.now();
      roundStarts.push(nemesis.records().length);
      const isMet = nemesis.records().every(({ unmet }) => unmet === undefined);
      const poll = (): void => {
        if (hasEnded) return;
        hasBegun = isMet && interpreter.servedNs() > healedNs;
        if (hasBegun || !isMet || clock.now() - healedNs > recoveryMs * 1e6) begin(hasBegun);
        else clock.setTimer(pollMs, poll);
      };
      poll();
    });
  }

  // Only the planned load is measured, because the lighter load of an added round may hide the shortage.
  if (isExtensible(options) && options.isStarved()) consider(1);
  else done({});
}

type Terms = Pick<Options, "workload" | "isDurationFixed">;

/** Whether the planned load must already be lighter. Requests that pile up would delay the faults and their probes by seconds. */
export function mustBackOff(terms: Terms, shortage: Load["shortage"]): boolean {
  return (
    isStarved(shortage) &&
    (shortage?.stalledPercent ?? 0) >= backOffAtStalledPercent &&
    isExtensible(terms)
  );
}

/** Phases and recorded scripts have fixed times, and a lighter load would flatter a check of performance. */
function isExtensible({ workload, isDurationFixed }: Terms): boolean {
  const { phases, nemesis, check } = workload;
  return (
    isDurationFixed !== true &&
    (phases ?? nemesis.script) === undefined &&
    !faultKinds(nemesis).some((kind) => traitsOf(kind).isUnrepeatable) &&
    !check.some(({ checker }) => checkers[checker]?.needsWholeLoad)
  );
}

/** Whether more load can help: some claim has too little evidence, and none has missed an event for good. */
function lacksOnlyEvidence(options: Options, load: Load): boolean {
  // A second loss of data could exceed what the system promises.
  if (load.records.some(({ effect }) => lastingOf(effect) !== null)) return false;
  // A fault that is still active at this point is healed next.
  const records = load.records.filter((record) => !staysImpaired(record));
  const { gaps } = evaluateRunNow({ ...options, load: { ...load, records }, checks: [] });
  const speeds = gaps.map(({ speed }) => speed);
  return speeds.includes("too-little") && !speeds.includes("missed");
}
