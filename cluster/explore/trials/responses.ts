import type { Observation } from "porcupine-ts";
import type { LookupResponse } from "../../interfaces/custom-operations.ts";
import type { Completion, Invocation } from "../../interfaces/subject.ts";

/** By read. */
export type Snapshot = Record<string, Observation>;

/** A string says why a read has no response. */
export function responseOf(
  { lookup }: Invocation,
  { type, value, error, rejected }: Completion,
): LookupResponse | string {
  if (!lookup && (type === "ok" || rejected))
    return { summary: "", values: { body: rejected ? { rejected: error } : value } };
  return type === "ok" ? (value as LookupResponse) : (error ?? type);
}

/** It still has the values of all trials. */
export function observationOf({ values, isError, errorHeaders }: LookupResponse): Observation {
  const { status, body } = Object(values);
  const seen = {
    status: Number(status) || undefined,
    ...(isError && { isError }),
    ...(errorHeaders && { errorHeaders }),
  };
  if (status >= 400) return seen;
  // One varying token must not hide the rest of a page.
  return { ...seen, body: typeof body === "string" ? body.split(/\n|(?=<\w)/) : body };
}

/** After a fault, a repeated effect does no harm unless its route says so. Then only the declared effects of that route count. */
export function withoutRepeats(snapshot: Snapshot): Snapshot {
  const entries = Object.entries(snapshot).flatMap(([read, { isCounted, ...seen }]) => {
    if (!isCounted) return [[read, seen]];
    const body = Array.isArray(seen.body) ? [...new Set(seen.body)] : seen.body;
    return seen.promisedBy?.[0] ? [[read, { ...seen, body }]] : [];
  });
  return Object.fromEntries(entries);
}
