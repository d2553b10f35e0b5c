import { canonicalJson } from "../../../base/json.ts";
import {
  forms,
  never,
  type Operations,
  outcomes,
  type ValueColumn,
  valueAt,
} from "../../../history/operations.ts";
import { isReadAt, whyUnused } from "../reads.ts";
import type { Timeline } from "../timelines.ts";
import { type DataType, hasVersion } from "../versions.ts";

/** A read that has a result, or a write that did not fail. Row -1 is the write of the initial state. */
export class Access {
  readonly row: number;
  readonly process: number;
  readonly call: number;
  readonly end: number;
  readonly kind: "read" | "write" | "append";
  /** False for a write with an unknown outcome. */
  readonly isCertain: boolean;
  /** What it read or wrote, as JSON, or as it is if the key holds a string. Null for a result of the wrong type. */
  value: string | null = null;
  /** The version that it read or created, or 0 if it names none. */
  version: number = 0;
  /** The value or version that a conditional write replaces. */
  condition: string | number | null = null;
  /**
   * The writes that explain its result or its condition: one write, followed by any appends. Empty if nothing explains it.
   * Null if it observed nothing, or while the choice between several explanations is open.
   */
  shown: readonly Access[] | null = null;
  /** The operation whose return first proved that this write took effect. */
  knownBy: Access | null = null;
  /** The position by which this write had taken effect. */
  doneBy: number = never;
  /** The fields of a `Vertex`. */
  next: Vertex[] = [];
  visit: object | null = null;

  constructor(operations: Operations, row: number) {
    const isAppend = operations.functions[operations.f[row] ?? -1] === "append";
    this.row = row;
    this.process = operations.process[row] ?? -1;
    this.call = operations.call[row] ?? -1;
    this.end = operations.return[row] ?? -1;
    this.kind = row >= 0 && isReadAt(operations, row) ? "read" : isAppend ? "append" : "write";
    this.isCertain = row < 0 || this.kind === "read" || operations.outcome[row] === outcomes.ok;
  }
}

/** A write or a moment in the graph of what precedes what. `visit` identifies the last walk that reached it. */
export type Vertex = { readonly call: number; next: Vertex[]; visit: object | null };

/** A key whose writes replace its value: a plain or cas register, a versioned key, or a string. */
export type Register = {
  readonly operations: Operations;
  readonly type: DataType;
  readonly initial: Access;
  /** In call order. */
  readonly accesses: readonly Access[];
  /** The certain accesses, in return order. */
  readonly witnesses: readonly Access[];
};

export function registerOf(
  operations: Operations,
  { calls }: Timeline,
  { type, initial: value }: { readonly type: DataType; readonly initial: unknown },
): Register {
  const { functions, f, input, output, values } = operations;
  const accesses: Access[] = [];
  for (const row of calls) {
    const isRead = isReadAt(operations, row);
    if (whyUnused(operations, row) !== null) continue;
    const access = new Access(operations, row);
    if (functions[f[row] ?? 0] === "cas") {
      access.condition = values.text(input.a[row] ?? 0);
      access.value = values.text(input.b[row] ?? 0);
    } else readColumn(access, isRead ? output : input);
    if (!isRead && namesVersion(row)) access.condition = access.version++;
    // No read can tell whether the empty string was appended.
    if (access.kind !== "append" || access.value !== "") accesses.push(access);
  }
  const initial = new Access(operations, -1);
  if (type === "versioned" && value !== null) setValue(initial, { value, version: 1 });
  else setValue(initial, type === "string" ? String(value ?? "") : value);
  const witnesses = accesses.filter((one) => one.isCertain).sort((a, b) => a.end - b.end);
  return { operations, type, initial, accesses, witnesses };

  function namesVersion(put: number): boolean {
    return type === "versioned" || (type === "numbered" && hasVersion(valueAt(values, input, put)));
  }

  function readColumn(access: Access, column: ValueColumn): void {
    const { row } = access;
    const usualForm = type === "versioned" ? forms.versioned : forms.plain;
    if (type !== "string" && type !== "numbered" && column.form[row] === usualForm) {
      access.value = values.text(column.a[row] ?? 0);
      access.version = column.b[row] ?? 0;
    } else setValue(access, valueAt(values, column, row) ?? null);
  }

  function setValue(access: Access, to: unknown): void {
    if (type === "string") access.value = typeof to === "string" || to === null ? (to ?? "") : null;
    else if (type === "register" || to === null) access.value = canonicalJson(to);
    else if (hasVersion(to)) [access.value, access.version] = [canonicalJson(to.value), to.version];
    else if (type === "numbered") access.value = canonicalJson(to);
  }
}
