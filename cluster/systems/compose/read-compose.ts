import { existsSync } from "node:fs";
import { join, parse } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { type Problem, throwIfAny } from "../../../workloads/yaml/workload-error.ts";
import { listIn, mappingIn } from "../../../workloads/yaml/yaml-source.ts";
import type { ComposeTopology, ContainerPlan, NodeContainer } from "../../interfaces/container.ts";
import type { NodeName } from "../../interfaces/node-env.ts";
import type { System } from "../system.ts";
import { ComposeSource } from "./compose-source.ts";
import { convertService, type Service } from "./convert-service.ts";
import { healthOf, healthyWithinMs } from "./health.ts";
import { readPlaces } from "./networks.ts";
import { areNodesRestarted, sideRestarts } from "./restart.ts";
import { dependenciesOf, readStartsAfter } from "./starts-after.ts";

/** The services of a Compose file: the system's nodes and the side services. */
export type Compose = Pick<System, "parts" | "variables"> & {
  readonly run: Pick<ContainerPlan, "images" | "ownImages">;
  readonly containers: Readonly<Record<NodeName, NodeContainer>>;
  readonly isRestarted: boolean;
  /** The longest time that a health check allows a service to take. */
  readonly healthyWithinMs: number;
  readonly topology: ComposeTopology;
  /** Errors. Any of them makes the other fields unusable. */
  readonly problems: readonly Problem[];
  /** Differences from how Compose would run the file. */
  readonly notes: readonly Problem[];
};

type Choice = {
  /** The services that are tested, and are n1, n2, ... in a run. */
  readonly nodes: readonly string[];
  /** The keys and side services to leave out. */
  readonly ignored: readonly string[];
  /** For a copy stored with a run: that run's variables. */
  readonly kept?: System["variables"] | undefined;
};

/** Reads a Compose file. Throws a `WorkloadError` when it is not YAML, or needs `include`. */
export function readCompose(file: string, text: string, { nodes, ignored, kept }: Choice): Compose {
  const source = new ComposeSource(file, text, kept);
  checkTopLevel(source, ignored);
  throwIfAny(source.problems);
  const known = source.names("services");
  for (const name of nodes.filter((name) => !known.includes(name))) {
    source.refuse(
      ["services"],
      `services: the system file names ${name}, but the services are: ${known.join(", ") || "none"}`,
    );
  }
  const services = nodes
    .filter((name) => known.includes(name))
    .map((name) => convertService(source, name, ignored));
  const sidecars = chooseSideServices(source, services, ignored);
  const all = [...services, ...sidecars];
  /** Nodes are renamed to n1, n2, ... Other services keep their names. */
  const nameOf = (name: string): string => {
    const at = nodes.indexOf(name);
    return at === -1 ? name : `n${at + 1}`;
  };
  for (const { name } of all) {
    const other = all.find((other) => other.name !== name && nameOf(other.name) === name);
    if (other === undefined) continue;
    const message = `${name}: Whitewater uses this name for the node ${other.name}. Rename the service`;
    source.refuse(["services", name], message);
  }
  const startsAfter = readStartsAfter(source, all);
  const waitedFor = new Set(
    [...startsAfter.values()]
      .flat()
      .flatMap(({ name, until }) => (until === "healthy" ? name : [])),
  );
  const checks = new Map(all.map((one) => [one, healthOf(source, one, waitedFor.has(one.name))]));
  const containerOf = (service: Service): NodeContainer => {
    const health = checks.get(service);
    return { ...service.container, ...sharedDisksOf(service, all), ...(health && { health }) };
  };
  noteOverride(source, file);
  return {
    run: imagesOf(services, nameOf),
    containers: Object.fromEntries(
      services.map((service) => [nameOf(service.name), containerOf(service)]),
    ),
    isRestarted: areNodesRestarted(source, services),
    healthyWithinMs: Math.max(0, ...[...checks.values()].map(healthyWithinMs)),
    topology: {
      ...readPlaces(source, all, nameOf),
      sidecars: sidecars.map((service) => ({
        name: service.name,
        images: [service.image],
        container: containerOf(service),
        restarts: sideRestarts(source, service),
      })),
      startsAfter: Object.fromEntries(
        [...startsAfter].map(([name, waits]) => [
          nameOf(name),
          waits.map((wait) => ({ ...wait, name: nameOf(wait.name) })),
        ]),
      ),
    },
    parts: source.parts,
    variables: source.used,
    problems: source.problems,
    notes: source.notes,
  };
}

function sharedDisksOf(
  service: Service,
  all: readonly Service[],
): Pick<NodeContainer, "sharedDisks"> {
  const shared = Object.entries(service.container.disks ?? {}).flatMap(([path, { name }]) => {
    const mounts = ({ container }: Service): boolean =>
      Object.values(container.disks ?? {}).some((disk) => disk.name === name);
    const others = all.filter((other) => other !== service && mounts(other));
    return others.length === 0 ? [] : [[path, others.map((other) => other.name)] as const];
  });
  return shared.length === 0 ? {} : { sharedDisks: Object.fromEntries(shared) };
}

function imagesOf(
  [first, ...others]: readonly Service[],
  nameOf: (service: string) => NodeName,
): Compose["run"] {
  const own = others
    .filter(({ image }) => !isDeepStrictEqual(image, first?.image))
    .map(({ name, image }) => [nameOf(name), [image]] as const);
  return {
    images: first === undefined ? [] : [first.image],
    ...(own.length === 0 ? {} : { ownImages: Object.fromEntries(own) }),
  };
}

const sections = ["services", "networks", "volumes", "configs", "secrets"];

function checkTopLevel(source: ComposeSource, ignored: readonly string[]): void {
  source.noteOtherKeys([], ["version", "name", "include", ...sections, ...ignored]);
  for (const name of Object.keys(mappingIn(source.peek("services")))) {
    if (!name.startsWith("x-") || ignored.includes(name)) continue;
    source.note(
      ["services", name],
      `${name} is ignored: a name that starts with x- is an extension`,
    );
  }
  if (listIn(source.peek("include")).length === 0 || ignored.includes("include")) return;
  // A stored run may have gone without the included files, and must still run again.
  if (source.isKept) source.noteUnused(["include"]);
  else {
    const message =
      "include is not supported. Merge the files with `docker compose config -o merged.yaml` and use that file, " +
      "or write `ignore: [include]` in the system file to run without the included services";
    source.refuse(["include"], message);
  }
}

/** Compose merges the override file automatically when no file is named on its command line. */
function noteOverride(source: ComposeSource, file: string): void {
  const { dir, name, ext } = parse(file);
  const other = `${name}.override${ext}`;
  if (existsSync(join(dir, other)))
    source.note([], `${other} is ignored: Whitewater reads only this Compose file`);
}

/**
 * The services that run next to the nodes: those without a profile, those with a profile of a node or of
 * `COMPOSE_PROFILES`, and those that a running service requires.
 */
function chooseSideServices(
  source: ComposeSource,
  nodes: readonly Service[],
  ignored: readonly string[],
): Service[] {
  const profilesOf = (name: string): string[] =>
    listIn(source.read("services", name, "profiles")).map(String);
  const active = [
    ...(source.variable("COMPOSE_PROFILES") ?? "").split(",").map((name) => name.trim()),
    ...nodes.flatMap(({ name }) => profilesOf(name)),
  ];
  const isEnabled = (name: string): boolean => {
    const profiles = profilesOf(name);
    return profiles.length === 0 || [...profiles, "*"].some((one) => active.includes(one));
  };
  const requiredBy = (service: Service): string[] =>
    dependenciesOf(service).flatMap(({ name, isOptional }) => (isOptional ? [] : name));
  const candidates = source
    .names("services")
    .filter((name) => !ignored.includes(name) && !nodes.some((node) => node.name === name));
  const wanted = new Set([...candidates.filter(isEnabled), ...nodes.flatMap(requiredBy)]);
  const chosen: Service[] = [];
  // The loop also visits the names that it adds.
  for (const name of wanted) {
    if (!candidates.includes(name)) continue;
    // The nodes may do without a service that cannot run as it is written.
    const service = source.attempt(
      () => convertService(source, name, ignored),
      ({ message }) => source.note(["services", name], `${name} is ignored: ${message}`),
    );
    if (service === null) continue;
    chosen.push(service);
    for (const other of requiredBy(service)) wanted.add(other);
  }
  return chosen;
}
