import { withServices } from "../../../cluster/interfaces/topology.ts";
import { mapValues } from "../../../cluster/interfaces/utilities/callbacks.ts";
import { marks } from "../../../nemesis/effect.ts";
import type { Fault } from "../../../nemesis/fault.ts";
import { faultNamed } from "../../../nemesis/known-faults.ts";
import { type Diagnostic, unexpected } from "../yaml/diagnostic.ts";
import {
  type KeySchemas,
  listOf,
  mapping,
  nonEmptyListOf,
  oneOf,
  type Schema,
  whenTagIs,
} from "../yaml/schema.ts";
import { findSchemaProblems } from "../yaml/schema-problems.ts";
import { formatDuration, parseExactMs } from "../yaml/units.ts";
import { isMapping, type Mapping } from "../yaml/yaml-source.ts";
import type { NemesisContext } from "./nemesis-context.ts";

/** The cluster and run that a script is validated against. Here, each step has a time in `at`, as in a run's `schedule.yaml`. */
export type ScriptContext = NemesisContext & { readonly nodes: readonly string[] };

/**
 * Applies the rules for random faults to a script: each fault must fit this cluster and this run, and may declare only what is
 * possible for its type. Takes the unvalidated steps.
 */
export function* checkScript(
  script: readonly unknown[],
  { faults, nodes, durationMs, topology }: ScriptContext,
): Generator<Diagnostic> {
  const steps = script.filter(isMapping);
  const kinds = new Set(steps.map(({ fault }) => fault));
  const used = [...kinds].flatMap((name) => faultNamed(name, faults) ?? []);
  yield* findSchemaProblems({ script }, scriptSchema(used, nodes, withServices(nodes, topology)));
  yield* checkIds(script);
  const injected = steps.filter(({ action }) => action === "inject");
  const isLate = injected.every((step) => momentOf(step) >= (durationMs ?? Number.NaN));
  if (durationMs === undefined || injected.length === 0 || !isLate) return;
  const expected = `at least one fault before the end of the run (${formatDuration(durationMs)})`;
  const first = injected[0] as Mapping;
  yield unexpected(["script", script.indexOf(first), "at"], expected, first["at"]);
}

/** Every fault needs a unique id, which a later step uses to heal it. */
function* checkIds(script: readonly unknown[]): Generator<Diagnostic> {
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

/**
 * The schema of script steps for each fault type, in a cluster of these nodes. It applies to a `nemesis:` mapping in addition
 * to `nemesisSchema`, which does not know the nodes.
 */
function scriptSchema(
  faults: readonly Fault[],
  nodes: readonly string[],
  entries: readonly string[],
): Schema {
  const instances = faults.map((fault) =>
    whenTagIs("fault", fault.name, {
      instance: instanceSchema(fault, fault.onClientTraffic ? entries : nodes),
    }),
  );
  return { properties: { script: { items: { allOf: instances } } } };
}

function instanceSchema(fault: Fault, nodes: readonly string[]): Schema {
  const detail = fault.detail?.(nodes);
  const names = Object.keys(detail ?? {}).join(", ");
  const title = names === "" ? "an empty mapping" : `a mapping with ${names}`;
  const keys = {
    targets: nonEmptyListOf("a list of nodes", oneOf(nodes)),
    detail: detail ? mapping(title, detail as KeySchemas) : { title: "a mapping", type: "object" },
    effect: effectSchema(nodes),
  };
  return mapping("a mapping with targets, detail and effect", keys, "targets");
}

function effectSchema(nodes: readonly string[]): Schema {
  const node = oneOf(nodes);
  const link = mapping("a mapping with from and to", { from: node, to: node }, "from", "to");
  const setting = { title: "a mapping with offsetMs and rate", type: "object" };
  const skew = mapping("a mapping with node and setting", { node, setting }, "node", "setting");
  const lists = {
    nodes: listOf("a list of nodes", node),
    links: listOf("a list of links", link),
    clocks: listOf("a list of clocks", skew),
  };
  return mapping(
    "a mapping of the fault's effects",
    mapValues(marks, (kind) => lists[kind]),
  );
}
