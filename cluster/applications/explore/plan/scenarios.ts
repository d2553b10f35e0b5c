// The races that are more than two plain writes. Each generator derives its pairs from the journeys. Many of them turn out not to
// apply, such as the last place of a write that is never refused. `trials/casts.ts` finds that out.
import type { PlannedPair } from "porcupine-ts/internal";
import { type Role, requestName, type ScenarioName } from "porcupine-ts/internal";
import type { SnapshotRead } from "../../../interfaces/exploration.ts";
import { nameOfRead } from "../trials/trial-reads.ts";
import { type Application, earlierSteps, isNeeded, neededBy, writesIn } from "./steps.ts";

type Draft = Pick<PlannedPair, "name" | "operations" | "roles" | "step">;
type Given = Application & {
  readonly writes: readonly string[];
  readonly reads: ReadonlyMap<string, SnapshotRead>;
};

/** The name of the actor that sends `users.signUp`. */
const signUp = "users.signUp";

const generators: Readonly<Record<ScenarioName, (given: Given) => Draft[]>> = {
  twice: ({ writes, customOperations, explorable }) => [
    ...(explorable.hasSignUp ? [mirrored("twice", signUp, "sign-up")] : []),
    // Without such arguments, the plain pair sends the same request twice. An idempotent write has its retry.
    ...writes.flatMap((f) => {
      const { args = {}, isIdempotent } = customOperations.get(f) ?? {};
      const differs = Object.values(args).some(({ kind }) => kind !== "earlier");
      return differs && !isIdempotent ? mirrored("twice", f) : [];
    }),
  ],
  shared: (given) => given.writes.flatMap((f) => sharing("shared", f, given)),
  // A write that has no fresh object or user could use up what all trials need.
  last: (given) =>
    given.writes.flatMap((f) => [
      ...(needsOf(f, given)[0] || given.explorable.hasFreshUsers ? [mirrored("last", f)] : []),
      ...sharing("last", f, given),
    ]),
  read: (given) =>
    given.writes.flatMap((f) =>
      [...given.reads].flatMap(([name, read]) =>
        mayShow(read, f, given)
          ? { name: `${f}+${name}`, operations: [f, name], roles: ["write", "read"] }
          : [],
      ),
    ),
  apart: (given) => [
    ...[...given.reads].flatMap(([name, { needs }]) =>
      needs[0] || hasSeveralUsers(given) ? mirrored("apart", name, "read") : [],
    ),
    ...given.writes.map((f) => mirrored("apart", f)),
  ],
  first: ({ reads, explorable }) =>
    [...reads].flatMap(([name, { needs }]) =>
      needs[0] || explorable.hasFreshUsers ? mirrored("first", name, "read") : [],
    ),
  work: (given) =>
    given.writes.flatMap((f) =>
      stepsJustBefore(f, given).map((step) => againstWork(`${f}+${workOf(step)}`, f, step)),
    ),
  early: ({ writes }) => writes.map((f) => againstWork(`early:${f}`, f, f)),
  workers: ({ writes }) => writes.map((step) => twoWorkers("workers", step)),
  jobs: ({ writes }) => writes.map((step) => twoWorkers("jobs", step)),
};

/** Only the proxy can pause a worker. */
export function scenarioPairs(application: Application, hasProxy: boolean): PlannedPair[] {
  const writes = writesIn(application).filter((f) => !application.explorable.repeats.has(f));
  const given = { ...application, writes, reads: racedReads(application) };
  return (Object.keys(generators) as ScenarioName[])
    .flatMap((scenario) =>
      generators[scenario](given).map((one): PlannedPair => ({ ...one, kind: "race", scenario })),
    )
    .filter(({ roles }) => hasProxy || !roles?.includes("work"));
}

/** How many pairs of each scenario get their turn in one round. Most pairs with a worker or a last place do not apply. */
const perRound: Readonly<Record<ScenarioName, number>> = {
  ...{ twice: 4, shared: 2, last: 2, read: 2, apart: 1, first: 4 },
  ...{ work: 4, early: 2, workers: 2, jobs: 2 },
};

/** The place of a pair within its tier, from 0 to less than 0.9. `turn` counts the earlier pairs of its scenario. */
export function placeOf(scenario: ScenarioName, turn: number): number {
  return (0.9 * turn) / (turn + perRound[scenario]);
}

/** By the name of its actor, which has none of the characters that separate the parts of `--only`. */
export function racedReads({ explorable }: Application): Map<string, SnapshotRead> {
  const isOriginal = (f: string) => !explorable.repeats.has(f);
  return new Map(
    explorable.reads
      .filter(({ f, needs }) => [f, ...needs].every(isOriginal))
      .map((read) => [requestName(nameOfRead(read, String)).replaceAll(/[,+@]/g, "_"), read]),
  );
}

/** The operations that must come before a read. A lookup uses the arguments of its call. */
export function sourcesOf({ f, request, needs }: SnapshotRead): string[] {
  return [...needs.filter((one) => one !== "key"), ...(request === "lookup" ? [f] : [])];
}

export function hasSeveralUsers({ explorable }: Application): boolean {
  return explorable.hasFreshUsers || explorable.accountCount > 1;
}

function workOf(step: string): string {
  return `work of ${step}`;
}

function mirrored(prefix: string, f: string, role?: Role): Draft {
  return { name: `${prefix}:${f}`, operations: [f, f], ...(role && { roles: [role, role] }) };
}

function twoWorkers(prefix: string, step: string): Draft {
  return { ...mirrored(prefix, workOf(step), "work"), name: `${prefix}:${step}`, step };
}

function againstWork(name: string, f: string, step: string): Draft {
  return { name, operations: [f, workOf(step)], roles: ["write", "work"], step };
}

function needsOf(f: string, { explorable }: Application): readonly string[] {
  return explorable.needs.get(f) ?? [];
}

/**
 * Two actors share an object that the write names, or one that its journey starts from, as two carts share a product. Or they
 * share only their user, as two invoices share their seller's numbers.
 */
function sharing(prefix: string, f: string, application: Application): Draft[] {
  const [direct, all] = [needsOf(f, application), neededBy([f], application)];
  const named = direct.filter((one) => !neededBy(direct, application).includes(one));
  const roots = [...all, ...earlierSteps(f, application)].filter(
    (one) => isNeeded(one, application) && needsOf(one, application).length === 0,
  );
  // One user with no object of its own would repeat the plain pair.
  const leavesOwn = (step: string) =>
    all.includes(step) && neededBy([step], application).length + 1 < all.length;
  const steps = hasSeveralUsers(application)
    ? [...named, ...roots, ...(all[0] ? ["user"] : [])]
    : [...named, ...roots].filter(leavesOwn);
  return [...new Set(steps)].map((step) => ({
    ...mirrored(prefix, f),
    name: `${prefix}:${f}/${step}`,
    step,
  }));
}

/** Whether the read can be sent before the write, and names one of its objects or none at all. */
function mayShow(read: SnapshotRead, f: string, application: Application): boolean {
  const sources = sourcesOf(read);
  const ofRead = [...read.needs, ...sources, ...neededBy(sources, application)];
  if (neededBy(sources, application).includes(f)) return false;
  if (read.needs.includes(f) && application.explorable.withResult.has(f)) return false;
  const ofWrite = [f, ...needsOf(f, application), ...neededBy([f], application)];
  return ofRead.length === 0 || ofRead.some((one) => ofWrite.includes(one));
}

/** The steps that make its objects, the step before it, and an earlier call of itself on the same object. */
function stepsJustBefore(f: string, application: Application): string[] {
  const needs = needsOf(f, application);
  const { steps = [] } = application.customOperations.get(f)?.journey ?? {};
  const previous = steps[steps.indexOf(f) - 1] ?? [];
  const mayRepeat = needs[0] !== undefined || !isNeeded(f, application);
  const writes = writesIn(application);
  return [...new Set([needs, previous, mayRepeat ? f : []].flat())].filter((one) =>
    writes.includes(one),
  );
}
