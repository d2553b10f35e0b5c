import type { Op } from "porcupine-ts";
import type { Electorate } from "porcupine-ts/internal";
import {
  type CheckedValues,
  type LineReader,
  lineReader,
  type NamedLine,
} from "porcupine-ts/internal";
import type { CallsLine } from "../../cluster/interfaces/calls.ts";
import type { Group } from "../../cluster/interfaces/topology.ts";
import type { Effect } from "../effect.ts";
import type { FaultDisplay, FaultTraits, Observation, Observations } from "../fault.ts";
import { traitsOf } from "../known-faults.ts";
import { fromStoredName, toStoredName } from "../stored-names.ts";

/**
 * The outcome of one fault instance, for the report and the claims. `faultRecords` derives the records from the nemesis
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
  readonly situation?: string;
  /** For a step in the script of an entry: the id of that entry's own fault. */
  readonly partOf?: string;
  /** Set on a skipped fault if a part of the schedule never happened, so that the run is vacuous. */
  readonly unmet?: Unmet;
  /** When the injection began, in nanoseconds since the start of the run. Null if it never began. */
  readonly injectedAt: number | null;
  /** For a crash that waits for its moment: when the wait was over and the targets were down. */
  readonly stoppedAt?: number;
  /** When the heal was due. */
  readonly healDueAt: number | null;
  /** When the heal began. This is after `healDueAt` if the effect was still unobserved and needed one more probe. */
  readonly healBeganAt: number | null;
  /** When the heal was complete. */
  readonly healedAt: number | null;
  /** Null while unknown, or when skipped. */
  readonly effective: boolean | null;
  readonly healed: boolean | null;
  /** The restarted nodes that responded, but had not passed their `ready` probe at the time limit. */
  readonly notReady?: readonly string[];
  /** In real time, after a failure: the time limit of the heal. */
  readonly limitMs?: number;
  /** The error of a failed injection. */
  readonly failure?: string;
  /** Set if the fault saw none of the system's traffic. Describes what was missing. */
  readonly missed?: string;
  /** One sentence: what the probes saw. */
  readonly evidence: string;
  readonly looks: Partial<Observations>;
  /** The reason why the instance was skipped, or null. */
  readonly skipped: string | null;
  /** Set if the instance was skipped only because the load had no time for it. */
  readonly skipCode?: SkipCode;
  /** The reason in `skipped`, if the deployment rules the fault out. Its claims are then excluded, and not missing. */
  readonly excluded?: string;
  /** Set if the load ended early because the system had not recovered. Describes what was missing. */
  readonly stuck?: string;
};

/** A trigger never fired, `each` missed some nodes, a phase or the load ended without one of its faults, or a subset never matched. */
export type Unmet = "trigger" | "turns" | "phase" | "time" | "target";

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
/** Why a fault is skipped when the one before it outlasts the load. */
export const anotherActive = "another fault was active";

type SkipCode = "too-late" | "another-active";

/** A history has only the sentence, so these sentences must not change. */
export function skipCodeOf(reason: string): SkipCode | undefined {
  if (reason === tooLate) return "too-late";
  return reason === anotherActive ? "another-active" : undefined;
}

type Fields<Name extends keyof FaultRecord> = Pick<FaultRecord, "id" | Name>;

/** The value of each line that the nemesis writes to the history, by its `f`. */
export type FaultValues = Pick<CheckedValues, "healed" | "quorum"> & {
  /** The injection begins. */
  readonly inject: Fields<
    "fault" | "targets" | "detail" | "effect" | "groups" | "leader" | "leads" | "trigger"
  > &
    Fields<"situation" | "partOf"> &
    Pick<FaultTraits, "keepsRunning">;
  /** The injection is complete, or failed (then the heal follows immediately). */
  readonly injected: CheckedValues["healed"];
  /** The heal begins, `lateNs` after it was due. */
  readonly heal: { readonly id: string; readonly lateNs?: number };
  /** The last line of an instance. */
  readonly judge: Fields<
    "effective" | "missed" | "excluded" | "healed" | "notReady" | "evidence" | "looks" | "limitMs"
  >;
  /** The only line of an instance that found no target. */
  readonly skip: Fields<"fault" | "unmet" | "stuck" | "excluded" | "situation"> & {
    readonly reason: string;
  };
  /** These nodes failed their `ready` probe for the whole recovery limit after the heal of the fault `after`. */
  readonly unready: {
    readonly nodes: readonly string[];
    readonly after: string;
    /** They failed the writes of their clients instead. */
    readonly failsWrites?: true;
  };
  /** An entry with `until: write` got none. `isCutShort` means that the `duration` left less than the recovery limit. */
  readonly unwritten: {
    readonly during: string;
    readonly withinMs: number;
    readonly isCutShort: boolean;
  };
  /** The call graph of an application. */
  readonly calls: CallsLine;
};

export type FaultLine = NamedLine<FaultValues>;

/** The recorder adds `index` and `time`. */
export type NemesisLine = FaultLine & { readonly process: "nemesis"; readonly type: "info" };

export const faultLines: LineReader<FaultValues & Pick<CheckedValues, "role">> = lineReader();

/** The line as a history stores it. `faultRecords` reads it back. */
export function storedLine<Line extends FaultLine>(line: Line): Line {
  const { value } = line;
  if (!("fault" in value)) return line;
  return { ...line, value: { ...value, fault: toStoredName(value.fault) } };
}

/** The fault instance that a line belongs to. */
export function idOf({ value }: { readonly value: object }): string | undefined {
  return "id" in value && typeof value.id === "string" ? value.id : undefined;
}

/** Derives the records from the nemesis lines of a history, in the order the instances began. */
export function faultRecords(
  ops: readonly Pick<Op, "process" | "f" | "time" | "value">[],
): FaultRecord[] {
  const records = new Map<string, Mutable<FaultRecord>>();
  for (const op of ops) {
    const line = faultLines.read(op);
    const id = line && idOf(line);
    if (line === undefined || line.f === "role" || id === undefined) continue;
    const record = records.get(id) ?? emptyRecord(id);
    records.set(id, record);
    applyLine(record, line, op.time);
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

/** Why the deployment ruled these faults out, unless one of them was injected. */
export function whyExcluded(records: readonly FaultRecord[]): string | undefined {
  if (records.some(({ injectedAt }) => injectedAt !== null)) return undefined;
  return records.find(({ excluded }) => excluded)?.excluded;
}

type Mutable<T> = { -readonly [field in keyof T]: T[field] };

/** Applies one line to its record. */
function applyLine(record: Mutable<FaultRecord>, { f, value }: FaultLine, time: number): void {
  switch (f) {
    case "inject": {
      Object.assign(record, value, { fault: fromStoredName(value.fault ?? record.fault) });
      record.injectedAt = time;
      const display = traitsOf(record.fault).display?.(record.detail);
      if (display !== undefined) record.display = display;
      break;
    }
    case "injected":
      if (traitsOf(record.fault).stopsLater) record.stoppedAt = time;
      if (value.error === undefined) break;
      record.failure = value.error;
      record.evidence = `could not be injected: ${value.error}`;
      break;
    case "heal":
      if (record.healBeganAt !== null) break;
      record.healBeganAt = time;
      record.healDueAt = time - (value.lateNs ?? 0);
      break;
    case "healed":
      if (value.error === undefined) record.healedAt = time;
      break;
    case "judge":
      Object.assign(record, value);
      // The announced effect never happened, so it must excuse nothing.
      if (value.excluded)
        Object.assign(record, emptyRecord(record.id), { skipped: value.excluded });
      break;
    case "skip": {
      const skipCode = skipCodeOf(value.reason);
      if (skipCode !== undefined) record.skipCode = skipCode;
      record.fault = fromStoredName(value.fault ?? record.fault);
      record.skipped = value.reason ?? "";
      if (value.unmet) record.unmet = value.unmet;
      if (value.excluded) record.excluded = value.excluded;
      if (value.situation) record.situation = value.situation;
      if (value.stuck) record.stuck = value.stuck;
      break;
    }
  }
}

function emptyRecord(id: string): Mutable<FaultRecord> {
  return {
    id,
    fault: fromStoredName(id.replace(/-[0-9]+$/, "")),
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
