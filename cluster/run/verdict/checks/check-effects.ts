import type { Anomaly, Op } from "porcupine-ts";
import type { CheckerResult } from "../../../../reports/result.ts";
import { formatCount, plural, printable } from "../../../../reports/wording/describe.ts";
import {
  type DrainLine,
  type EffectsRecord,
  runLines,
} from "../../../../workloads/src/clients/run-lines.ts";
import { durationText } from "../../../interfaces/timeouts.ts";

// A stand-in is a fake outside service, such as a payment provider. An effect is a request that would change something there,
// such as a charge. This check reports effects that were repeated, and those that an acknowledged call declared but never caused.

const examplesMax = 10;
const ifReused =
  ". Either that is a bug which needs no fault, or the suite uses the value again. The route's `value` must be new in each round";
const ifIntended =
  ". Several operations declare one value. If each should have its own effect, use a value that is unique to each operation";

/** One result for each checked route. `stage` says which wait for background work decides: that of the warm-up, or the last. */
export function checkEffects(ops: readonly Op[], stage: DrainLine["stage"]): CheckerResult[] {
  const line = runLines.named(ops, "drain").at(-1);
  if (line === undefined) return [];
  // Nothing says that such a route must get a request.
  const isIdle = (one: EffectsRecord) =>
    !(one.isAtMostOnce || one.isDeclared || one.values || one.problem);
  return (line.value.effects ?? [])
    .filter((one) => !isIdle(one))
    .map((record) => {
      const result = {
        checker: `effects of ${record.name}`,
        anomalies: [],
        tookMs: 0,
        stats: { stage },
      };
      if (line.value.stage !== stage)
        return { ...result, verdict: "unknown", summary: "the run ended before this check" };
      const found = anomaliesIn(record, line.value).filter(({ length }) => length > 0);
      const summary = found.map(([first]) => first?.reason).join("; ");
      if (found.length === 0) return { ...result, ...withoutAnomaly(record, line.value) };
      if (stage === "warm-up" && runLines.named(ops, "suite").length > 0)
        return { ...result, verdict: "unknown", summary: `${summary}${ifReused}` };
      const failedCalls = found
        .flat()
        .flatMap(({ operation = [], related }) => [operation, related].flat());
      const anomalies = found.flatMap((all) => all.slice(0, examplesMax));
      const { undecidedCalls = [] } = record;
      const stats = { stage, ...(failedCalls.length > 0 && { failedCalls, undecidedCalls }) };
      return {
        ...result,
        verdict: "invalid",
        summary,
        anomalies: anomalies.map((one) => ({ ...one, time: line.time })),
        stats,
      };
    });
}

/** By class. A missing effect proves nothing while the system still works, or if the stand-in could not read a request. */
function anomaliesIn(record: EffectsRecord, { outcome, limitMs }: DrainLine): Anomaly[][] {
  const { name, standIn, repeated, missing, shared, problem } = record;
  const list = (kind: string, { total, examples }: typeof missing, expected: string, why: string) =>
    examples.map(({ value, count, calls: [operation, ...related] }, at): Anomaly => {
      const observed = `${standIn} applied ${name} ${plural(count, "time")} for ${printable(value)}`;
      return {
        kind: "custom",
        class: kind,
        nodes: [standIn],
        related,
        expected,
        observed,
        ...(operation !== undefined && { operation }),
        ...(at === 0 && { count: total }),
        reason: `${observed}${why}`,
      };
    });
  const waited = `, although its operation was acknowledged and \`timeouts.drain\` (${durationText(limitMs)}) has passed`;
  const isFinal = outcome !== "progressing" && problem === undefined && !record.acceptsLostSession;
  return [
    record.isAtMostOnce
      ? list("repeated-effect", repeated, "at most once", shared === undefined ? "" : ifIntended)
      : [],
    isFinal ? list("missing-effect", missing, "at least once", waited) : [],
  ];
}

function withoutAnomaly(
  {
    name,
    standIn,
    isAtMostOnce,
    isDeclared,
    values,
    owed,
    repeated,
    missing,
    shared,
    problem,
    acceptsLostSession,
  }: EffectsRecord,
  { excuse = "the system was still making progress" }: DrainLine,
): Pick<CheckerResult, "verdict" | "summary"> {
  const unknown = (summary: string) =>
    ({ verdict: "unknown", summary: printable(summary) }) as const;
  if (problem !== undefined)
    return unknown(`${standIn}: ${problem}. Check \`standIns\` and \`effects\``);
  if (acceptsLostSession)
    return unknown(
      `${standIn} lacked ${plural(missing.total, "effect")}, but the run cannot tell whether the system acknowledged those operations without a session, and ignored them. Describe the response to a lost session in \`users.loggedOut\``,
    );
  if (missing.total > 0)
    return unknown(`${standIn} still lacked ${plural(missing.total, "effect")}, but ${excuse}`);
  if (shared !== undefined && !isAtMostOnce)
    return unknown(
      `several operations declare the value ${shared}, so the effect of one can hide the loss of another. Use a value that is unique to each operation`,
    );
  const [twice] = repeated.examples;
  if (twice)
    return unknown(
      `${standIn} applied ${name} ${twice.count} times for ${twice.value}. Set \`atMostOnce\` on the route: true if that is a bug, or false if it is harmless`,
    );
  if (values === 0)
    return {
      verdict: "vacuous",
      summary: `${standIn} never got a request for ${name}. Add an operation that causes one, or remove the route's \`value\``,
    };
  if (isDeclared && owed === 0)
    return {
      verdict: "vacuous",
      summary: `no acknowledged operation declared a value for ${name}. Check \`effects\``,
    };
  const held = [
    isAtMostOnce ? "never twice" : "no forbidden repeat",
    owed > 0
      ? `the operations declared ${formatCount(owed)}, and none is missing`
      : "no operation declares it, so losses are not checked",
    ...(shared === undefined ? [] : ["operations with the same value share one effect"]),
  ];
  return {
    verdict: "valid",
    summary: `${standIn} applied ${name} for ${plural(values, "value")}: ${held.join("; ")}`,
  };
}
