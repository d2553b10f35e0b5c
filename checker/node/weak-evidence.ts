import { type Operations, outcomes } from "../history/operations.ts";

/** `no-outcomes`: no operation has a known outcome. `no-reads`: only writes have one. Any order explains such a history. */
export type WeakEvidence = "no-outcomes" | "no-reads";

const writes: ReadonlySet<unknown> = new Set(["write", "put", "append", "add", "enqueue"]);
/** A write in these models can be refused, so its success says something about the state. */
const conditional: ReadonlySet<unknown> = new Set(["versioned-kv", "fenced-lock"]);

/** Returns undefined if some operation observed the state, or if there are no operations. */
export function weakEvidenceOf(
  { count, outcome, f, functions }: Operations,
  model: string | null,
): WeakEvidence | undefined {
  let found: WeakEvidence | undefined = count === 0 ? undefined : "no-outcomes";
  for (let row = 0; row < count; row++) {
    if (outcome[row] !== outcomes.ok && outcome[row] !== outcomes.refused) continue;
    if (conditional.has(model) || !writes.has(functions[f[row] ?? 0])) return undefined;
    found = "no-reads";
  }
  return found;
}
