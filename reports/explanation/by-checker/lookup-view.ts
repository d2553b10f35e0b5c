import type { Anomaly } from "porcupine-ts";
import type { PairedOperation } from "../../operations/operation.ts";
import type { CheckerResult } from "../../result.ts";
import { describeCall, formatMoment, printable } from "../../wording/describe.ts";
import { formatResponse } from "../../wording/format-response.ts";
import { endOf, fromNode } from "../anomaly-analysis.ts";
import type { Comparison } from "../core/comparison.ts";

export type ShownResponse = { readonly title: string; readonly text: string };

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

/** The response to an anomaly's lookup, and those that the run kept for its operations. */
export function responsesOf(
  { responses = [] }: CheckerResult,
  { detail }: Anomaly,
  operations: readonly PairedOperation[],
): ShownResponse[] {
  const shown = (request: string, text: string): ShownResponse => ({
    title: printable(`Response to ${request}`),
    text: formatResponse(text),
  });
  const kept = operations.flatMap((one) => {
    const request = `${describeCall(one)}${fromNode(one)} at ${formatMoment(endOf(one), 3)}`;
    return responses.flatMap(({ operation, text }) =>
      operation === one.index ? shown(request, text) : [],
    );
  });
  if (detail?.kind !== "lookup" || detail.response === undefined) return kept;
  return [shown(detail.request, detail.response), ...kept];
}
