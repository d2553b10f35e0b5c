import { checker } from "../../checkers/application/trials.ts";
import type { CheckResult } from "../../contracts/checker.ts";
import type { Op } from "../../history/history.ts";
import type { TrialResult } from "../conclude/results.ts";
import { responsePrefix } from "../lines.ts";
import {
  type Actors,
  type Application,
  type Behaviour,
  readsOf,
} from "./generated-applications.ts";

type Lines = [f: string, value: object][];

/** Checks a history in which the behaviour shows twice, between controls. `plan` has further fields for its first line. */
export function exploreGenerated(
  application: Application,
  behaviour: Behaviour,
  plan: object = {},
): CheckResult & { readonly results: readonly TrialResult[] } {
  const lines = behaviour.actors
    ? linesOfTwo(application, behaviour, behaviour.actors, plan)
    : linesOfOne(application, behaviour, plan);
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

function linesOfOne(application: Application, behaviour: Behaviour, plan: object): Lines {
  const { isRace, call, main, followUp, usual } = behaviour;
  const [name, kind] = isRace ? ["retry:act", "retry"] : ["act@calls", "sweep"];
  const fault = { name: "act@api:db:COMMIT:1:reset-after", how: "reset-after" };
  const lines: Lines = [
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
  return lines;
}

function linesOfTwo(
  application: Application,
  behaviour: Behaviour,
  actors: Actors,
  plan: object,
): Lines {
  const { readers = 0, isIdempotent, isBetweenCommits, isRepeat, committed } = actors;
  const roles = [0, 1].map((slot) => (slot + readers > 1 ? "read" : "write"));
  const operations = roles.map((role) => (role === "read" ? "main" : "act"));
  const pair = { name: operations.join("+"), kind: "race", operations, roles };
  const idempotent = isIdempotent ? ["act"] : [];
  const lines: Lines = [["exploration", { pairs: [pair], ignore: [], idempotent, ...plan }]];
  const controls = ["", "0", "1", "01", "10"];
  for (const [id, order] of [...controls, undefined, "01", undefined, ...controls].entries()) {
    const isControl = order !== undefined;
    const slots = [...(order ?? "01")].map(Number);
    const more = isControl ? actors.usual : actors.calls;
    const calls = slots.map((slot, at) => ({
      slot,
      index: 0,
      outcome: "ok",
      status: 200,
      ...more?.[at],
    }));
    const isBefore = readers < 2 && slots.every((slot) => roles[slot] === "read");
    const own = order === "10" && actors.reversed;
    const after = { ...application.after, ...behaviour.usual, ...own };
    const usual = isBefore ? application.before : after;
    const reads = readsOf(application, isControl ? usual : behaviour.world(application), id + 1);
    reads["charges"] = { ...reads["charges"], ...actors.charges };
    for (const slot of slots.filter((one) => roles[one] === "read")) {
      const seen = readsOf(
        application,
        actors.response?.(application, slot, order) ?? usual,
        id + 1,
      );
      const name = `${responsePrefix}${readers === 2 && slot === 1 ? "#2" : ""} to main`;
      reads[name] = { body: seen["main"]?.["body"], responseTo: "main" };
    }
    const trial = { id, pair: pair.name, isControl, setup: [], calls, ids: {} };
    lines.push(["trial", { ...trial, isBetweenCommits, isRepeat, committed }]);
    lines.push(["snapshot", { trial: id, isSettled: true, reads }]);
  }
  return lines;
}
