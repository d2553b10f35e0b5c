// Finds the responses that two racing requests get, but never get in the controls, which send them one after the other: two
// successes, the same result twice, or a new failure. The response of a racing read is compared as a part of the state instead. A
// `sweep` injects a fault, so its request may fail.

import { type Trial, type TrialCall, writesOf } from "../lines.ts";
import { hasTime } from "../normalize/states.ts";
import { phrase } from "../normalize/values.ts";
import {
  acknowledgesAll,
  type Controlled,
  excusesSuccess,
  mayHaveDeleted,
  type ObservedTrial,
  usualControls,
} from "./controls.ts";
import { deletedReads, startOf } from "./deletions.ts";
import type { Difference } from "./differences.ts";

/** These statuses tell a client that it has met another one. */
const conflicts = [409, 412, 429];

export function responseDifferences(trial: Trial, controlled: Controlled): Difference[] {
  if (controlled.pair.kind === "sweep") return [];
  return [
    ...doubleSuccess(trial, controlled),
    ...equalResults(trial, controlled),
    ...trial.calls.flatMap((call) => newFailure(call, trial, controlled)),
  ];
}

function doubleSuccess(trial: Trial, controlled: Controlled): Difference[] {
  const { pair, learned } = controlled;
  const serial = usualControls(learned).filter(({ calls }) => calls.length === 2);
  const isSure = trial.calls.every(({ outcome, isAmbiguous }) => outcome === "ok" && !isAmbiguous);
  const allows = (one: ObservedTrial) =>
    acknowledgesAll(one, trial) ||
    excusesSuccess(one, controlled) ||
    (mayHaveDeleted(one) && deletedReads(one, startOf(learned)).length > 0);
  const refused = serial[0]?.calls[1];
  if (!isSure || !refused || serial.some(allows)) return [];
  const read = [...new Set(pair.operations)].join(" and ");
  const [expected, observed] = [`one success and ${wordsFor(refused)}`, "two successes"];
  // Archiving a post twice may succeed twice. Two different results show that the second call was no mere repeat.
  const hasOneResult =
    new Set(trial.calls.map(({ results }) => JSON.stringify(results))).size === 1;
  const otherwise = serial.some(mayHaveDeleted) ? "deletion" : "successes";
  const source = trial.isRepeat && hasOneResult ? "repeat" : otherwise;
  return [differenceOf(source, read, ".outcome", expected, observed)];
}

function equalResults(trial: Trial, { pair, learned }: Controlled): Difference[] {
  const resultsAt = (path: string, { calls }: Trial) =>
    calls.flatMap(({ results = {} }) => results[path] ?? []);
  const serial = usualControls(learned).filter(({ calls }) => calls.length === 2);
  return Object.keys(trial.calls[0]?.results ?? {}).flatMap((path) => {
    const [one = "", other] = resultsAt(path, trial);
    const differs = serial.every((control) => new Set(resultsAt(path, control)).size === 2);
    const [f = ""] = writesOf(pair);
    return one === other && serial[0] && differs && !hasTime(one)
      ? differenceOf("results", f, `.${path}`, "two different values", `${one} twice`)
      : [];
  });
}

function newFailure(call: TrialCall, trial: Trial, { pair, learned }: Controlled): Difference[] {
  const { slot, outcome, status, isDeclared } = call;
  if (outcome === "ok" || status === undefined) return [];
  const f = pair.operations[slot] ?? "";
  const usual = usualControls(learned)
    .flatMap(({ calls }) => calls)
    .filter((one) => pair.operations[one.slot] === f);
  if (usual.some((one) => one.status === status && one.outcome !== "ok")) return [];
  const isError = status >= 500 && status !== 503 && outcome === "error";
  if (!isError && (isDeclared || conflicts.includes(status))) return [];
  const expected = [...new Set(usual.map(wordsFor))].join(" or ");
  const observed = wordsFor(call) + (isError && trial.failure ? ` after ${trial.failure}` : "");
  return [differenceOf(isError ? "status" : "rejection", f, ".outcome", expected, observed)];
}

function wordsFor({ status, outcome }: TrialCall): string {
  if (status === undefined) return outcome === "ok" ? "a success" : "an error";
  return outcome !== "ok" && status < 400 ? `an error with status ${status}` : `status ${status}`;
}

function differenceOf(
  source: NonNullable<Difference["source"]>,
  read: string,
  field: string,
  expected: string,
  observed: string,
): Difference {
  return { source, read, path: [field], expected: phrase(expected), observed: phrase(observed) };
}
