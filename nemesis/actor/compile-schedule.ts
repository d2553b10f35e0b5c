import assert from "node:assert/strict";
import { injectsIn } from "../plan/fault-kinds.ts";
import type { FaultCall, FaultSpec, NemesisSpec } from "../plan/nemesis-spec.ts";
import { isPlanned, planFaults } from "../plan/plan-faults.ts";
import { isDense } from "../plan/sequence.ts";
import { namesRole, subsetsIn } from "../targets/roles.ts";
import { Dense } from "./leaves/dense.ts";
import { Entry } from "./leaves/entry.ts";
import { Pacer } from "./leaves/pacer.ts";
import { planned } from "./leaves/planned.ts";
import { replay } from "./leaves/replay.ts";
import { Script } from "./leaves/script.ts";
import type { Scope } from "./scope.ts";
import {
  drawn,
  forEachNode,
  parallel,
  repeat,
  sequence,
  type Task,
  unlessCovered,
  wait,
} from "./tasks.ts";

/** Builds the tree for any form of schedule. The labels of the random streams and the order of the tasks determine every run. */
export function compileSchedule(scope: Scope, endLoad: () => void): Task {
  const { spec, rng, durationMs, sequence: pacing } = scope.options;
  const { script, steps, faults, everyMs } = spec;
  const quiet = wait(spec.quiet.firstMs);
  const inTurn = (calls: readonly FaultCall[], task: Task): Task => {
    const each = calls.find(({ parameters }) => namesRole(parameters, "each"));
    const subsets = calls.flatMap(subsetsIn).filter(({ pick }) => pick === "each");
    return each === undefined ? task : forEachNode(scope, each.fault, task, subsets);
  };

  if (script !== undefined)
    return replay(scope, script, Number.isFinite(durationMs) ? undefined : spec.endMs, endLoad);
  if (steps !== undefined) {
    const round = inTurn(injectsIn(steps), new Script(scope, steps, everyMs, rng.fork("steps")));
    return sequence(quiet, everyMs === undefined ? round : repeat(round));
  }
  if (spec.sequential === true) {
    assert(pacing !== undefined, "a sequential schedule can observe the load");
    const load = { ...pacing, onEnd: endLoad };
    if (isDense(spec)) return sequence(quiet, new Dense(scope, load, rng.fork("sequence")));
    const pacer = new Pacer(scope, faults, load, rng.fork("sequence"));
    const pass = faults.map((entry): [FaultSpec, Task] => {
      const task = inTurn([entry], pacer.inject(entry));
      return [entry, entry.unless === "covered" ? unlessCovered(scope, entry, task) : task];
    });
    return sequence(quiet, repeat(sequence(drawn(new Map(pass), pacer.beginPass), pacer.endPass)));
  }
  const windows = planFaults(spec, durationMs, rng, scope.injector.ids);
  const entries = faults.flatMap((entry, at) => {
    if (isPlanned(entry)) return [];
    const round = inTurn([entry], new Entry(scope, entry, rng.fork(`entry-${at}`)));
    const isAtEveryEvent = entry.when !== undefined && entry.atMs === undefined;
    return entry.everyMs !== undefined || isAtEveryEvent ? repeat(round) : round;
  });
  return parallel(scope, [...planned(scope, windows), ...entries]);
}

/** A script with fixed times ignores the quiet periods. */
export function hasQuietEnd({ quiet, script }: NemesisSpec): boolean {
  return quiet.lastMs > 0 && script === undefined;
}
