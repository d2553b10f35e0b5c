import type { Diagnostic } from "../yaml/diagnostic.ts";
import { WorkloadError } from "../yaml/workload-error.ts";
import { isMapping, listIn, mappingIn, type YamlSource } from "../yaml/yaml-source.ts";

/** The kinds of YAML file that a user can write. */
export type FileKind = "workload" | "campaign" | "schedule" | "system";

/** `keys` are those that no other kind has, except that a workload and a system both have `check`, `rate` and `groups`. */
const kinds = {
  workload: {
    keys: "search trials randomStreams options clients clientsMax groups phases repeat route rate fitRate arrivals collisions timeout patientClients heldLocks readers pauses keys nemesis after check",
    needs: "name, system, operations and check",
    command: "whitewater run FILE",
  },
  campaign: {
    keys: "workloads systems images schedules bugs exclude seeds budget exploreParts maxVacuous keep expect ping notify shrink reportUrl",
    needs: "name, workloads and seeds",
    command: "whitewater campaign FILE",
  },
  schedule: {
    keys: "faults script every quiet overlap sequential gap episodes swarm faultLimits end",
    needs: "faults or script",
    command: "whitewater run WORKLOAD --nemesis FILE",
  },
  system: {
    keys: "bin image compose kubernetes ignore extends command local consistency auth users journeys commands admin user env files data versions variants port setup restart leader delivery order changes isolation groups retention compaction processing compareReplicas conflicts permits amount survives failover durableTerms states restartAll maintenance timeouts ready headers connection tls client fail errorIf tryNextNode logs version maxValueSize assertions network check rate roles entry load drained explore learn stores standIns services needs zones zoneLatency shards spares join leave members joinCommand",
    needs: "system, image, port, model and operations",
    command: "whitewater run FILE",
  },
} as const;
const names = Object.keys(kinds) as FileKind[];

const aboutCompose =
  "this is a Compose file: write a system file that sets compose to this file and has either entry (an application) or nodes (a cluster)";

function isCompose(value: unknown): boolean {
  const { services, system, compose, extends: base } = mappingIn(value);
  return isMapping(services) && (system ?? compose ?? base) === undefined;
}

/**
 * Identifies a file's kind by its keys. If that fails, throws a `WorkloadError` that lists the file's keys and what each kind
 * needs.
 */
export function fileKindOf({ value, locate }: YamlSource): FileKind {
  if (isCompose(value)) throw new WorkloadError([locate({ path: [], message: aboutCompose })]);
  const kind = kindByKeys(value);
  if (kind !== undefined) return kind;
  // A workload with a system file and a model file needs no key of its own. A system has a mapping or names as operations.
  if (listIn(mappingIn(value)["operations"]).some(isMapping)) return "workload";
  const got = Object.keys(mappingIn(value)).join(", ") || "no keys";
  const needs = names.map((name) => `a ${name} needs ${kinds[name].needs}`).join("; ");
  const message = `expected a workload, campaign, schedule or system, got ${got}: ${needs}`;
  throw new WorkloadError([locate({ path: [], message })]);
}

/** If a file is certainly not of the `expected` kind, reports its real kind and the command that takes it. */
export function findOtherKind(value: unknown, expected: FileKind): Diagnostic[] {
  if (isCompose(value)) return [{ path: [], message: aboutCompose }];
  const kind = kindByKeys(value);
  if (kind === undefined || kind === expected) return [];
  const got = `got a ${kind} (it has ${keysOf(value, kind).join(", ")})`;
  const message = `expected a ${expected}, ${got}; use it with \`${kinds[kind].command}\``;
  return [{ path: [], message }];
}

/** The kind that has most of the file's keys. */
function kindByKeys(value: unknown): FileKind | undefined {
  // A list holds the addresses of running nodes. In a workload, `nodes` is a number.
  if (Array.isArray(mappingIn(value)["nodes"])) return "system";
  let found: FileKind | undefined;
  for (const name of names) {
    if (keysOf(value, name).length > keysOf(value, found).length) found = name;
  }
  return found;
}

function keysOf(value: unknown, kind: FileKind | undefined): string[] {
  const known = kind === undefined ? [] : kinds[kind].keys.split(" ");
  // A system file has its own name in `system`, and no `name`.
  if (kind === "workload" && "name" in mappingIn(value)) known.push("system");
  return Object.keys(mappingIn(value)).filter((key) => known.includes(key));
}
