import type { Anomaly, Op } from "porcupine-ts";
import { type Exchange, signatureOf, storyOf } from "porcupine-ts/internal";
import { groupBy } from "../../../../reports/group-by.ts";
import type { CheckerResult } from "../../../../reports/result.ts";
import { plural, printable } from "../../../../reports/wording/describe.ts";
import { runLines } from "../../../../workloads/src/clients/run-lines.ts";

const anomaliesMax = 20;

/** Reports the first response of each kind that a client marked as impossible. */
export function checkResponses(exchanges: readonly Exchange[]): CheckerResult[] {
  const marked = exchanges.flatMap(({ call, end }) => {
    if (!end?.malformed) return [];
    const text = printable(end.error ?? "no reason given");
    return { call, end, text, signature: signatureOf(text, /^/) };
  });
  const kinds = groupBy(marked, ({ signature }) => signature).slice(0, anomaliesMax);
  const anomalies = kinds.map(
    ([{ call, end, text, signature }]): Anomaly => ({
      kind: "custom",
      class: "impossible-response",
      operation: call.index,
      related: [],
      observed: text,
      reason: `client ${call.process} marked the response to its ${call.f}${end.node ? ` from ${end.node}` : ""} as impossible: ${text}`,
      detail: { kind: "impossible", signature },
    }),
  );
  const summary = `clients marked ${plural(marked.length, "response")} as impossible, such as: ${marked[0]?.text}`;
  return marked.length === 0 ? checkParsing(exchanges) : [invalid("responses", summary, anomalies)];
}

/** No check sees a result that the client could not read, although lost or corrupt data looks just like that. */
function checkParsing(exchanges: readonly Exchange[]): CheckerResult[] {
  const unparsed = exchanges.filter(({ end }) => end?.unparsed);
  const [first] = unparsed;
  if (first === undefined) return [];
  const summary =
    `no check saw ${plural(unparsed.length, "successful response")}, because an expression threw. The first was for ${first.call.f} (op ${first.call.index}): ` +
    `${printable(first.end?.error ?? "")}. If a correct system can respond like that, handle it in the expression. Otherwise add \`impossible\``;
  return [{ checker: "responses", verdict: "unknown", summary, anomalies: [], tookMs: 0 }];
}

/** Reports the wrong data that ended a run in its preflight check. */
export function checkPreflight(ops: readonly Op[]): CheckerResult[] {
  return runLines.named(ops, "preflight").map(({ time, value: { problem, requests } }) => {
    const story = storyOf(
      "The requests",
      requests.map((text) => ({ who: "preflight", time, text })),
    );
    const anomaly = {
      kind: "custom",
      class: "preflight",
      related: [],
      reason: problem,
      story,
    } as const;
    return invalid("preflight", problem, [anomaly]);
  });
}

function invalid(checker: string, summary: string, anomalies: Anomaly[]): CheckerResult {
  return { checker, verdict: "invalid", summary, anomalies, tookMs: 0 };
}
