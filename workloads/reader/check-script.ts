import { type Finding, unexpected } from "../yaml/finding.ts";
import { findSchemaProblems } from "../yaml/schema-problems.ts";
import { formatDuration, parseExactMs } from "../yaml/units.ts";
import { isMapping, type Mapping } from "../yaml/yaml-source.ts";
import type { NemesisContext } from "./nemesis-context.ts";
import { scriptSchema } from "./script-schema.ts";

/** The cluster and run that a script is validated against. */
export type ScriptContext = NemesisContext & { readonly nodes: readonly string[] };

/**
 * Applies the rules for random faults to a script: each fault must fit this cluster and this run, and may declare only what is
 * possible for its type. Takes the unvalidated steps.
 */
export function* checkScript(
  script: readonly unknown[],
  { faults, nodes, durationMs }: ScriptContext,
): Generator<Finding> {
  const steps = script.filter(isMapping);
  const kinds = new Set(steps.map(({ fault }) => fault));
  const asked = [...faults.values()].filter(({ name }) => kinds.has(name));
  yield* findSchemaProblems({ script }, scriptSchema(asked, nodes));
  yield* checkIds(script);
  const injected = steps.filter(({ action }) => action === "inject");
  const isLate = injected.every((step) => momentOf(step) >= (durationMs ?? Number.NaN));
  if (durationMs === undefined || injected.length === 0 || !isLate) return;
  const expected = `at least one fault before the end of the run (${formatDuration(durationMs)})`;
  const first = injected[0] as Mapping;
  yield unexpected(["script", script.indexOf(first), "at"], expected, first["at"]);
}

/** Every fault needs a unique id, which a later step uses to heal it. */
function* checkIds(script: readonly unknown[]): Generator<Finding> {
  const begun = new Map<string, Mapping>();
  const entries = [...script.entries()].flatMap(([at, step]) =>
    isMapping(step) && typeof step["id"] === "string" ? [{ at, step, id: step["id"] }] : [],
  );
  for (const { at, step, id } of entries) {
    if (step["action"] !== "inject") continue;
    if (begun.has(id)) yield unexpected(["script", at, "id"], "a unique id", id);
    begun.set(id, step);
  }
  for (const { at, step, id } of entries) {
    if (step["action"] !== "heal") continue;
    const injection = begun.get(id);
    if (injection !== undefined && momentOf(step) < momentOf(injection)) {
      const expected = `a time at or after the injection of ${id} (${injection["at"]})`;
      yield unexpected(["script", at, "at"], expected, step["at"]);
    }
  }
}

/** The step's time in milliseconds since the start of the run, or NaN if it is not a valid time. */
function momentOf({ at }: Mapping): number {
  return typeof at === "string" ? parseExactMs(at) : Number.NaN;
}
