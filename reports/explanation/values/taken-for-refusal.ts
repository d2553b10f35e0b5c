import type { PairedOperation } from "../../operations/operation.ts";
import { asVersioned, formatMoment, formatValue, isRead } from "../../wording/describe.ts";
import {
  type AnomalyAnalysis,
  endOf,
  failureOf,
  fromNode,
  type Lookup,
  momentOf,
  named,
  readClaim,
} from "../anomaly-analysis.ts";
import { valueWritten } from "./value-written.ts";
import { isSame } from "./versions.ts";

// Detects a write that the history records as failed ("refused") although it took effect, as when a client takes a timeout for a
// rejection. The culprit is the operation that cannot be ordered, such as the read of that write's value.

/** Errors from stores and clients after which a write may have taken effect. An unsent write never does. */
const ambiguous =
  /^(?!not sent|no connection|connection to server ).*(\b40003\b|\b504\b|leadership lost|time(d )?-?out|ambiguous|unknown|after_append|write ?concern)/is;

/**
 * Names the read of a value whose write was recorded as failed, and adds that write to the finding. Any other finding
 * is returned as it is.
 */
export function withFailedWrite(finding: AnomalyAnalysis, lookup: Lookup): AnomalyAnalysis {
  const { class: kind, culprit, text } = finding;
  if (culprit === null || !mayReadFailedWrite.has(kind)) return finding;
  const write = refusedBefore(culprit, lookup).findLast((one) => shows(culprit, one));
  if (write === undefined) return finding;
  const failure = `${named(write)} ${failureOf(write, culprit)}`;
  const isString = typeof valueWritten(write) === "string";
  if (kind === "phantom" || (kind === "unordered" && isString && culprit.f !== "cas")) {
    const dirty = `${claimOf(culprit, write)}, but ${failure}`;
    return { ...finding, class: "dirty-read", text: dirty, rival: write };
  }
  // The value has other writers too, or it is a number that may repeat. The failed write is only one explanation.
  if (Array.isArray(culprit.output) || asVersioned(culprit.output) !== null) return finding;
  const hint = `this may be a read of a failed write: ${failure}`;
  return { ...finding, text: `${text}; ${hint}`, source: write };
}

const mayReadFailedWrite: ReadonlySet<AnomalyAnalysis["class"]> = new Set([
  "phantom",
  "unordered",
  "stale-read",
  "non-monotonic-read",
]);

function claimOf(culprit: PairedOperation, write: PairedOperation): string {
  if (isRead(culprit)) return readClaim(culprit, write);
  const seen = formatValue(valueSeen(culprit));
  return `${named(culprit)} ${culprit.f === "cas" ? "matched" : "returned"} ${seen}${fromNode(culprit)} at ${momentOf(culprit, write)}`;
}

/**
 * Quotes the ambiguous error of a write that was recorded as failed, or names a version that only such a write can have
 * created. Returns an empty string if there is neither.
 */
export function refusalClause(finding: AnomalyAnalysis, lookup: Lookup): string {
  const { culprit, text } = finding;
  if (culprit === null) return "";
  const write = refusedBefore(culprit, lookup).findLast(
    (one) => ambiguous.test(one.error ?? "") && !lacks(culprit, one),
  );
  if (write === undefined) {
    return finding.class === "unordered" ? versionOfRefused(culprit, lookup) : "";
  }
  if (text.includes(write.error ?? "")) return "";
  const at = formatMoment(endOf(write));
  return `${named(write)} was recorded as failed at ${at} (${formatValue(write.error)}), but may have taken effect`;
}

/** If the key advanced past a version at which every put failed, one of those puts took effect. */
function versionOfRefused(culprit: PairedOperation, lookup: Lookup): string {
  const known = asVersioned(isRead(culprit) ? culprit.output : culprit.input)?.version ?? 0;
  if (culprit.outcome !== "ok" || culprit.key === null) return "";
  const refused = new Map<number, number>();
  const others = new Set<number>();
  for (const put of lookup.onKey(culprit.key)) {
    const version = isRead(put) ? undefined : asVersioned(put.input)?.version;
    if (version === undefined || put.call >= endOf(culprit)) continue;
    if (put.outcome === "fail") refused.set(version, (refused.get(version) ?? 0) + 1);
    else others.add(version);
  }
  const [first] = [...refused.keys()]
    .filter((version) => version < known && !others.has(version))
    .sort((a, b) => a - b);
  if (first === undefined) return "";
  const count = refused.get(first) ?? 0;
  const who = count === 1 ? "the only put" : `all ${count} puts`;
  const did = count === 1 ? "was rejected, but it seems" : "were rejected, but one of them seems";
  return `${who} at version ${first} ${did} to have taken effect`;
}

function refusedBefore(culprit: PairedOperation, lookup: Lookup): readonly PairedOperation[] {
  if (culprit.key === null) return [];
  return lookup
    .onKey(culprit.key)
    .filter(
      (write) =>
        write.index !== culprit.index &&
        write.outcome === "fail" &&
        !isRead(write) &&
        write.call < endOf(culprit),
    );
}

/** A successful compare-and-set saw the value that it expected. */
function valueSeen({ f, input, output }: PairedOperation): unknown {
  if (f === "cas" && Array.isArray(input)) return input[0];
  return asVersioned(output)?.value ?? output;
}

/** An element that is not in the list cannot explain what is wrong with the list. */
function lacks({ output }: PairedOperation, write: PairedOperation): boolean {
  const isElement = write.f === "append" || write.f === "add";
  return isElement && Array.isArray(output) && !output.some((one) => isSame(one, write.input));
}

function shows(culprit: PairedOperation, write: PairedOperation): boolean {
  const [seen, value] = [valueSeen(culprit), valueWritten(write)];
  if (culprit.outcome !== "ok" || (typeof value !== "string" && typeof value !== "number"))
    return false;
  if (Array.isArray(seen)) return seen.includes(value);
  // A counter returns a sum, which says nothing about a single add.
  return write.f !== "add" && seen === value;
}
