import type { Observation } from "porcupine-ts/internal";
import type { LookupResponse } from "../../../interfaces/custom-operations.ts";
import type { Completion, Invocation } from "../../../interfaces/system.ts";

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
