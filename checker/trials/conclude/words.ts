import { type Difference, growthOf, isOfResponse } from "../compare/differences.ts";
import type { Exploration } from "../exploration.ts";
import {
  actorName,
  type FaultMethod,
  type PlannedFault,
  type PlannedPair,
  resultRead,
  type ScenarioName,
  type Trial,
} from "../lines.ts";
import { isItem, pathText } from "../normalize/places.ts";
import { lacking, type Values } from "../normalize/values.ts";

// The wording of the results of `explore`: what differed, and which race or fault caused it. A `read` is the name of one request
// of the snapshot. A pair is a race of two actors, a request that is sent twice, or a sweep of faults over one operation.

const valueCharsMax = 120;
const readCharsMax = 70;

/** The body of a request, such as a GraphQL query, must not push the wrong value out of view. */
export function shortRead(read: string): string {
  return read.length > readCharsMax ? `${read.slice(0, readCharsMax)}…` : read;
}

/** The names of reads are in baselines, so they cannot change. This one is no request, and needs other words. */
export function readInWords(read: string): string {
  return read.replace(/\bthe (\S+) effects at (\S+)/, "$1 requests carried out by $2");
}

export function inWords(
  difference: Difference,
): Record<"read" | "field" | "expected" | "observed", string> {
  const { path, expected, observed } = difference;
  const read = readInWords(difference.read);
  if (isItem(difference) && growthOf(difference) !== 0) {
    const key = path.at(-1)?.slice(1, -1).replace(/^id /, "the id of ");
    const which = key ? ` with ${key}` : "";
    const list = path.length === 2 ? shortRead(read) : pathText(path.slice(0, -1));
    const isOfEffects = read.includes(list) && read !== difference.read;
    const field = `the number of ${isOfEffects ? list + which : `items${which} in ${list}`}`;
    return { read, field, expected: `${expected.length}`, observed: `${observed.length}` };
  }
  const textOf = (values: Values): string => {
    const text = values.map((one) => one.text).join(", ") || "missing";
    return text.length > valueCharsMax ? `${text.slice(0, valueCharsMax)}…` : text;
  };
  const field =
    path[0] === undefined || path[0] === ".outcome" || isOfResponse(difference)
      ? `the ${pathText(path)} of ${shortRead(read)}`
      : pathText(path);
  return {
    read,
    field: read === resultRead ? field.replace("body", "result") : field,
    expected: textOf(lacking(expected, observed)),
    observed: textOf(lacking(observed, expected)),
  };
}

export function describeDifference(difference: Difference): string {
  const { field, expected, observed } = inWords(difference);
  const retry = difference.source === "retried effect" ? " after a retry" : "";
  return `${field} was ${observed} instead of ${expected}${retry}`;
}

/** What a pair does, as a clause. A pair that may not have been tried needs the present tense. */
export function describePair(
  { kind, operations: [one, other], scenario, step }: PlannedPair,
  tense: "past" | "present" = "past",
): string {
  const [is, run, runs, does] =
    tense === "past" ? ["was", "ran", "ran", "did"] : ["is", "run", "runs", "do"];
  if (kind === "retry") return `one ${one} request ${is} sent twice`;
  if (kind === "sweep") return `${one} ${runs} with a fault at one of its calls`;
  const both = `${one === other ? `two ${one} requests` : `${one} and ${other}`} ${run} at once`;
  const clauses: Partial<Record<ScenarioName, string>> = {
    twice: `${both} with the same arguments`,
    shared: `${both} ${step === "user" ? "for two objects of one user" : `on the same object from ${step}`}`,
    last: `${both}, with room for only one more`,
    apart: `${both} for different objects`,
    first: `${both} as the first use of an object`,
    work: `${one} ${runs} during the background work of ${step}`,
    early: `the background ${other} ${runs} before the response of ${one}`,
    workers: `two workers ${does} the ${one} at once`,
    jobs: `two workers ${does} the ${one} for two requests at once`,
  };
  return (scenario && clauses[scenario]) ?? both;
}

/** What happened in a trial: its fault or its race. */
export function describeCause(trial: Trial, exploration: Exploration): string {
  const pair = exploration.plan.pairs.find(({ name }) => name === trial.pair) as PlannedPair;
  const fault = exploration.faultOf(trial);
  if (fault) return describeFault(fault, pair);
  return trial.isUndone ? describeUndone(trial, pair) : describePair(pair);
}

function describeUndone({ calls, lateWrite }: Trial, pair: PlannedPair): string {
  const [first, last] = calls.map(({ slot }) => actorName(pair, slot));
  const work = lateWrite
    ? `its late write ${lateWrite}`
    : "the end of its background work or that of the setup";
  return `${last} ran after the response to ${first}, and before ${work}`;
}

export function describeOrder({ calls }: Trial, pair: PlannedPair): string {
  const [f] = pair.operations;
  if (pair.kind === "sweep") return calls[0] ? `${f} without a fault` : `the objects before ${f}`;
  const names = calls.map(({ slot }) => actorName(pair, slot));
  return names.length === 1 ? `${names[0]} alone` : names.join(", then ") || "neither request";
}

/** Such as "the response to COMMIT 91bc (api → db) was lost during pay". */
function describeFault(fault: PlannedFault, { operations: [f] }: PlannedPair): string {
  const { caller, callee, occurrence, how } = fault;
  const call = `${fault.call} (${caller} → ${callee}${occurrence > 1 ? `, occurrence ${occurrence}` : ""})`;
  const clauses: Record<FaultMethod, string> = {
    "reset-before": `the connection was reset before ${call}`,
    "reset-after": `the response to ${call} was lost`,
    "close-after": `the connection closed without a response to ${call}`,
    unavailable: `${call} got status 503`,
    "error-after": `${call} got status 500 after it took effect`,
    conflict: `${call} failed with a conflict`,
    "kill-after": `${caller} was killed after ${call}`,
  };
  return `${clauses[how]} during ${f}`;
}
