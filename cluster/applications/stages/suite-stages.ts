// The warm-up and the recovery of a run whose load is the user's own test suite. A round is one execution of the suite.
import type { Routine } from "../../../nemesis/actor/interpreter.ts";
import { formatMoment, plural } from "../../../reports/wording/describe.ts";
import type { SuiteLoad } from "../../../workloads/src/clients/application/suite-load.ts";
import type { RoundLine } from "../../../workloads/src/clients/run-lines.ts";
import { Deadline } from "../../interfaces/utilities/deadline.ts";
import type { ServiceProbe, StagesOptions } from "../../run/lifecycle/stages/stages-options.ts";
import { isEntryGone } from "../../run/lifecycle/watch/gone-nodes.ts";

type Options = Pick<StagesOptions, "isOver" | "onProgress">;

/** Whether the suite passes without faults: once through each replica, and at least twice, because a run repeats it on its own data. */
export function* passesWithoutFaults(suite: SuiteLoad, options: Options): Routine<boolean> {
  for (let left = Math.max(2, suite.turns); left > 0; left--)
    if (!(yield* passes(suite, "warm-up", options))) return false;
  return true;
}

export function probeSuite(suite: SuiteLoad, options: StagesOptions): ServiceProbe {
  return {
    // Nothing can be sent next to the suite. The schedule waits for its writes and its rounds instead.
    hasServedSince: () => true,
    stop: () => suite.untilIdle(options.isOver),
    *recover() {
      const deadline = new Deadline(options.clock, options.actors.recoveryMs);
      for (let left = suite.turns; left > 0;) {
        const isLast = deadline.isDue() || isEntryGone(options);
        if (yield* passes(suite, "end", options)) left -= 1;
        else if (isLast || options.isOver()) return false;
      }
      return true;
    },
  };
}

function* passes(suite: SuiteLoad, stage: RoundLine["stage"], options: Options): Routine<boolean> {
  const { number, ms, requests, failure } = yield* suite.run(stage, options.isOver);
  const size = `${plural(requests, "request")} in ${formatMoment(ms * 1e6, 1)}`;
  options.onProgress?.(`round ${number} of the suite ${failure ? "failed" : "passed"}: ${size}`);
  return failure === undefined;
}
