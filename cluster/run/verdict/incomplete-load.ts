import { checkers, isServed, type Op } from "porcupine-ts";
import type { RunValues } from "../../../workloads/clients/run-lines.ts";
import { followsRole } from "../../../workloads/groups-and-phases.ts";
import type { Workload } from "../../../workloads/workload.ts";
import { formatDuration } from "../../../workloads/yaml/units.ts";
import { formatCount } from "../../interfaces/format-count.ts";
import type { Load } from "../run-request.ts";
import type { VacuousReason } from "./vacuous-reasons.ts";

/** The groups and phases that did not do what the workload asks for. */
export function incompleteLoad(workload: Workload, load: Load): VacuousReason[] {
  return [
    ...missedPhases(workload, load.ops),
    ...unservedGroups(workload, load),
    ...mostlyDropped(workload, load),
  ];
}

/** Dropped operations are not in the history, so no check can count them. */
function mostlyDropped({ check }: Workload, { ops, droppedArrivals }: Load): VacuousReason[] {
  const affected = check.find(({ checker }) => checkers[checker]?.needsWholeLoad);
  if (affected === undefined) return [];
  const sent = ops.filter(({ intended }) => intended !== undefined).length;
  if (droppedArrivals <= sent) return [];
  const text = `the \`${affected.checker}\` check saw only ${formatCount(sent)} of ${formatCount(sent + droppedArrivals)} operations, because all clients were busy`;
  return [{ code: "dropped", text: `${text}. Raise \`clientsMax\`, or lower \`rate\`` }];
}

function valuesOf<Value>(ops: readonly Op[], name: string): Value[] {
  return ops
    .filter(({ process, f }) => process === "nemesis" && f === name)
    .map(({ value }) => value as Value);
}

function missedPhases({ phases }: Workload, ops: readonly Op[]): VacuousReason[] {
  if (phases === undefined) return [];
  const lines = valuesOf<RunValues["phase"]>(ops, "phase");
  return phases.flatMap(({ name, durationMs }) => {
    const code = `phase:${name}`;
    if (!lines.some((line) => line.name === name)) {
      return { code, text: `the load ended before phase ${name} started` };
    }
    if (!lines.some(({ timedOut }) => timedOut === name)) return [];
    const text = `the \`until\` event of phase ${name} did not happen within ${formatDuration(durationMs)}`;
    return { code, text: `${text}. Change the event, or set a longer \`duration\` for the phase` };
  });
}

/** Only the load counts, because every group helps with the final reads. */
function unservedGroups(
  { groups, durationMs, endsWithSchedule }: Workload,
  { ops, extendedMs = 0 }: Load,
): VacuousReason[] {
  if (groups === undefined) return [];
  const groupOf = new Map<Op["process"], string>();
  const unserved = new Map(groups.map((group) => [group.name, group]));
  const errors = new Map<string, string | undefined>();
  const startNs = ops[0]?.time ?? 0;
  let endNs = endsWithSchedule
    ? Number.POSITIVE_INFINITY
    : startNs + (durationMs + extendedMs) * 1e6;
  for (const op of ops) {
    if (op.time > endNs || unserved.size === 0) break;
    const { name, process } = op.process === "nemesis" ? (op.value as GroupLine) : {};
    if (op.f === "group" && process !== undefined) groupOf.set(process, String(name));
    else if (op.f === "phase" && name === null) endNs = op.time;
    else if (op.process !== "nemesis" && op.type !== "invoke") {
      const group = groupOf.get(op.process) ?? "";
      if (isServed(op)) unserved.delete(group);
      else errors.set(group, op.error);
    }
  }
  return [...unserved.values()].map((group) => {
    const { name, node } = group;
    const error = errors.get(name);
    const idle = followsRole(group)
      ? `No node that clients use reported that it leads, so no ${node} was known`
      : "Set a longer `duration` or a higher `rate`";
    const advice = error === undefined ? idle : `The last one ended with "${error.slice(0, 100)}"`;
    const text = `no request of group ${name} was served. ${advice}`;
    return { code: `group:${name}`, text, speed: "too-little" };
  });
}

type GroupLine = { readonly name?: string | null; readonly process?: number };
