import type { OperationList, Reason } from "./reason.ts";
import { type Lack, SupplyOrders, type Values } from "./supply-orders.ts";
import { theOperations } from "./wording.ts";

// A core is a few operations that are not linearizable, and `relaxed` also has all other possible writes. A lack is a value that
// some order needs once more than its `supply`, which is the number of those writes that can set it in time.

const clausesMax = 3;

/**
 * Explains by counting why a register's core has no order: every order needs some value more often than operations outside the
 * core set it. Returns `undefined` if counting is inconclusive.
 */
export function reasonOfSupply(core: OperationList, relaxed: OperationList, words: Values): Reason {
  if (core.some(({ outcome }) => outcome === "maybe")) return undefined;
  const lacks = new SupplyOrders(core, relaxed, words).lacks();
  if (lacks === null || lacks.length === 0) return undefined;
  const clauses = merge(lacks).map(describe);
  const lacking = clauses.length <= clausesMax ? clauses.join("; or ") : describeMany(lacks);
  return `in any order of ${theOperations(core)}, ${lacking}`;
}

/** Keeps one lack per value and supply, with its cas only if all merged lacks have the same one. */
function merge(lacks: readonly Lack[]): readonly Lack[] {
  const merged = new Map<string, Lack>();
  for (const lack of lacks) {
    const name = lack.value === null ? `but ${lack.cas}` : `${lack.supply} ${lack.value}`;
    const known = merged.get(name) ?? lack;
    merged.set(name, known.cas === lack.cas ? known : { ...lack, cas: null });
  }
  return [...merged.values()];
}

function describe({ value, supply, cas }: Lack): string {
  if (value === null)
    return `a value other than ${cas} must be set, but no operation that sets one had been called in time`;
  const often = supply === 0 ? "" : supply === 1 ? " twice" : ` ${supply + 1} times`;
  const forCas = cas === null ? "" : ` (also for the cas ${cas})`;
  const called =
    supply === 0
      ? "no other operation that sets it"
      : `only ${supply === 1 ? "one such operation" : `${supply} such operations`}`;
  return `${value} must be set${often} by other operations${forCas}, but ${called} had been called in time`;
}

function describeMany(lacks: readonly Lack[]): string {
  const values = [...new Set(lacks.flatMap(({ value }) => value ?? []))].sort();
  const which = values.length === 1 ? values[0] : `one of ${values.join(", ")}`;
  return `other operations must set ${which} more often than those called in time can`;
}
