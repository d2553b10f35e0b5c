import type { ProtocolTrigger, RunEvent, Trigger } from "../../cluster/interfaces/run-events.ts";
import type { Triggered } from "../verdict/fault-records.ts";
import { schedulesOf } from "./fault-kinds.ts";
import type { NemesisSpec, Step } from "./nemesis-spec.ts";

// A trigger is the event that an entry's `when` or a step's `until` waits for, such as a log line or a new leader.

const lineLengthMax = 200;

/** The event that a fault reacts to. */
export type Cause = { readonly trigger: Trigger; readonly event: RunEvent };

/** The triggers that a schedule and its phases watch through `RunEvents`. A script looks for a new leader itself. */
export function watchedBy(spec: NemesisSpec): Trigger[] {
  return schedulesOf(spec).flatMap(({ faults, steps = [] }) => [
    ...faults.flatMap(({ when }) => when ?? []),
    ...faults.flatMap((entry) => logTriggersIn(entry.steps ?? [])),
    ...steps.flatMap(({ until }) => (typeof until === "object" ? until : [])),
  ]);
}

export function logTriggersIn(steps: readonly Step[]): Trigger[] {
  return steps.flatMap(({ until }) =>
    typeof until === "object" && until.kind === "log" ? until : [],
  );
}

/** `when.oncePer` or its default: each kind of protocol event fires about once in this time. With 0, every event fires. */
export function oncePerMsOf({ events, oncePerMs }: ProtocolTrigger): number {
  return oncePerMs ?? (events?.length === 1 ? 0 : 10_000);
}

/** Such as `ready`, `500 writes` or `log /sending snapshot/`. */
export function triggerText(trigger: Trigger | "new leader"): string {
  if (typeof trigger === "string") return trigger;
  if (trigger.kind === "log") return `log /${trigger.pattern}/`;
  if (trigger.kind === "event") return `event ${trigger.events?.join(", ") ?? "any"}`;
  return "count" in trigger ? `${trigger.count} ${trigger.kind}` : trigger.kind;
}

export function neverFired(trigger: Trigger | "new leader"): string {
  return `the trigger \`${triggerText(trigger)}\` never fired`;
}

/** What an injection that begins at `nowNs` records of its cause. */
export function triggered(
  { trigger, event: { node, line, kind, atNs } }: Cause,
  nowNs: number,
): Triggered {
  return {
    event: triggerText(trigger),
    node,
    ...(line !== undefined && { line: line.slice(0, lineLengthMax) }),
    ...(kind !== undefined && { kind }),
    delayMs: Math.round((nowNs - atNs) / 1e5) / 10,
  };
}

/** The fault name in the record of an `until` whose trigger never fired. */
export const waitKind = "until";
