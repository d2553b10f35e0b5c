import { checker } from "../../checkers/application/trials.ts";
import type { CheckResult } from "../../contracts/checker.ts";
import type { Op } from "../../history/history.ts";
import type { TrialResult } from "../conclude/results.ts";
import { type Application, type Behaviour, readsOf } from "./generated-applications.ts";

/** Checks a history in which the behaviour shows twice, between controls. `plan` has further fields for its first line. */
export function exploreGenerated(
  application: Application,
  behaviour: Behaviour,
  plan: object = {},
): CheckResult & { readonly results: readonly TrialResult[] } {
  const { isRace, call, main, followUp, usual } = behaviour;
  const [name, kind] = isRace ? ["retry:act", "retry"] : ["act@calls", "sweep"];
  const fault = { name: "act@api:db:COMMIT:1:reset-after", how: "reset-after" };
  const lines: [string, object][] = [
    ["exploration", { pairs: [{ name, kind, operations: ["act", "act"] }], ignore: [], ...plan }],
  ];
  if (!isRace) lines.push(["sweep", { pair: name, faults: [fault], leftOut: [] }]);
  for (const [id, role] of [..."batbatba"].entries()) {
    const isTest = role === "t";
    const world =
      { b: application.before, a: { ...application.after, ...usual } }[role] ??
      behaviour.world(application);
    const reads = readsOf(application, world, id + 1);
    const calls = role === "b" ? [] : [{ slot: 0, index: 0, outcome: "ok", ...(isTest && call) }];
    const hit = isTest && !isRace && { fault: fault.name, trace: [] };
    lines.push([
      "trial",
      { id, pair: name, isControl: !isTest, setup: [], calls, ids: {}, ...hit },
    ]);
    lines.push([
      "snapshot",
      {
        trial: id,
        isSettled: true,
        reads: { ...reads, main: { ...reads["main"], ...(isTest && main) } },
        followUp: { f: "act", ...(isTest && followUp) },
      },
    ]);
  }
  lines.push(["explored", { skipped: {}, doubts: [] }]);
  const ops = lines.map(([f, value], index) => ({
    index,
    time: index,
    process: "nemesis",
    type: "info",
    f,
    value,
  }));
  const result = checker.check(ops as Op[], {}, undefined as never) as CheckResult;
  return { ...result, results: result.stats?.["results"] as TrialResult[] };
}
