import { watchedBy } from "../../../nemesis/plan/triggers.ts";
import { followsRole } from "../../../workloads/src/groups-and-phases.ts";
import type { Workload } from "../../../workloads/src/workload.ts";
import { InputError } from "../../interfaces/errors.ts";
import { locatesCalls } from "../../interfaces/exploration.ts";
import type { Trigger } from "../../interfaces/run-events.ts";
import type { RunRequest } from "../run-request.ts";

/** Every trigger that a workload waits for through `RunEvents`. */
export function triggersOf(workload: Workload): Trigger[] {
  return [
    ...watchedBy(workload.nemesis),
    ...(workload.phases ?? []).flatMap(({ until }) => until ?? []),
  ];
}

/** A search counts the templates of the log lines, although it waits for none. An exploration looks for stack traces. */
export function followsLogs({ workload, terms }: Pick<RunRequest, "workload" | "terms">): boolean {
  return (
    Object.values(terms.states ?? {}).some(({ log }) => log !== undefined) ||
    workload.nemesis.episodes !== undefined ||
    locatesCalls(workload.trials) ||
    triggersOf(workload).some(({ kind }) => kind === "log")
  );
}

/** Throws an `InputError` if the workload waits for an event or a role that this system can never show. */
export function checkTriggers(
  workload: Workload,
  system: RunRequest["system"],
  source: string,
  driver: Pick<RunRequest["driver"], "isSimulated">,
): void {
  const kinds = triggersOf(workload).map(({ kind }) => kind);
  if (kinds.includes("event") && !driver.isSimulated) {
    const remedy = system.source === null ? "Use --driver sim, or" : "For a system file, use";
    throw new InputError(
      `${source} waits for a protocol event, which only the simulator can see. ${remedy} a \`log\` trigger.`,
    );
  }
  if (kinds.includes("log") && system.deployment.kind === "external") {
    throw new InputError(
      `${source} waits for a log line, but ${system.name} is an existing cluster, whose output Whitewater cannot read. Use another trigger, or let Whitewater start the nodes.`,
    );
  }
  if (system.leaderFrom !== null) return;
  const group = workload.groups?.find(followsRole);
  if (group !== undefined) {
    throw new InputError(
      `${source} pins the group ${group.name} to ${group.node === "old-leader" ? "an" : "a"} ${group.node}, but ${system.name} does not report its leader. Add a \`leader\` request to its system file, or name a node.`,
    );
  }
  if (kinds.includes("new leader")) {
    throw new InputError(
      `${source} waits for a new leader, but ${system.name} does not report its leader. Add a \`leader\` request to its system file, or use a \`log\` trigger.`,
    );
  }
}
