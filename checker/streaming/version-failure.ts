import { model } from "../models/versioned-kv.ts";
import {
  invalid,
  type StreamFinding,
  type StreamOperation,
  toOperation,
} from "./stream-operation.ts";
import type { Version } from "./version.ts";

// The anomalies of the streaming check of `versioned-kv`. `lowFrom` is the operation that shows how early a version can have
// begun, and `boundFrom` is the first one to prove that the version existed.

/**
 * Why the constraints on a version have no solution. `order`: it began too late. `writer`: no put can have created it, or two
 * did. `value`: two different values of it are known.
 */
export type VersionFailure = {
  readonly version: Version;
  readonly kind: "order" | "writer" | "value";
};

/** Builds the finding for the operation that revealed the failure. */
export function explain(
  operation: StreamOperation,
  { version, kind }: VersionFailure,
): StreamFinding {
  const { number, lowFrom, boundFrom } = version;
  const writer = version.writers[0];
  const related = [lowFrom?.index, boundFrom?.index, writer?.index];
  const observed = model.describeOperation(toOperation(operation));
  if (kind === "value") {
    const expected = `the value that was already put or read at version ${number}`;
    return invalid(operation, writer === undefined ? "phantom" : "lost-write", related, {
      expected,
      observed,
    });
  }
  if (kind === "writer") {
    const rival = version.isWritten ? "another put also created it" : "no client had put it";
    const expected = `version ${number} to be created exactly once: ${rival}`;
    const anomaly = version.isWritten ? "duplicate-version" : "phantom";
    return invalid(operation, anomaly, related, { expected, observed });
  }
  const expected = `a result consistent with version ${number}, which already existed`;
  const isGet = operation.f === "get";
  const anomaly = isGet ? "stale-read" : operation.outcome === "ok" ? "lost-write" : "unordered";
  return invalid(operation, anomaly, related, { expected, observed });
}
