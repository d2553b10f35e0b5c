import type { Anomaly } from "porcupine-ts";
import { part, withParts } from "porcupine-ts/internal";
import { assertionDetails } from "../../../../reports/explanation/nodes/failed-assertion.ts";
import type { AssertionResult, CheckerResult } from "../../../../reports/result.ts";
import { formatCount, plural, printable, truncated } from "../../../../reports/wording/describe.ts";
import {
  type AssertionEvent,
  type AssertionRecord,
  assertionVariable,
} from "../../../interfaces/assertions.ts";
import type { Topology } from "../../../interfaces/topology.ts";

// The `assertions` check: what the system's own code asserted through an Antithesis SDK, such as `always` and `sometimes`.

/** A record, with the node, supporting service or `clients` that wrote it. */
export type SourcedRecord = AssertionRecord & { readonly source: string };
type Event = Extract<SourcedRecord, AssertionEvent>;

const statuses = ["failed", "untested", "passed"] as const;

const parts = [part("all-output", "all assertions of every node")];

const checkBuild = `Check that the build includes an Antithesis SDK and does not disable it, and that no start script, sudo or su drops ${assertionVariable}`;
const noOutput = `no node or client program wrote to the file in ${assertionVariable}. ${checkBuild}`;
const notReached =
  "an Antithesis SDK is active, but the run reached none of the assertions. Choose operations and faults that reach them";

/** The result of the assertions inside the system. Failures from `untilNs` on do not count, as for the history. */
export function assertionsResult(
  records: readonly SourcedRecord[],
  {
    nodes,
    untilNs,
    roles = { nodes },
  }: Pick<Topology, "roles"> & { readonly nodes: readonly string[]; readonly untilNs: number },
): CheckerResult {
  const counted = records.filter(({ mono }) => mono < untilNs).sort((a, b) => a.mono - b.mono);
  const groups = new Map<string, [Event, ...Event[]]>();
  for (const event of counted) {
    if (!("outcome" in event)) continue;
    const id = `${event.kind} ${event.message}`;
    if (groups.get(id)?.push(event) === undefined) groups.set(id, [event]);
  }
  const assertions = [...groups.values()]
    .map(resultOf)
    .sort((a, b) => statuses.indexOf(a.status) - statuses.indexOf(b.status));
  const anomalies = [...groups.values()]
    .flatMap((events) => anomalyOf(events.filter(({ outcome }) => outcome === "failed")) ?? [])
    .sort((a, b) => (a.time ?? 0) - (b.time ?? 0));
  const result = { checker: "assertions", anomalies, assertions, tookMs: 0 };
  const summary = summaryOf(assertions);
  const gaps = gapsIn(records, nodes);
  const [first] = anomalies;
  if (first !== undefined) {
    // The terminal shows only this summary if another check has the leading anomaly.
    const details = assertionDetails(first);
    const extra = details === null ? "" : `, with details ${truncated(details, 200)}`;
    const facts = [summary, gaps, first.observed + extra].filter(Boolean);
    return { ...result, verdict: "invalid", summary: facts.join("; ") };
  }
  const lost = counted.find(({ kind }) => kind === "lost");
  if (lost !== undefined) {
    const why = `a failure in the output of ${lost.source} may have been lost: ${lost.message}`;
    return { ...result, verdict: "unknown", summary: printable(why) };
  }
  // A system may have only assertions that a correct run never reaches.
  const isTested =
    counted.some((event) => "outcome" in event && event.outcome !== "declared") ||
    (assertions.length > 0 && assertions.every(({ status }) => status === "passed"));
  // The nodes of a role run the same program, so all of them have the SDK if one has.
  const hasWritten = (node: string) => records.some(({ source }) => source === node);
  const silent = Object.values(roles).flatMap((all) =>
    all.some(hasWritten) ? all.filter((node) => nodes.includes(node) && !hasWritten(node)) : [],
  );
  if (isTested && silent[0])
    return {
      ...result,
      verdict: "vacuous",
      summary: `${silent.join(", ")} wrote nothing, unlike other nodes. ${checkBuild}`,
    };
  const shown = { "all-output": gaps || nodes.length };
  if (isTested)
    return { ...result, ...withParts({ verdict: "valid", summary, anomalies, shown }, parts) };
  return { ...result, verdict: "vacuous", summary: records.length === 0 ? noOutput : notReached };
}

function resultOf(events: readonly [Event, ...Event[]]): AssertionResult {
  const failure = events.find(({ outcome }) => outcome === "failed");
  const { kind, message, location } = failure ?? events[0];
  const mustHit = kind !== "unreachable" && kind !== "always-or-unreachable";
  const isUntested = mustHit && events.every(({ outcome }) => outcome !== "true");
  return {
    kind,
    message,
    location,
    status: failure ? "failed" : isUntested ? "untested" : "passed",
  };
}

/** One anomaly for an assertion, which describes its first failure. */
function anomalyOf([first, ...later]: readonly Event[]): Anomaly | null {
  if (first === undefined) return null;
  const { kind, message, location, details, source, mono } = first;
  const who = source === "clients" ? "a client program" : source;
  const what = kind === "unreachable" ? "reached the unreachable" : `failed the ${kind}`;
  // Go reports the path on the build machine, which would leave the summary no room for the fault.
  const place = location.replace(/^\/.*(?=(\/[^/]+){3}$)/, "…");
  const claim = `${who} ${what} assertion "${message}"${location === "" ? "" : ` (${place})`}`;
  const others =
    later.length === 0 ? "" : `, and so did ${later.map((one) => one.source).join(", ")}`;
  return {
    kind: "failed-assertion",
    related: [],
    // The history starts at 0, and so do all charts.
    time: Math.max(0, mono),
    nodes: [source],
    expected:
      kind === "unreachable" ? "the assertion is never reached" : "the condition is always true",
    observed: printable(`${claim}${others}`),
    detail: { kind: "assertion", message, ...(details !== undefined && { details }) },
  };
}

function summaryOf(assertions: readonly AssertionResult[]): string {
  const counts = statuses.flatMap((status) => {
    const count = assertions.filter((one) => one.status === status).length;
    return count === 0 ? [] : `${formatCount(count)} ${status}`;
  });
  return `${plural(assertions.length, "assertion")}: ${counts.join(", ")}`;
}

function gapsIn(records: readonly SourcedRecord[], nodes: readonly string[]): string {
  const silent = nodes.filter((node) => !records.some(({ source }) => source === node));
  return [
    ...(silent.length === 0 ? [] : [`no SDK output from ${silent.join(", ")}`]),
    ...(records.some(({ kind }) => kind === "dropped")
      ? ["the list is incomplete, but no failure was dropped"]
      : []),
  ].join("; ");
}
