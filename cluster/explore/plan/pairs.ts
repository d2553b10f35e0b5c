// Which writes can meet at one object, and which calls prepare that object.
import type { PlannedPair } from "porcupine-ts";
import type { Scenario } from "porcupine-ts/internal";
import type { CustomOperations } from "../../interfaces/custom-operations.ts";
import type { Explorable, ExploreSpec } from "../../interfaces/exploration.ts";

export type Application = {
  readonly customOperations: CustomOperations;
  readonly explorable: Explorable;
};

/** The part of the pairs that one exploration tries. */
export function plannedPairs(
  application: Application,
  { only, edge, shard }: ExploreSpec,
): PlannedPair[] {
  const all = pairsOf(application, only).filter(
    ({ kind }) => edge === undefined || kind === "sweep",
  );
  // The two sweeps of an operation stay together, because both need its calls.
  const unitOf = ({ name }: PlannedPair) => name.split("@")[0];
  const units = [...new Set(all.map(unitOf))];
  return all.filter(
    (pair) => !shard || units.indexOf(unitOf(pair)) % shard.count === shard.index - 1,
  );
}

export function serialOrders({ kind }: PlannedPair): string[] {
  return kind === "race" ? ["01", "10"] : ["0"];
}

export function isKillSweep({ name }: PlannedPair): boolean {
  return name.endsWith("@kills");
}

/** Each write with itself, each two writes that share an object, the retry of each idempotent write, and two sweeps of each write. */
export function pairsOf(application: Application, only: readonly string[] = []): PlannedPair[] {
  const { customOperations: operations } = application;
  const writes = [...operations].flatMap(([f, { isReadOnly }]) => (isReadOnly ? [] : f));
  const meets = (one: string, other: string) =>
    [other, ...neededBy([other], application)]
      .flatMap((f) => objectsOf(f, application))
      .some((object) => objectsOf(one, application).includes(object));
  const races = writes.flatMap((one, at) =>
    writes
      .slice(at)
      .filter((other) => other === one || meets(one, other) || meets(other, one))
      .map(
        (other): PlannedPair => ({
          name: `${one}+${other}`,
          kind: "race",
          operations: [one, other],
        }),
      ),
  );
  const retries = writes
    .filter((f) => operations.get(f)?.isIdempotent)
    .map((f): PlannedPair => ({ name: `retry:${f}`, kind: "retry", operations: [f, f] }));
  const sweeps = writes.flatMap((f) =>
    ["calls", "kills"].map(
      (part): PlannedPair => ({ name: `${f}@${part}`, kind: "sweep", operations: [f, f] }),
    ),
  );
  // The name of a fault stands for its sweep.
  const wanted = only.map((name) =>
    name.replace(/@.*:kill-after$/, "@kills").replace(/@.*:.*/, "@calls"),
  );
  const namesOf = ({ name, operations: both }: PlannedPair) => [
    name,
    name.split("+").reverse().join("+"),
    ...both,
  ];
  return [...races, ...retries, ...sweeps].filter(
    (pair) => only.length === 0 || namesOf(pair).some((name) => wanted.includes(name)),
  );
}

/** Whether the two writes meet only through a parent, as the edit of a post and the edit of its comment do. */
export function isDistant(
  { operations: [one, other] }: PlannedPair,
  application: Application,
): boolean {
  const objects = objectsOf(one, application);
  return one !== other && !objectsOf(other, application).some((object) => objects.includes(object));
}

/** A write that names no object, and creates none for others, changes what belongs to its user, such as the cart. */
function objectsOf(f: string, application: Application): readonly string[] {
  const needs = application.explorable.needs.get(f) ?? [];
  return needs.length > 0 || isNeeded(f, application) ? needs : ["user"];
}

function isNeeded(f: string, { explorable }: Application): boolean {
  return [...explorable.needs.values()].some((needs) => needs.includes(f));
}

/** The operations whose values these need, directly or not. */
function neededBy(operations: readonly string[], { explorable: { needs } }: Application): string[] {
  // A set also visits the entries that are added during the loop.
  const needed = new Set(operations.flatMap((f) => needs.get(f) ?? []));
  for (const f of needed) for (const one of needs.get(f) ?? []) needed.add(one);
  return [...needed].filter((f) => needs.has(f));
}

/** The scenarios that may test a pair, best first. A sweep has one actor, and a retry sends one request twice. */
export function scenariosOf(pair: PlannedPair, application: Application): Scenario[] {
  const actors = pair.operations
    .slice(0, pair.kind === "sweep" ? 1 : 2)
    .map((f, at) => ({ f, user: 0, argumentsOf: pair.kind === "race" ? at : 0 }));
  return setupsOf(pair, application).map((setup) => ({ setup, actors }));
}

/**
 * The lists of calls that may prepare a pair, best first. A step may rely on an earlier one without naming it, as `unstar` does on
 * `star`. But a step between the two may also make the first impossible, as a rename does. Only a control can tell.
 */
function setupsOf({ operations: pair }: PlannedPair, application: Application): string[][] {
  const { customOperations: operations, explorable } = application;
  const stepsBefore = (f: string): readonly string[] => {
    const { steps = [f] } = operations.get(f)?.journey ?? {};
    return steps.slice(0, steps.indexOf(f));
  };
  const needed = neededBy(pair, application);
  const earlier = [...pair, ...needed].flatMap(stepsBefore);
  const isRelated = (f: string) =>
    !isNeeded(f, application) && neededBy([f], application).every((one) => needed.includes(one));
  const choices = [
    earlier.filter((f) => isRelated(f) && !pair.includes(f)),
    stepsBefore(pair[0]).filter(isRelated),
    earlier,
    [],
    // A related step may itself rely on an unrelated one.
    stepsBefore(pair[0]),
  ].map((steps) => {
    const chosen = new Set([...steps, ...neededBy([...steps, ...pair], application)]);
    const ordered: string[] = [];
    const add = (f: string): void => {
      if (!chosen.delete(f)) return;
      for (const one of [...stepsBefore(f), ...(explorable.needs.get(f) ?? [])]) add(one);
      ordered.push(f);
    };
    for (const f of chosen) add(f);
    return ordered;
  });
  return [...new Map(choices.map((setup) => [setup.join(), setup])).values()];
}
