import { parseJsonOr } from "porcupine-ts/internal";
import { isRedirect, type RecordedAttempt } from "../../operations/request-attempts.ts";
import { formatValue } from "../../wording/describe.ts";
import { isFree, type LockChanges } from "./lock-changes.ts";

/**
 * Describes a lock request together with its response: `read lock free (version 4)`, `put version 4: outcome unknown`.
 * `process` is the sender.
 */
export function withRequest(
  copy: RecordedAttempt,
  process: number,
  changes: LockChanges,
): RecordedAttempt {
  const { request, outcome, answer } = copy;
  if (request === undefined || isRedirect(copy)) return copy;
  const { f, value, version, versionAfter } = request;
  if (f === "put") {
    const isProven = changes.get((version ?? 0) + 1)?.copy === copy;
    const unknown = isProven ? "no response, but took effect" : "outcome unknown";
    const end = { done: "ok", refused: answer, unknown }[outcome];
    return { ...copy, answer: `put version ${version}: ${end}` };
  }
  if (outcome !== "done") return { ...copy, answer: `read: ${answer}` };
  if (isFree(request)) return { ...copy, answer: `read lock free (version ${versionAfter})` };
  const holder = changes.get(versionAfter ?? -1);
  if (holder?.copy.request.value !== value) {
    return { ...copy, answer: `read ${textOf(value)} at version ${versionAfter}` };
  }
  const { operation } = holder;
  const whose =
    operation.process === process ? "its own id" : `lock held by client ${operation.process}`;
  return { ...copy, answer: `read ${whose} (version ${versionAfter})` };
}

/** Formats a value that is not a lock holder's id. The data that a lock guards is JSON. */
function textOf(value: string | null): string {
  return formatValue(parseJsonOr(value ?? "null", value));
}
