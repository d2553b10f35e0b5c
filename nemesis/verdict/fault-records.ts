import type { Electorate, Op } from "porcupine-ts";
import type { Group } from "../../cluster/interfaces/topology.ts";
import type { Effect } from "../effect.ts";
import type { FaultDisplay, Observation, Observations } from "../fault.ts";
import { traitsOf } from "../known-faults.ts";

/**
 * The outcome of one fault instance, for the report and the vacuity rules. `faultRecords` derives the records from the nemesis
 * lines of a history, so that a recorded run can be checked again.
 */
export type FaultRecord = {
  /** `FAULT-N`, unique within the run and numbered in start order. */
  readonly id: string;
  readonly fault: string;
  readonly targets: readonly string[];
  readonly detail: Observation;
  readonly effect: Effect;
  /** The groups at the injection, including those of the shards. Absent for the default majority. */
  readonly groups?: readonly Group[];
  readonly display?: FaultDisplay;
  /** The leader when the targets were chosen. Script steps record it. */
  readonly leader?: string;
  /** Present if the cluster has several leaders: what the targets led at the injection. */
  readonly leads?: readonly Electorate[];
  readonly trigger?: Triggered;
  /** Set on a skipped fault if a part of the schedule never happened, so that the run is vacuous. */
  readonly unmet?: Unmet;
  /** When the injection began, in nanoseconds since the start of the run. Null if it never began. */
  readonly injectedAt: number | null;
  /** When the heal was due. */
  readonly healDueAt: number | null;
  /** When the heal began. This is after `healDueAt` if the effect was still unobserved and needed one more probe. */
  readonly healBeganAt: number | null;
  /** When the heal was complete. */
  readonly healedAt: number | null;
  /** Null while unknown, or when skipped. */
  readonly effective: boolean | null;
  readonly healed: boolean | null;
  /** The error of a failed injection. */
  readonly failure?: string;
  /** Set if the fault saw none of the system's traffic. Describes what was missing. */
  readonly missed?: string;
  /** One sentence: what the probes saw. */
  readonly evidence: string;
  readonly looks: Partial<Observations>;
  /** The reason why the instance was skipped, or null. */
  readonly skipped: string | null;
};

/** A trigger never fired, `each` missed some nodes, a phase ended without one of its faults, or a subset never matched. */
export type Unmet = "trigger" | "turns" | "phase" | "target";

/** The event that an injection reacted to. */
export type Triggered = {
  /** Such as `ready` or `log /sending snapshot/`. */
  readonly event: string;
  readonly node: string | null;
  /** The start of the matching log line. */
  readonly line?: string;
  /** The kind of protocol event that fired the trigger. */
  readonly kind?: string;
  /** The time from the event to the start of the injection. */
  readonly delayMs: number;
};

/** Why a fault is skipped when the load ends first. */
export const tooLate = "the run ended before it began";

/**
 * A line that the nemesis writes to the history. The recorder adds `index` and `time`. The values of `f` are:
 *
 * - `inject` `{ id, fault, targets, detail, effect, leader?, leads?, trigger? }`: the injection begins.
 * - `injected` `{ id, error? }`: the injection is complete, or failed (then the heal follows immediately).
 * - `heal` `{ id, lateNs? }`: the heal begins, `lateNs` after it was due.
 * - `healed` `{ id, error? }`: the heal is complete.
 * - `judge` `{ id, effective, missed?, healed, evidence, looks }`: the last line of an instance.
 * - `skip` `{ id, fault, reason, unmet? }`: the only line of an instance that found no target.
 * - `calls` `{ edges }`: the call graph of an application.
 * - `quorum` `{ majority }`: whether all groups have their quorums from now on. That holds at the start, is lost when an
 *   injection begins, and is regained when a heal is complete.
 */
export type NemesisLine = {
  readonly process: "nemesis";
  readonly type: "info";
  readonly f: NemesisFunction;
  readonly value: Observation;
};

export type NemesisFunction =
  | "inject"
  | "injected"
  | "heal"
  | "healed"
  | "judge"
  | "skip"
  | "calls"
  | "quorum";

/** The fields that the value of any line may have. */
type Line = Partial<FaultRecord> & {
  readonly error?: string;
  readonly reason?: string;
  readonly lateNs?: number;
};

/** Derives the records from the nemesis lines of a history, in the order the instances began. */
export function faultRecords(
  ops: readonly Pick<Op, "process" | "f" | "time" | "value">[],
): FaultRecord[] {
  const records = new Map<string, Mutable<FaultRecord>>();
  for (const { process, f, time, value } of ops) {
    if (process !== "nemesis" || typeof value !== "object" || value === null) continue;
    const line = value as Line;
    if (line.id === undefined) continue;
    const record = records.get(line.id) ?? emptyRecord(line.id);
    records.set(line.id, record);
    applyLine(record, f, time, line);
  }
  return [...records.values()];
}

/** Whether a fault of this kind took effect on some of these nodes, and on no others. */
export function isCovered(
  records: readonly FaultRecord[],
  kind: string,
  nodes: readonly string[],
): boolean {
  return records.some(
    ({ fault, effective, targets }) =>
      fault === kind && effective && targets.every((node) => nodes.includes(node)),
  );
}

type Mutable<T> = { -readonly [field in keyof T]: T[field] };

/** Applies one line to its record. */
function applyLine(record: Mutable<FaultRecord>, f: string, time: number, line: Line): void {
  switch (f) {
    case "inject": {
      Object.assign(record, line);
      record.injectedAt = time;
      const display = traitsOf(record.fault).display?.(record.detail);
      if (display !== undefined) record.display = display;
      break;
    }
    case "injected":
      if (line.error === undefined) break;
      record.failure = line.error;
      record.evidence = `could not be injected: ${line.error}`;
      break;
    case "heal":
      if (record.healBeganAt !== null) break;
      record.healBeganAt = time;
      record.healDueAt = time - (line.lateNs ?? 0);
      break;
    case "healed":
      if (line.error === undefined) record.healedAt = time;
      break;
    case "judge":
      Object.assign(record, line);
      break;
    case "skip":
      record.fault = line.fault ?? record.fault;
      record.skipped = line.reason ?? "";
      if (line.unmet) record.unmet = line.unmet;
      break;
  }
}

function emptyRecord(id: string): Mutable<FaultRecord> {
  return {
    id,
    fault: id.replace(/-[0-9]+$/, ""),
    targets: [],
    detail: {},
    effect: {},
    injectedAt: null,
    healDueAt: null,
    healBeganAt: null,
    healedAt: null,
    effective: null,
    healed: null,
    evidence: "",
    looks: {},
    skipped: null,
  };
}
