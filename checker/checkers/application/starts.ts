// A service that is killed after any write of its first start must start again, and the application must then work.
//
// For example, a migration creates a table and then records its version. A kill between the two makes every later start fail,
// because the table exists.
import { plural } from "../../base/plural.ts";
import type { Anomaly } from "../../contracts/anomaly.ts";
import type { Checker } from "../../contracts/checker.ts";
import { part, type ShownResult, withParts } from "../../contracts/parts.ts";
import { exchangesOf } from "../../history/exchanges.ts";
import type { Op } from "../../history/history.ts";
import { checkedLines } from "../../history/nemesis-lines.ts";
import { type StartLine, type StartWrite, statusOfStart } from "./evidence/start-lines.ts";

const parts = [part("all-writes", "a kill after every write of a start")];

export const checker: Checker = {
  name: "starts",
  summary: "a service that is killed during its first start works after its next start",
  options: {},
  required: [],
  examinesCustom: true,
  ignoresOperations: true,
  advice: "Check the services in `explore.starts`",
  anomalyClasses: {
    "broken-start": {
      title: "Broken start",
      meaning: "The application does not work after a service was killed in its first start.",
    },
  },
  parts: () => parts,
  check: (ops) => withParts(check(ops), parts),
};

function check(ops: readonly Op[]): ShownResult {
  // Like every checker, it refuses a history that is not well-formed.
  exchangesOf(ops);
  const plan = checkedLines.named(ops, "start-writes")[0]?.value;
  const { writes = [], leftOut = [], needsAll } = plan ?? {};
  const boots = checkedLines
    .named(ops, "start-trial")
    .map(({ value, time }) => ({ ...value, time }));
  const faults = writes.map((write) => ({ ...write, ...statusOfStart(write.name, boots) }));
  const having = (wanted: string) => faults.filter(({ status }) => status === wanted);
  const byService = Map.groupBy(having("broken"), ({ caller }) => caller);
  const anomalies = [...byService.values()].map((same) => anomalyOf(same, boots));
  const control = boots.find(({ write, problem }) => write === undefined && problem !== undefined);
  const [undecided] = having("undecided");
  const doubt = control
    ? `a fresh start without a kill failed: ${control.problem}`
    : undecided && `${undecided.name}: ${undecided.reason}`;
  const isShortened = writes.some(({ name }) => !boots.some(({ write }) => write === name));
  const stats = {
    faults,
    leftOut,
    isShortened,
    ...(isShortened && !needsAll && { isSample: true }),
  };
  const result = { anomalies, stats: { ...stats, ...(doubt && { doubt }) } };
  const shareOf = (status: string, total = writes.length) =>
    `${having(status).length} of ${plural(total, "interrupted start")}`;
  if (anomalies[0])
    return {
      ...result,
      verdict: "invalid",
      summary: `${shareOf("broken", writes.length - having("untested").length)} failed: ${anomalies[0].reason}`,
    };
  if (doubt !== undefined) return { ...result, verdict: "unknown", summary: doubt };
  const [untested] = having("untested");
  if (having("held").length === 0) {
    const why = untested?.reason ?? leftOut[0] ?? "the run ended first";
    return { ...result, verdict: "vacuous", summary: `no start was interrupted, because ${why}` };
  }
  if (isShortened && needsAll) {
    const summary = `${shareOf("untested")} not tested. Leave out \`--budget\` to test them all, or pass \`--sample\` if a sample is enough`;
    return { ...result, verdict: "vacuous", summary };
  }
  const gap = untested
    ? `${shareOf("untested")} not tested, such as ${untested.name}, because ${untested.reason}`
    : leftOut[0];
  const shown = { "all-writes": gap ?? writes.length };
  return { ...result, verdict: "valid", summary: `${shareOf("held")} passed`, shown };
}

function anomalyOf(
  broken: readonly StartWrite[],
  boots: readonly (StartLine & { readonly time: number })[],
): Anomaly {
  const { name, caller, callee, call, text } = broken[0] as StartWrite;
  const killed = boots.filter(({ write, isKilled }) => write === name && isKilled);
  const failed = killed.filter(({ problem, isOfHost }) => problem !== undefined && !isOfHost);
  const { boot = 0, time = 0, problem } = failed[0] ?? {};
  const headline = `${caller} does not recover if its first start is killed after ${call} (${failed.length} of ${plural(killed.length, "fresh start")})`;
  const failure = `In start ${boot}: ${problem?.replace(/\.$/, "")}`;
  const note = `took effect, and ${caller} was then killed`;
  return {
    kind: "custom",
    class: "broken-start",
    time,
    related: [],
    reason: `${headline}. ${failure}`,
    detail: {
      kind: "trial",
      headline,
      failure,
      trial: boot,
      pairs: broken.map((one) => one.name),
      field: caller,
      calls: [{ who: `${caller} → ${callee}`, text, note }],
      differences: [],
      more: 0,
    },
  };
}
