// Every snapshot of a trial follows the work of its worker, so only an extra control can show whether any read sees that work.
import type { PlannedPair, Scenario } from "porcupine-ts/internal";
import type { Routine } from "../../../../nemesis/actor/interpreter.ts";
import { nemesisLine } from "../../../../workloads/src/clients/recorder.ts";
import type { Staging } from "./send-trials.ts";
import type { TrialRunner } from "./trial-runner.ts";

/** Takes one snapshot while the workers wait at their gate, and one after their work. */
export function* watchWork(pair: PlannedPair, scenario: Scenario, runner: TrialRunner): Routine {
  const staging = pair.roles?.includes("work") && runner.workers?.stagingOf(pair, scenario);
  if (!staging || runner.mustStop()) return;
  const waiting: Staging = {
    before: (step) => staging.before(step),
    work: (slot) => staging.work(slot),
    read: (snapshot) => snapshot,
    *end() {},
  };
  const action = { order: pair.scenario === "early" ? "0" : "", isControl: true };
  const sent = yield* runner.sender.send(pair, scenario, action, undefined, waiting);
  if ("cause" in sent) return yield* staging.end();
  const before = yield* runner.snapshotOf(sent);
  yield* staging.work(1);
  yield* staging.end();
  const work = [before, yield* runner.snapshotOf(sent)] as const;
  runner.record(nemesisLine("trial", { ...sent.line, work }));
}
