// Finds the code behind each finding. It fails each call at fault once more, and keeps the stack trace that the service logs. These
// trials come after the last snapshot and get no line `trial`, so they cannot change the verdict.
import { type Suspect, suspectsIn } from "porcupine-ts/internal";
import { type Routine, sleep } from "../../../../nemesis/actor/interpreter.ts";
import { nemesisLine } from "../../../../workloads/src/clients/recorder.ts";
import type { Aim, SeenCall } from "../../../interfaces/named-calls.ts";
import { Deadline } from "../../../interfaces/utilities/deadline.ts";
import type { Conduct } from "../trials/send-trials.ts";
import type { Group, TrialRunner } from "../trials/trial-runner.ts";
import type { CallWatch } from "./call-watch.ts";
import { ownFrames } from "./stack-frames.ts";
import { waitsMs } from "./waits.ts";

type Line = { readonly node: string; readonly text: string };
type Failed = { hit?: SeenCall | undefined };

/** No trial starts after this time. */
const totalMaxMs = 20_000;
/** A service may write its log after its response, and the driver passes that on a little later. */
const logWaitMs = 300;
const linesMax = 2000;

export function* locateCalls(
  runner: TrialRunner,
  watch: CallWatch,
  groups: readonly Group[],
): Routine {
  const { clock, followOutput, findStatement, onProgress } = runner.options;
  const suspects = suspectsIn(runner.seen).filter((one) => watch.access.mayFail(one));
  if (followOutput === undefined || suspects.length === 0 || runner.mustStop()) return;
  onProgress("failing the calls of the findings once more, to find their lines of code");
  const lines: Line[] = [];
  followOutput((node, text) => lines.length < linesMax && lines.push({ node, text }));
  const deadline = new Deadline(clock, totalMaxMs);
  for (const suspect of suspects) {
    const { caller, callee, call, occurrence, slot } = suspect;
    const { pair, scenario } = groups.find((one) => one.pair.name === suspect.pair) as Group;
    const f = pair.operations[slot] as string;
    if (!scenario || runner.seen.siteOf(f, suspect)) continue;
    if (deadline.isDue() || runner.mustStop()) return;
    const failed: Failed = {};
    const conduct = failOnce(suspect, watch, lines, failed);
    const staging = runner.workers?.stagingOf(pair, scenario);
    const action = { order: `${slot}`, isControl: false };
    // If the setup fails, an earlier of these trials has brought a service down.
    if ("cause" in (yield* runner.sender.send(pair, scenario, action, conduct, staging))) return;
    const { hit } = failed;
    const frames = ownFrames(lines.flatMap(({ node, text }) => (node === hit?.node ? text : [])));
    const location = hit && frames.length === 0 && findStatement?.(hit);
    const code = { frames, ...(location && { location }) };
    runner.record(nemesisLine("call-site", { f, caller, callee, call, occurrence, ...code }));
  }
}

function failOnce(suspect: Suspect, watch: CallWatch, lines: Line[], failed: Failed): Conduct {
  const { caller, callee, call: name, occurrence, slot } = suspect;
  const aim: Aim = { caller, callee, name, occurrence, fault: "reset-before" };
  return function* (send) {
    yield* watch.take();
    yield* watch.setAim(aim, true);
    lines.length = 0;
    const sent = [yield* send(slot)];
    for (let ms = 0; ms < logWaitMs; ms += waitsMs.log) {
      yield* sleep(waitsMs.log);
      failed.hit ??= (yield* watch.take()).find((one) => one.hit === aim.fault);
    }
    yield* watch.setAim(aim, false);
    return { sent };
  };
}
