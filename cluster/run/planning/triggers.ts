import type { NemesisSpec } from "../../../nemesis/plan/nemesis-spec.ts";
import { watchedBy } from "../../../nemesis/plan/triggers.ts";
import type { Workload } from "../../../workloads/workload.ts";
import { InputError } from "../../interfaces/errors.ts";
import type { Trigger } from "../../interfaces/run-events.ts";
import type { RunRequest } from "../run-request.ts";

/** Every trigger that a workload waits for through `RunEvents`. */
export function triggersOf(workload: {
  readonly nemesis: NemesisSpec;
  readonly phases?: readonly { readonly name: string; readonly until?: Trigger }[];
}): Trigger[] {
  return [
    ...watchedBy(workload.nemesis),
    ...(workload.phases ?? []).flatMap(({ until }) => until ?? []),
  ];
}

/** Throws an `InputError` if the workload waits for an event that this system can never show. */
export function checkTriggers(
  workload: Workload,
  subject: RunRequest["subject"],
  source: string,
): void {
  const kinds = triggersOf(workload).map(({ kind }) => kind);
  if (kinds.includes("log") && "running" in subject) {
    throw new InputError(
      `${source} waits for a log line, but ${subject.name} is an existing cluster, whose output Whitewater cannot read. Use another trigger, or let Whitewater start the nodes.`,
    );
  }
  if (kinds.includes("new leader") && "hidesLeader" in subject && subject.hidesLeader === true) {
    throw new InputError(
      `${source} waits for a new leader, but ${subject.name} does not report its leader. Add a \`leader\` request to its system file, or use a \`log\` trigger.`,
    );
  }
}
