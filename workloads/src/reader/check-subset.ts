import {
  leaderNames,
  reservedNames,
  selectors,
} from "../../../cluster/interfaces/selector-words.ts";
import { labelOf, type Topology } from "../../../cluster/interfaces/topology.ts";
import { isRelative, isSubset, subsetKeys, subsetName } from "../../../nemesis/targets/subsets.ts";
import { type Diagnostic, type Path, unexpected } from "../yaml/diagnostic.ts";
import { mapping, oneOf } from "../yaml/schema.ts";
import { findSchemaProblems } from "../yaml/schema-problems.ts";
import { isMapping, listIn } from "../yaml/yaml-source.ts";
import type { NemesisContext } from "./nemesis-context.ts";

const name = { title: "a name", type: ["string", "integer"] };

/** Refuses a service of an application that gets no faults, or whose name is also a selector. */
export function* checkServices(
  value: unknown,
  path: Path,
  { roles = {}, application }: Partial<Topology> = {},
): Generator<Diagnostic> {
  for (const one of application ? [value].flat(2) : []) {
    const given = String(isSubset(one) ? one.role : one);
    const service = labelOf(roles, given) ?? given;
    if (one === service && reservedNames.includes(service) && service in roles)
      yield { path, message: `${one} is also a selector. For the service, write { role: ${one} }` };
    else if (application?.standIns?.includes(service))
      yield {
        path,
        message: `${given} is a stand-in, so it can only be the \`callee\` of a fault`,
      };
    else if (application?.excluded.includes(service))
      yield {
        path,
        message: `${given} gets no faults, because services.${service}.faults is false`,
      };
  }
}

/** Checks the selectors with a role, shard or zone in a parameter. A list is a random choice, so it allows no `each`. */
export function* checkSubsets(
  value: unknown,
  path: Path,
  topology: NemesisContext["topology"],
  allowsEach = true,
): Generator<Diagnostic> {
  for (const [at, entry] of listIn(value).entries())
    yield* checkSubsets(entry, [...path, at], topology, path.includes("groups"));
  if (!isMapping(value)) return;
  const pick = oneOf([
    // A surplus depends on the quorums of the whole system.
    ...selectors.filter((word) => !word.endsWith("-surplus")),
    ...(allowsEach && !isRelative(value) ? ["each"] : []),
    ...leaderNames,
  ]);
  const schema = mapping("a selector", {
    role: name,
    shard: name,
    zone: name,
    peers: name,
    callers: name,
    pick,
  });
  const problems = findSchemaProblems(value, schema);
  yield* problems.map((one) => ({ ...one, path: [...path, ...one.path] }));
  if (problems.length > 0) return;
  if (!isSubset(value))
    yield { path, message: `expected one of the keys ${subsetKeys.join(", ")}` };
  if (topology === undefined) return;
  const services = Object.keys((topology.application && topology.roles) ?? {});
  if ("callers" in value && !services.includes(String(value["callers"])))
    yield unexpected(
      [...path, "callers"],
      "a service of an application",
      value["callers"],
      services,
    );
  const lists: (readonly string[])[] = [];
  for (const key of ["role", "zone"] as const) {
    if (!(key in value)) continue;
    const declared = new Map(Object.entries(topology[`${key}s`] ?? {}));
    const nodes = declared.get(String(value[key]));
    const known = [...declared.keys()];
    if (nodes !== undefined) lists.push(nodes);
    else if (known.length === 0)
      yield { path: [...path, key], message: `${key}: the system declares no \`${key}s\`` };
    else yield unexpected([...path, key], `one of ${known.join(", ")}`, value[key], known);
  }
  const [ofRole, ofZone] = lists;
  if (ofZone?.every((node) => !ofRole?.includes(node)))
    yield { path, message: `${subsetName(value)} has no nodes` };
}
