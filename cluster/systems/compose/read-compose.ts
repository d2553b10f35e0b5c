import { existsSync } from "node:fs";
import { basename } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { nodesMax } from "../../../workloads/src/reader/registries.ts";
import { type Problem, throwIfAny } from "../../../workloads/src/yaml/workload-error.ts";
import { listIn, mappingIn } from "../../../workloads/src/yaml/yaml-source.ts";
import type { ComposeTopology, ContainerPlan, NodeContainer } from "../../interfaces/container.ts";
import type { NodeName } from "../../interfaces/node-env.ts";
import type { StandIns } from "../../interfaces/stand-ins.ts";
import type { SystemConfig } from "../system-config.ts";
import type { SystemFile } from "../system-file.ts";
import { isJob, isStore, replicaDisks, replicasOf, settingsOf } from "./application-services.ts";
import { findOverride, sections } from "./compose-files.ts";
import { ComposeSource, type SourceOptions } from "./compose-source.ts";
import { convertService, type Service } from "./convert-service.ts";
import { healthOf, healthyWithinMs } from "./health.ts";
import { readPlaces } from "./networks.ts";
import { areNodesRestarted, sideRestarts } from "./restart.ts";
import { afterStandIns, asStandIn, composeFileOf } from "./stand-in-services.ts";
import { dependenciesOf, readStartsAfter } from "./starts-after.ts";

/** The services of a Compose file: the system's nodes and the side services. */
export type Compose = Pick<SystemFile, "parts" | "variables"> & {
  readonly run: Pick<ContainerPlan, "images" | "ownImages">;
  readonly containers: Readonly<Record<NodeName, NodeContainer>>;
  /** The services that are nodes. */
  readonly services: Readonly<Record<string, TestedService>>;
  readonly isRestarted: boolean;
  /** The longest time that a health check allows a service to take. */
  readonly healthyWithinMs: number;
  readonly topology: ComposeTopology;
  /** Errors. Any of them makes the other fields unusable. */
  readonly problems: readonly Problem[];
  /** Differences from how Compose would run the file. */
  readonly notes: readonly Problem[];
};

type TestedService = {
  readonly nodes: readonly NodeName[];
  readonly isStore: boolean;
  readonly dependsOn: readonly string[];
};

/** Which services run. A side service, or sidecar, runs next to the nodes and gets no faults. */
type Choice = SourceOptions & {
  /** The services that are tested, and are n1, n2, ... in a run. */
  readonly nodes: readonly string[];
  /** Set for an application: `nodes` has its entry services, and every long-running service is tested. */
  readonly application?: SystemConfig["services"];
  readonly standIns?: StandIns | undefined;
  /** Only the services in `nodes` and `application` run, and those that they require. */
  readonly isPart?: boolean;
};

/** Reads a Compose file. Throws a `WorkloadError` when it is not YAML, or `include` fails. */
export function readCompose(file: string, text: string, choice: Choice): Compose {
  const { nodes, ignored, application, standIns = {} } = choice;
  // Released system files rely on a cluster's side service with `extends` not starting. None of them lists its Compose files.
  const extending = application || choice.overrides ? undefined : nodes;
  const added = choice.standIns && composeFileOf.bind(null, standIns);
  const source = new ComposeSource(file, text, { ...choice, extending, added });
  checkTopLevel(source, ignored);
  throwIfAny(source.problems);
  const { services, sidecars, nodesOf } = chooseServices(source, choice);
  const all = [...services, ...sidecars];
  const entries = services.filter(({ name }) => nodes.includes(name));
  const byNode = <Value>(some: readonly Service[], of: (one: Service, node: NodeName) => Value) =>
    Object.fromEntries(
      some.flatMap((one) => nodesOf(one.name).map((node) => [node, of(one, node)])),
    );
  const startsAfter = afterStandIns(readStartsAfter(source, all), standIns);
  const waitedFor = new Set(
    [...startsAfter.values()]
      .flat()
      .flatMap(({ name, until }) => (until === "healthy" ? name : [])),
  );
  if (application) for (const { name } of services) waitedFor.add(name);
  const checks = new Map(all.map((one) => [one, healthOf(source, one, waitedFor.has(one.name))]));
  const containerOf = (service: Service): NodeContainer => {
    const health = checks.get(service);
    return { ...service.container, ...sharedDisksOf(service, all), ...(health && { health }) };
  };
  if (choice.overrides === undefined) noteOverride(source, file);
  const images = services.slice(0, 1).map(({ image }) => image);
  const others = services.filter(({ image }) => !isDeepStrictEqual(image, images[0]));
  return {
    run: {
      images,
      ...(others.length > 0 && { ownImages: byNode(others, ({ image }) => [image]) }),
    },
    services: Object.fromEntries(
      services.map((one) => [
        one.name,
        {
          nodes: nodesOf(one.name),
          isStore: !Object.hasOwn(standIns, one.name) && isStore(one, entries),
          dependsOn: dependenciesOf(one).map(({ name }) => name),
        },
      ]),
    ),
    containers: byNode(services, (service, node) => ({
      ...containerOf(service),
      ...(application && { disks: replicaDisks(service, node) }),
    })),
    isRestarted: !application && areNodesRestarted(source, services),
    healthyWithinMs: Math.max(0, ...[...checks.values()].map(healthyWithinMs)),
    topology: {
      ...readPlaces(source, all, nodesOf, ignored),
      ...(application && { services: byNode(services, (one) => settingsOf(source, one, all)) }),
      sidecars: sidecars.map((service) => ({
        name: service.name,
        images: [service.image],
        container: containerOf(service),
        restarts: application ? "on-failure" : sideRestarts(source, service),
      })),
      startsAfter: byNode(all, (service) =>
        (startsAfter.get(service.name) ?? []).flatMap((wait) =>
          nodesOf(wait.name).map((name) => ({ ...wait, name })),
        ),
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

/** Divides the services that run into nodes and side services, and names their containers. */
function chooseServices(source: ComposeSource, choice: Choice) {
  const { nodes, ignored, application } = choice;
  const known = source.names("services");
  for (const name of [...nodes, ...Object.keys(application ?? {})]) {
    const message = `services: the system file names ${name}, but the services are: ${known.join(", ") || "none"}`;
    if (!known.includes(name)) source.refuse(["services"], message);
  }
  const listed = nodes
    .filter((name) => known.includes(name))
    .map((name) => convertService(source, name, ignored, application !== undefined));
  const others = chooseSideServices(source, listed, choice)
    .map((one) => asStandIn(one, choice.standIns?.[one.name]))
    .filter((one) => replicasOf(source, one).length > 0);
  const all = [...listed, ...others];
  const sidecars = others.filter(
    (one) => !application || (application[one.name]?.job ?? isJob(source, one, all)),
  );
  const services = all.filter((one) => !sidecars.includes(one));
  const names = new Map(
    services.map((one, at) => [one.name, application ? replicasOf(source, one) : [`n${at + 1}`]]),
  );
  const nodesOf = (name: string): readonly NodeName[] => names.get(name) ?? [name];
  for (const { name } of all) {
    const refuse = (text: string): void => source.refuse(["services", name], `${name}: ${text}`);
    const other = all.find((other) => other.name !== name && nodesOf(other.name).includes(name));
    if (other) refuse(`Whitewater uses this name for the node ${other.name}. Rename the service`);
    if (nodesOf(name).length === 0) refuse("an entry service needs at least one replica");
  }
  const { length } = [...names.values()].flat();
  if (length > nodesMax)
    source.refuse(["services"], `services: expected at most ${nodesMax} replicas, got ${length}`);
  return { services, sidecars, nodesOf };
}

function checkTopLevel(source: ComposeSource, ignored: readonly string[]): void {
  source.noteOtherKeys([], ["version", "name", "include", ...sections, ...ignored]);
  for (const name of Object.keys(mappingIn(source.peek("services")))) {
    if (!name.startsWith("x-") || ignored.includes(name)) continue;
    source.note(
      ["services", name],
      `${name} is ignored: a name that starts with x- is an extension`,
    );
  }
}

/** Compose merges the override file automatically when no file is named on its command line. */
function noteOverride(source: ComposeSource, file: string): void {
  const other = findOverride(file) ?? file.replace(/(\.\w+)?$/, ".override$&");
  if (existsSync(other))
    source.note([], `${basename(other)} is ignored. To apply it, list both files in \`compose\``);
}

/** The services without a profile, and those with a profile of a node or of `COMPOSE_PROFILES`. */
export function enabledServices(
  source: ComposeSource,
  nodes: readonly Service[],
  names: readonly string[] = source.names("services"),
): string[] {
  const profilesOf = (name: string): string[] =>
    listIn(source.read("services", name, "profiles")).map(String);
  const active = [
    ...(source.variable("COMPOSE_PROFILES") ?? "").split(",").map((name) => name.trim()),
    ...nodes.flatMap(({ name }) => profilesOf(name)),
  ];
  return names.filter((name) => {
    const profiles = profilesOf(name);
    return profiles.length === 0 || [...profiles, "*"].some((one) => active.includes(one));
  });
}

/** The services that run next to the nodes: the enabled ones, and those that a running service requires. */
function chooseSideServices(
  source: ComposeSource,
  nodes: readonly Service[],
  { ignored, application, isPart }: Choice,
): Service[] {
  const requiredBy = (service: Service): string[] =>
    dependenciesOf(service).flatMap(({ name, isOptional }) => (isOptional ? [] : name));
  const candidates = source
    .names("services")
    .filter((name) => !ignored.includes(name) && !nodes.some((node) => node.name === name));
  const wanted = new Set([
    ...(isPart ? Object.keys(application ?? {}) : enabledServices(source, nodes, candidates)),
    ...nodes.flatMap(requiredBy),
  ]);
  const chosen: Service[] = [];
  // The loop also visits the names that it adds.
  for (const name of wanted) {
    if (!candidates.includes(name)) continue;
    // The nodes may do without a service that cannot run as it is written. An application needs all its services.
    const service = application
      ? convertService(source, name, ignored, true)
      : source.attempt(
          () => convertService(source, name, ignored),
          ({ message }) => source.note(["services", name], `${name} is ignored: ${message}`),
        );
    if (service === null) continue;
    chosen.push(service);
    for (const other of requiredBy(service)) wanted.add(other);
  }
  return chosen;
}
