import type { Mark } from "../../nemesis/effect.ts";
import type { Fault } from "../../nemesis/fault.ts";
import { mapping, oneOf, type Schema } from "../yaml/schema.ts";

/**
 * The schema of script steps for each fault type, in a cluster of these nodes. It applies to a `nemesis:` mapping in addition
 * to `nemesisSchema`, which does not know the nodes.
 */
export function scriptSchema(faults: Iterable<Fault>, nodes: readonly string[]): Schema {
  const effect = effectSchema(nodes);
  const instances = [...faults].map((fault) => ({
    if: { required: ["fault"], properties: { fault: { const: fault.name } } },
    // biome-ignore lint/suspicious/noThenProperty: a keyword of JSON Schema
    then: { properties: { instance: instanceSchema(fault, nodes, effect) } },
  }));
  return { properties: { script: { items: { allOf: instances } } } };
}

function instanceSchema(fault: Fault, nodes: readonly string[], effect: Schema): Schema {
  const detail = fault.detail?.(nodes);
  const names = Object.keys(detail ?? {}).join(", ");
  const keys = {
    targets: { ...listOf("nodes", oneOf(nodes)), minItems: 1 },
    detail:
      detail === undefined
        ? { title: "a mapping", type: "object" }
        : mapping(names === "" ? "an empty mapping" : `a mapping with ${names}`, detail as Keys),
    effect,
  };
  return mapping("a mapping with targets, detail and effect", keys, "targets");
}

type Keys = Readonly<Record<string, Schema>>;

function effectSchema(nodes: readonly string[]): Schema {
  const node = oneOf(nodes);
  const some = listOf("nodes", node);
  const link = mapping("a mapping with from and to", { from: node, to: node }, "from", "to");
  const links = listOf("links", link);
  const setting = { title: "a mapping with offsetMs and rate", type: "object" };
  const skew = mapping("a mapping with node and setting", { node, setting }, "node", "setting");
  const marks: Readonly<Record<Mark, Schema>> = {
    down: some,
    paused: some,
    cut: links,
    skewed: listOf("clocks", skew),
    slow: links,
    lossy: links,
    reset: links,
    disks: some,
    away: some,
    leads: some,
    ordered: some,
    retired: some,
    forgets: some,
  };
  return mapping("a mapping of the fault's effects", marks);
}

function listOf(what: string, items: Schema): Schema {
  return { title: `a list of ${what}`, type: "array", items };
}
