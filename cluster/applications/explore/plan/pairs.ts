// Which writes can meet at one object.
import type { PlannedPair } from "porcupine-ts/internal";
import type { ExploreSpec } from "../../../interfaces/exploration.ts";
import { scenarioPairs } from "./scenarios.ts";
import { type Application, isNeeded, neededBy, writesIn } from "./steps.ts";

/** The part of the pairs that one exploration tries. With the proxy, that includes those that may only share a table. */
export function plannedPairs(
  application: Application,
  { only, edge, races, shard }: ExploreSpec,
  hasProxy: boolean,
): PlannedPair[] {
  const all = pairsOf(application, only, hasProxy).filter(({ kind }) =>
    kind === "sweep" ? !races : edge === undefined,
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

/** Whether an entry of `--only` names a forced order, such as `edit+star@star:api:db:COMMIT 91bc:1`. */
export function isOrderName(name: string): boolean {
  return /^[^@]*[+:][^@]*@/.test(name);
}

/** The name of the pair or operation that an entry of `--only` stands for. */
export function pairNameOf(entry: string): string {
  return isOrderName(entry)
    ? entry.replace(/@.*/s, "")
    : entry.replace(/@.*:kill-after$/, "@kills").replace(/@.*:.*/, "@calls");
}

export function isChosenBy(pair: PlannedPair, entry: string): boolean {
  return selectorsOf(pair).includes(pairNameOf(entry));
}

function namesOf({ name }: PlannedPair): string[] {
  return [name, name.split("+").reverse().join("+")];
}

/** The entries of `--only` that choose the pair. */
function selectorsOf(pair: PlannedPair): string[] {
  const { operations, roles, step = [] } = pair;
  return [namesOf(pair), operations, roles?.includes("work") ? step : []].flat();
}

/** Whether `--only` asks for all orders of the pair, and not only for some that it names. */
export function isWhole(pair: PlannedPair, only: readonly string[] = []): boolean {
  return !only[0] || selectorsOf(pair).some((name) => only.includes(name));
}

/** Each write with itself, each two writes that share an object, the retry of each idempotent write, two sweeps of each write, and the scenarios. */
export function pairsOf(
  application: Application,
  only: readonly string[] = [],
  hasProxy = false,
): PlannedPair[] {
  const { customOperations: operations } = application;
  const writes = writesIn(application);
  const all = writes.flatMap((one, at) =>
    writes.slice(at).map(
      (other): PlannedPair => ({
        name: `${one}+${other}`,
        kind: "race",
        operations: [one, other],
      }),
    ),
  );
  const journeyOf = (f: string) => operations.get(f)?.journey?.name;
  const races = all.filter((pair) => !isCandidate(pair, application, only));
  const candidates = all.filter(
    (pair) =>
      hasProxy &&
      isCandidate(pair, application, only) &&
      journeyOf(pair.operations[0]) === journeyOf(pair.operations[1]),
  );
  const retries = writes
    .filter((f) => operations.get(f)?.isIdempotent)
    .map((f): PlannedPair => ({ name: `retry:${f}`, kind: "retry", operations: [f, f] }));
  const sweeps = writes.flatMap((f) =>
    ["calls", "kills"].map(
      (part): PlannedPair => ({ name: `${f}@${part}`, kind: "sweep", operations: [f, f] }),
    ),
  );
  const scenarios = writes[0] ? scenarioPairs(application, hasProxy) : [];
  return [...races, ...retries, ...sweeps, ...candidates, ...scenarios].filter(
    (pair) => only.length === 0 || only.some((entry) => isChosenBy(pair, entry)),
  );
}

/** The user has not named the two, and one is a read or the file shows no object that they share. So their calls must make them a pair. */
export function isCandidate(
  pair: PlannedPair,
  application: Application,
  only: readonly string[] = [],
): boolean {
  const [one, other] = pair.operations;
  const meets = (first: string, second: string) =>
    [second, ...neededBy([second], application)]
      .flatMap((f) => objectsOf(f, application))
      .some((object) => objectsOf(first, application).includes(object));
  const isNamed = only.some((entry) => namesOf(pair).includes(pairNameOf(entry)));
  if (pair.scenario) return pair.scenario === "read" && !isNamed;
  return !(one === other || isNamed || meets(one, other) || meets(other, one));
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

/** A pair under which a write runs on its own, whatever the actors of the given pair are. */
export function alone(f: string, { name, kind }: PlannedPair): PlannedPair {
  return { name, kind, operations: [f, f] };
}
