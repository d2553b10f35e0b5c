import type { AnsweredCopy } from "porcupine-ts";
import type { PairedOperation } from "../../operations/operation.ts";
import { asVersioned, isRead } from "../../wording/describe.ts";
import {
  type Case,
  type Explanation,
  fromNode,
  momentOf,
  named,
  who,
} from "../anomaly-analysis.ts";
import { detailOf } from "../older-results.ts";
import { isSame } from "./versions.ts";

/** What a request's attempts show, keyed by what the client must or must not report. */
const clauses = {
  ok: "an attempt had been acknowledged",
  "no ok": "no attempt had been acknowledged",
  fail: "no attempt can have taken effect",
  info: "an attempt may have taken effect",
  "no ErrMaybe": "an attempt may still take effect",
} as const;

/** Explains a client report that the responses to its attempts do not support. */
export function explainAnswer({ anomaly, culprit, lookup }: Case): Explanation | null {
  const detail = detailOf(anomaly);
  if (detail?.kind !== "answer") return null;
  const clause = clauses[detail.due];
  const copies = [...new Set(detail.copies.map(inWords))];
  const answers = copies.length === 0 ? "" : ` (${copies.join(", ")})`;
  const written = asVersioned(culprit.input)?.value ?? culprit.input;
  // Look for proof: a read of the value that the client reported as rejected.
  const candidates =
    culprit.outcome === "fail" && culprit.key !== null ? lookup.onKey(culprit.key) : [];
  const reader = candidates.find(
    (read) =>
      isRead(read) &&
      read.outcome === "ok" &&
      isSame(asVersioned(read.output)?.value ?? read.output, written),
  );
  const proof =
    reader === undefined
      ? ""
      : `, and ${who(reader)} read that value${fromNode(reader)} at ${momentOf(reader, culprit)}`;
  return {
    class: "wrong-error",
    text: `${reported(culprit, reader)}, but ${clause}${answers}${proof}`,
    brief: `${reported(culprit, reader)}, but ${clause}${proof}`,
    rival: reader ?? null,
  };
}

/** `client 479 reported its put k1 = v3 at version 0 as rejected (ErrVersion) at 13.92 s`. Only the client said so. */
function reported(culprit: PairedOperation, reader: PairedOperation | undefined): string {
  const { outcome, error } = culprit;
  const why = error === null ? "" : ` (${error})`;
  const as = { ok: "ok", fail: "rejected", info: "unknown" }[outcome];
  return `${who(culprit)} reported ${named(culprit, "its")} as ${as}${why} at ${momentOf(culprit, reader)}`;
}

/** `503 outcome-unknown`, `no response`. */
function inWords({ status, error, notSent }: AnsweredCopy): string {
  if (notSent !== undefined) return "never sent";
  if (status === undefined) return "no response";
  return error === undefined ? `${status}` : `${status} ${error}`;
}
