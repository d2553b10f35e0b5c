import type { PlannedFault } from "../../plan/plan-faults.ts";
import { againMs } from "../fault-run.ts";
import { type Routine, sleep } from "../interpreter.ts";
import type { Scope } from "../scope.ts";
import type { Task } from "../tasks.ts";

// Runs the timed entries of a schedule. A window is the planned time from one injection until its heal.

/** The minimum time to search for a target, even if the fault's window is shorter. */
const patienceMs = 1000;
/** How many windows of one fault type are retried, so that a fault that can never take effect does not fill a long run. */
const retriedMax = 10;

/** A task for each window. It retries a failed instance, until one instance of that fault type takes effect. */
export function planned(scope: Scope, windows: readonly PlannedFault[]): Task[] {
  const { injector, options } = scope;
  const endMs = options.durationMs - options.spec.quiet.lastMs;
  const elapsedMs = (): number => (scope.nowNs() - scope.startedNs) / 1e6;
  /** The entries that have had a turn, by their parameters. */
  const tried = new Set<object>();
  const effective = new Set<string>();
  const retriedCounts = new Map<string, number>();

  /** Searches for targets until it finds some or the window ends. */
  function* attempt(window: PlannedFault): Routine {
    const { id, fault, fromMs, untilMs } = window;
    for (; ; yield* sleep(againMs)) {
      const target = scope.admission.resolve(window, yield* scope.view());
      tried.add(window.parameters);
      const hasTime = elapsedMs() + againMs < Math.max(untilMs, fromMs + patienceMs);
      if (typeof target === "string" && hasTime) continue;
      if (typeof target === "string") return scope.skip(fault, target, id);
      const when = { timing: { kind: "probe" }, plannedMs: untilMs - fromMs } as const;
      const run = scope.begin({ id, ...target, ...when }, scope.nsAt(untilMs));
      yield* run.untilFinished();
      if (run.isEffective) effective.add(fault);
      return;
    }
  }

  function* run(first: PlannedFault): Routine<boolean> {
    const { fault } = first;
    yield* sleep(first.fromMs);
    for (let window = first; ; yield* sleep(againMs)) {
      yield* attempt(window);
      const fromMs = elapsedMs() + againMs;
      const untilMs = fromMs + window.untilMs - window.fromMs;
      const count = (retriedCounts.get(fault) ?? 0) + (window === first ? 1 : 0);
      if (effective.has(fault) || untilMs > endMs || count > retriedMax) return false;
      retriedCounts.set(fault, count);
      const id = injector.ids.next(fault, injector.ids.origins.get(first.id));
      window = { ...first, id, fromMs, untilMs };
    }
  }

  return windows.map((window) => ({
    run: () => run(window),
    stop() {
      if (!tried.has(window.parameters)) scope.cutShort.add(window.fault);
    },
  }));
}
