import { readFileSync } from "node:fs";
import { join } from "node:path";
import { projectRoot } from "../../../cluster/interfaces/utilities/project.ts";
import type { Diagnostic } from "../yaml/diagnostic.ts";
import { WorkloadError } from "../yaml/workload-error.ts";
import { isMapping, listIn, mappingIn, type YamlSource } from "../yaml/yaml-source.ts";

/** The kinds of YAML file that a user can write. */
export type FileKind = "workload" | "campaign" | "schedule" | "system";

const kinds = {
  workload: { needs: "name, system, operations and check", command: "whitewater run FILE" },
  campaign: { needs: "name, workloads and seeds", command: "whitewater campaign FILE" },
  schedule: { needs: "faults or script", command: "whitewater run WORKLOAD --nemesis FILE" },
  system: { needs: "system, image, port, model and operations", command: "whitewater run FILE" },
} as const;
const names = Object.keys(kinds) as FileKind[];

let keysByKind: Record<FileKind, readonly string[]> | undefined;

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
  const foreign = keysOf(value, kind).filter((key) => !keysOf(value, expected).includes(key));
  const got = `got a ${kind} (it has ${foreign.join(", ") || "a list of nodes"})`;
  const message = `expected a ${expected}, ${got}; use it with \`${kinds[kind].command}\``;
  return [{ path: [], message }];
}

/** The kind that has most of the file's keys. A key that two kinds share counts half for each. */
function kindByKeys(value: unknown): FileKind | undefined {
  // A list holds the addresses of running nodes. In a workload, `nodes` is a number.
  if (Array.isArray(mappingIn(value)["nodes"])) return "system";
  // A system file has its own name in `system`, and no `name`.
  if ("name" in mappingIn(value) && "system" in mappingIn(value)) return "workload";
  const kindsWith = (key: string) => names.filter((name) => keysOf(value, name).includes(key));
  const scoreOf = (name: FileKind) =>
    keysOf(value, name).reduce((sum, key) => sum + 1 / kindsWith(key).length, 0);
  const highest = Math.max(...names.map(scoreOf));
  const best = names.filter((name) => scoreOf(name) === highest);
  return best.length === 1 ? best[0] : undefined;
}

function keysOf(value: unknown, kind: FileKind): string[] {
  keysByKind ??= readKeys();
  const known = keysByKind[kind];
  return Object.keys(mappingIn(value)).filter((key) => known.includes(key));
}

/** The published schemas have the keys of every kind, including those whose readers this folder must not import. */
function readKeys(): Record<FileKind, string[]> {
  const read = (name: string) =>
    JSON.parse(readFileSync(join(projectRoot, "workloads", `${name}.schema.json`), "utf8"));
  const workload = read("workload");
  return {
    workload: Object.keys(workload.properties),
    campaign: Object.keys(read("campaigns/campaign").properties),
    schedule: Object.keys(workload.definitions.nemesis.properties),
    system: Object.keys({
      ...read("systems/system").properties,
      ...read("systems/program").properties,
    }),
  };
}
