import type { Anomaly } from "porcupine-ts";
import { printable } from "../../wording/describe.ts";
import type { Comparison } from "../core/comparison.ts";

// A lookup is the read request in an operation's `eventually`, which checks what the operation did to an application.

/** The wrong value of a lookup, next to the part of `expect` that was false. Null for other anomalies. */
export function lookupComparison({ detail, expected = "" }: Anomaly): Comparison | null {
  if (detail?.kind !== "lookup") return null;
  const { mismatch, call, request, headline } = detail;
  const piece = (text: string, isDifferent = false) => ({ text: printable(text), isDifferent });
  const values = (mismatch?.values ?? []).flatMap(({ source, value }, at) => [
    piece(`${at === 0 ? "" : "and "}${source} was`),
    piece(value, at === 0),
  ]);
  return {
    expected: {
      title: "Expected",
      pieces: [piece(mismatch?.condition ?? expected)],
      by: printable(`after ${call}`),
    },
    observed: {
      title: "Observed",
      pieces: values.length > 0 ? values : [piece(headline)],
      by: printable(request),
    },
  };
}
