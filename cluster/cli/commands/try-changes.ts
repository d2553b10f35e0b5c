// What `try --watch` compares: the files that start another attempt, and the deployment that needs another boot.

import { readdirSync, statSync } from "node:fs";
import { dirname, join, resolve, sep } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { parse } from "yaml";
import { runsFolder } from "../../../reports/store/runs-folder.ts";
import type { NodePlace } from "../../interfaces/container.ts";
import { containersOf } from "../../interfaces/deployment.ts";
import type { ImageBuild } from "../../interfaces/image-build.ts";
import { nodeNames } from "../../interfaces/topology.ts";
import { buildContextEntries } from "../../interfaces/utilities/build-context.ts";
import { programFiles } from "../../systems/archive/program-files.ts";
import type { SystemFile } from "../../systems/system-file.ts";

/** What editors and other tools write into a folder of sources. */
const byProduct = /(^|[/\\])([.#]|__pycache__|node_modules)|(~|\.log|\.out)$/;

/** Changes whenever a file is saved, also by a rename. Null for a folder or a missing file. */
export function stampOf(path: string): string | null {
  try {
    const stats = statSync(path);
    return stats.isFile() ? `${path} ${stats.ino} ${stats.size} ${stats.mtimeMs}` : null;
  } catch {
    return null; // Reading the system reports a file that it needs.
  }
}

/** The content of a folder is not among them, because an attempt may write there and would start the next one. */
export function watchedFiles(system: SystemFile): string[] {
  return [
    ...system.sources,
    ...yamlFiles(system).map((path) => join(dirname(path), ".env")),
    ...system.programs.flatMap(programFiles),
    ...buildsOf(system).map(({ build, dockerfile = "Dockerfile" }) => resolve(build, dockerfile)),
  ];
}

/** Two systems with the same fingerprint can use the same running nodes. */
export function deploymentFingerprint(system: SystemFile, runDir: string): string {
  const { deployment, effectRoutes = [] } = system;
  // The system has these only as functions that send requests or run programs.
  const { ready, roles, kubernetes, local, env, setup, standIns } = parse(system.text);
  const plan = containersOf(system);
  const nodes = placesOf(system).map((place) => [
    deployment.kind !== "external" && deployment.kind !== "local" && deployment.setup(place),
    plan?.containerOf(place),
    plan?.localOf?.({ ...place, port: 1, addresses: place.nodes, folder: "." }),
  ]);
  // A build context often contains the system file and the logs of Whitewater.
  const own = [...yamlFiles(system), runDir, resolve(runsFolder())];
  const stamps = deployedFiles(system)
    .filter((path) => !own.some((one) => path === one || path.startsWith(one + sep)))
    .flatMap((path) => stampOf(path) ?? []);
  const ofLocal = deployment.kind === "local" && [local, env, setup, standIns];
  const all = [
    deployment,
    nodes,
    ready,
    roles,
    kubernetes,
    ofLocal,
    effectRoutes.length > 0,
    stamps,
  ];
  // A `place` has a line number, which moves with any edit above it.
  return JSON.stringify(all, (key, value) => (key === "place" ? undefined : value));
}

/** Moves the edited operations and journeys to the front, so that their responses do not wait for the others. */
export function withEditedFirst(system: SystemFile, previous: SystemFile): SystemFile {
  const [now, before] = [parse(system.text), parse(previous.text)];
  const all = [...system.customOperations];
  const edited = all.filter(([f, { journey }]) => {
    const [key, name] = journey ? ["journeys", journey.name] : ["operations", f];
    return !isDeepStrictEqual(now[key]?.[name], before[key]?.[name]);
  });
  return { ...system, customOperations: new Map([...edited, ...all]) };
}

function yamlFiles({ parts }: SystemFile): string[] {
  return parts.filter(({ holds }) => holds === "yaml").map(({ path }) => path);
}

function placesOf(system: SystemFile): NodePlace[] {
  const nodes = nodeNames(system.nodesDefault, system);
  return nodes.map((node) => ({ node, nodes, ip: "192.0.2.1" }));
}

function buildsOf(system: SystemFile): ImageBuild[] {
  const plan = containersOf(system);
  const users = [plan, plan?.client, ...(plan?.topology?.sidecars ?? [])];
  return [...users.map((user) => user?.images ?? []), ...Object.values(plan?.ownImages ?? {})]
    .flat()
    .filter((image) => "build" in image);
}

/** The files that a driver reads when it boots the system. */
function deployedFiles(system: SystemFile): string[] {
  const plan = containersOf(system);
  const copies = [
    ...placesOf(system).map((place) => plan?.containerOf(place)),
    ...(plan?.topology?.sidecars ?? []).map(({ container }) => container),
  ].flatMap((container) => container?.copies ?? []);
  return [
    ...copies.flatMap(({ from, files }) => filesIn(from, files && (() => files))),
    ...buildsOf(system).flatMap(({ build, dockerfile = "Dockerfile" }) => [
      resolve(build, dockerfile),
      ...filesIn(build, buildContextEntries),
    ]),
    ...system.parts.flatMap(({ path, holds }) => (holds === "kubernetes" ? filesIn(path) : [])),
    // Each attempt starts the client program again, unless it runs in a container.
    ...system.programs.filter((one) => plan?.client || one !== system.client).flatMap(programFiles),
  ];
}

function filesIn(path: string, list?: ((folder: string) => readonly string[]) | null): string[] {
  try {
    const names = list?.(path) ?? readdirSync(path, { recursive: true, encoding: "utf8" });
    return names.filter((name) => !byProduct.test(name)).map((name) => join(path, name));
  } catch {
    return [path]; // It is a file, or the boot reports it.
  }
}
