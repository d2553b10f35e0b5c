import type { Lookup } from "../explanation/anomaly-analysis.ts";
import type { PairedOperation } from "../operations/operation.ts";
import {
  type Attempts,
  attemptsKey,
  type LockRequest,
  type RecordedAttempt,
} from "../operations/request-attempts.ts";
import { lookupIn } from "./lookup.ts";

/** The operations of clients on the lock `k`, one per second, with their requests. */
export type LockStory = {
  readonly operations: readonly PairedOperation[];
  readonly lookup: Lookup;
  readonly copies: Attempts;
};

type Step = Pick<RecordedAttempt, "answer" | "outcome"> & { readonly request: LockRequest };
/** An operation and its requests. */
export type LockStep = readonly [
  process: number,
  f: string,
  outcome: PairedOperation["outcome"],
  ...steps: Step[],
];

const done = { answer: "200", outcome: "done" } as const;
const lost = { answer: "no answer (timeout)", outcome: "unknown" } as const;
const refused = { answer: "409 ErrVersion", error: "ErrVersion", outcome: "refused" } as const;

/** A read that saw `value`. Without a version, the read got no response. */
export function look(value: string, version?: number): Step {
  const request = { f: "get", version: null } as const;
  if (version === undefined)
    return { ...lost, request: { ...request, value: null, versionAfter: null } };
  return { ...done, request: { ...request, value, versionAfter: version } };
}

/** A put at `version` that was acknowledged, rejected at a later version (`is`), or lost. */
export function put(value: string, version: number, end: "done" | "lost" | { is: number }): Step {
  const request = { f: "put", value, version } as const;
  if (end === "done") return { ...done, request: { ...request, versionAfter: version + 1 } };
  if (end === "lost") return { ...lost, request: { ...request, versionAfter: null } };
  return { ...refused, request: { ...request, versionAfter: end.is } };
}

export function lockStory(...entries: readonly LockStep[]): LockStory {
  const operations = entries.map(
    ([process, f, outcome], index): PairedOperation => ({
      index,
      process,
      f,
      key: "k",
      input: null,
      output: null,
      outcome,
      error: outcome === "ok" ? null : "held",
      node: "n1",
      call: index * 1e9,
      return: index * 1e9 + 9e8,
    }),
  );
  const copies = entries.map(([process, , , ...steps], index) => {
    const sent = steps.map((step, place): RecordedAttempt => {
      const at = index * 1e9 + place * 1e8;
      return { to: "n1", sent: at, back: at + 5e7, ...step };
    });
    return [attemptsKey(process, index * 1e9 + 9e8), sent] as const;
  });
  return { operations, lookup: lookupIn(operations), copies: new Map(copies) };
}
