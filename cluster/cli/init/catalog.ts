import { existsSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { parseDocument } from "yaml";
import { mappingIn } from "../../../workloads/src/yaml/yaml-source.ts";
import { nameAfterFile, type Template } from "../../applications/init/template.ts";
import { projectRoot } from "../../interfaces/utilities/project.ts";
import { typedCommand } from "../../run/planning/repeat-command.ts";
import { readExtended } from "../../systems/merge-files.ts";

/** Jepsen's usual tests. Each is a workload in SQL, and `redis.yaml` has its requests in Redis's protocol. */
export const catalogNames: readonly string[] = [
  ...["register", "set", "counter", "bank", "append", "long-fork", "monotonic", "sequential"],
  ...["comments", "upsert", "delete", "unique-ids", "queue", "lock", "semaphore"],
];

const sourceOf = (name: string): string => `workloads/catalog/${name}.yaml`;

export function catalogText(name: string): string {
  return readFileSync(join(projectRoot, sourceOf(name)), "utf8");
}

export const catalogTemplates: ReadonlyMap<string, Template> = new Map(
  catalogNames.map((name): [string, Template] => [
    name,
    {
      sources: [sourceOf(name)],
      file: `${name}.yaml`,
      fill: (text, file) =>
        nameAfterFile(name)(protocolNextTo(file) === "redis" ? forRedis(name, text) : text, file),
      next: (file) => [...preparation(file), typedCommand("try", file), typedCommand("run", file)],
    },
  ]),
);

const systemNextTo = (file: string): string => join(dirname(file), "system.yaml");

/** The system file is only scanned, because it may be unfinished. Redis needs no `connection`, so its name has to do. */
function protocolNextTo(file: string): unknown {
  if (!existsSync(systemNextTo(file))) return undefined;
  const written = mappingIn(readExtended(systemNextTo(file)).value);
  const isRedis = /redis|valkey|\b6379\b/i.test(JSON.stringify(written));
  return mappingIn(written["connection"])["protocol"] ?? (isRedis ? "redis" : undefined);
}

function preparation(file: string): string[] {
  const system = systemNextTo(file);
  if (!existsSync(system)) return [typedCommand("init", "system", system, "--from", "postgres")];
  if (protocolNextTo(file) !== undefined) return [];
  return [
    `# Add \`connection: { protocol: postgres }\` or \`mysql\` to ${system}, or replace the SQL in ${file}.`,
  ];
}

function forRedis(name: string, text: string): string {
  const workload = parseDocument(text);
  const key = workload.hasIn(["system", "journeys"]) ? "journeys" : "operations";
  workload.deleteIn(["system", "connection"]);
  workload.setIn(["system", key], parseDocument(catalogText("redis")).get(name));
  return workload.toString({ lineWidth: 0 }).replaceAll("[ ", "[").replaceAll(" ]", "]");
}
