// Puts the output of `docker compose config` and the result of our reader into one form, so that they can be compared.
// Every key of Compose's output is kept unless it is translated here, so a key that the reader forgets is a difference.
// These documented rules of a run count as equal: bind mounts are copies, volumes and the network have other names, and
// a side service without a restart policy is retried.
import { readFileSync, statSync } from "node:fs";
import { posix } from "node:path";
import { listIn, type Mapping, mappingIn } from "../../../../workloads/src/yaml/yaml-source.ts";
import type { HealthCheck, ImageSource, NodeContainer } from "../../../interfaces/container.ts";
import type { Compose } from "../read-compose.ts";

type Variables = Readonly<Record<string, string | undefined>>;

const conditions = {
  started: "service_started",
  healthy: "service_healthy",
  ended: "service_completed_successfully",
};
const msPerUnit: Mapping = { h: 3_600_000, m: 60_000, s: 1_000, ms: 1, µs: 0.001 };

function mapValues(mapping: unknown, change: (value: Mapping, key: string) => unknown): Mapping {
  const entries = Object.entries(mappingIn(mapping));
  return Object.fromEntries(entries.map(([key, value]) => [key, change(value as Mapping, key)]));
}

function except(value: unknown, usual: unknown): unknown {
  return value === usual ? undefined : value;
}

function milliseconds(duration: unknown): number | undefined {
  if (duration === undefined) return undefined;
  const parts = [...String(duration).matchAll(/([\d.]+)([^\d.]+)/g)];
  return parts.reduce(
    (sum, [, count, unit = ""]) => sum + Number(count) * Number(msPerUnit[unit]),
    0,
  );
}

/** The facts of `docker compose config --format json`. */
export function factsOfCompose(
  project: Mapping,
  nodes: readonly string[],
  env: Variables,
): Mapping {
  const networks = mapValues(project["networks"], ({ name: _, driver, ipam, ...others }) => ({
    ...others,
    internal: undefined,
    driver: except(driver, "bridge"),
    ipam: { ...mappingIn(ipam), driver: except(mappingIn(ipam)["driver"], "default") },
  }));
  return {
    services: mapValues(project["services"], (service, name) => {
      const { profiles: _, container_name, links, configs, secrets, ...kept } = service;
      return {
        ...kept,
        ...imageFacts(project, service, env),
        ...networkFacts(project, name),
        ...resourceFacts(service, nodes.includes(name)),
        privileged: except(service["privileged"], false),
        healthcheck: healthFacts(mappingIn(service["healthcheck"])),
        depends_on: mapValues(service["depends_on"], ({ restart: _, ...how }) => how),
        volumes: listIn(service["volumes"]).map(mappingIn).map(mountFacts),
        files: fileFacts(project, service, env),
      };
    }),
    networks: { ...networks, count: Object.keys(networks).length },
    volumes: mapValues(project["volumes"], ({ name: _, driver, ...others }) => ({
      ...others,
      driver: except(driver, "local"),
    })),
  };
}

function imageFacts(project: Mapping, service: Mapping, env: Variables): Mapping {
  const builder = Object.entries(mappingIn(project["services"])).find(([name, other]) => {
    const { build, image = `${project["name"]}-${name}` } = mappingIn(other);
    return build !== undefined && image === String(service["image"]).replace(/:latest$/, "");
  });
  const build = service["build"] ?? mappingIn(builder?.[1])["build"];
  if (build === undefined) return {};
  const { dockerfile, secrets, ...others } = mappingIn(build);
  const values = listIn(secrets).map((secret) => {
    const { source, target = source } = mappingIn(secret);
    const { file, environment } = mappingIn(mappingIn(project["secrets"])[String(source)]);
    return [target, file === undefined ? { value: env[String(environment)] } : { file }];
  });
  const named = {
    dockerfile: except(dockerfile, "Dockerfile"),
    secrets: Object.fromEntries(values),
  };
  return { image: undefined, build: { ...others, ...named } };
}

function networkFacts({ services, networks: all }: Mapping, name: string): Mapping {
  const { hostname = name, container_name = name, networks } = mappingIn(mappingIn(services)[name]);
  const joined = Object.values(mappingIn(networks)).map(mappingIn);
  const linked = Object.values(mappingIn(services))
    .flatMap((other) => listIn(mappingIn(other)["links"]))
    .map((link) => String(link).split(":"))
    .filter(([service]) => service === name);
  const aliases = joined.flatMap((network) => listIn(network["aliases"]));
  return {
    hostname,
    names: [...new Set([name, hostname, container_name, ...aliases, ...linked.flat()])].sort(),
    internal: Object.keys(mappingIn(networks)).every(
      (network) => mappingIn(mappingIn(all)[network])["internal"],
    ),
    ip: joined.find((network) => "ipv4_address" in network)?.["ipv4_address"],
    networks: mapValues(networks, (network) => ({
      ...network,
      aliases: undefined,
      ipv4_address: undefined,
    })),
  };
}

function resourceFacts(service: Mapping, isNode: boolean): Mapping {
  const { replicas, resources, restart_policy, ...deploy } = mappingIn(service["deploy"]);
  const { cpus, memory, ...limits } = mappingIn(mappingIn(resources)["limits"]);
  const { condition, ...policy } = mappingIn(restart_policy);
  const restart = String(condition ?? service["restart"] ?? (isNode ? "no" : "on-failure"));
  return {
    restart: restart.replace(/^(any|unless-stopped)$/, "always").replace("none", "no"),
    scale: except(replicas ?? service["scale"], 1),
    cpus: cpus ?? service["cpus"],
    mem_limit: memory ?? service["mem_limit"],
    deploy: { ...deploy, restart_policy: policy, resources: { ...mappingIn(resources), limits } },
    ulimits: mapValues(service["ulimits"], (limit) =>
      typeof limit === "object" ? limit : { soft: limit, hard: limit },
    ),
  };
}

function healthFacts({ test, retries, disable, ...durations }: Mapping): Mapping {
  return { test: disable ? ["NONE"] : test, retries, ...mapValues(durations, milliseconds) };
}

function mountFacts({ bind: _, target, read_only, ...mount }: Mapping): Mapping {
  // A read-only bind mount is a full copy.
  const isCopy = mount["type"] === "bind";
  const path = posix.join(String(target), ".");
  return { ...mount, target: path, read_only: isCopy ? undefined : read_only };
}

function fileFacts(project: Mapping, service: Mapping, env: Variables): Mapping {
  const files = Object.entries({ configs: "/", secrets: "/run/secrets" }).flatMap(
    ([kind, folder]) =>
      listIn(service[kind]).map((entry) => {
        const { source, target = source, mode, ...owner } = mappingIn(entry);
        const { file, content, environment } = mappingIn(mappingIn(project[kind])[String(source)]);
        const own = file === undefined ? { mode: 0o444, uid: 0, gid: 0 } : statSync(String(file));
        const text = file === undefined ? content : readFileSync(String(file), "utf8");
        const facts = {
          content: text ?? env[String(environment)],
          mode: mode === undefined ? own.mode & 0o777 : Number.parseInt(String(mode), 8),
          uid: own.uid,
          gid: own.gid,
          ...owner,
        };
        return [posix.resolve(folder, String(target)), facts];
      }),
  );
  return Object.fromEntries(files);
}

/** The same facts from our reader. `theirs` only supplies the order of mounts and the names of networks. */
export function factsOfReader(read: Compose, nodes: readonly string[], theirs: Mapping): Mapping {
  const { sidecars, places, startsAfter, subnet, ipRange, gateway } = read.topology;
  const own = Object.entries(read.containers).map(([name, container]) => ({
    name,
    container,
    images: read.run.ownImages?.[name] ?? read.run.images,
    restarts: read.isRestarted ? "always" : "no",
  }));
  const serviceOf = (name: string): string => nodes[Number(/^n(\d+)$/.exec(name)?.[1]) - 1] ?? name;
  const services = [...own, ...sidecars].map(({ name, container, images, restarts }) => {
    const waits = (startsAfter[name] ?? []).map(({ name, until, isOptional }) => [
      serviceOf(name),
      { condition: conditions[until], required: !isOptional },
    ]);
    const { volumes } = mappingIn(mappingIn(theirs["services"])[serviceOf(name)]);
    const facts = {
      ...ourImage(images[0]),
      ...ourContainer(container),
      ...ourMounts(container, listIn(volumes).map(mappingIn)),
      restart: restarts,
      depends_on: Object.fromEntries(waits),
      hostname: places[name]?.hostname,
      names: places[name]?.aliases.toSorted(),
      dns_search: places[name]?.searchDomains,
      ip: places[name]?.ip,
      internal: places[name]?.isInternal,
    };
    return [serviceOf(name), facts];
  });
  const networks = mapValues(theirs["networks"], (network) => {
    const config = listIn(mappingIn(mappingIn(network)["ipam"])["config"]).map((pool) =>
      mappingIn(pool)["subnet"] === subnet ? { subnet, ip_range: ipRange, gateway } : undefined,
    );
    return { ipam: { config } };
  });
  return { services: Object.fromEntries(services), networks: { ...networks, count: 1 } };
}

function ourImage(image: ImageSource | undefined): Mapping {
  if (image === undefined || "packages" in image || "conda" in image) return {};
  if ("name" in image) return { image: image.name, platform: image.platform };
  const { build, dockerfileInline, contexts, platform, ...same } = image;
  const renamed = {
    context: build,
    dockerfile_inline: dockerfileInline,
    additional_contexts: contexts,
  };
  return { platform, build: { ...same, ...renamed } };
}

function ourContainer(container: NodeContainer): Mapping {
  const { command, entrypoint, user, files, fileAccess = {}, ulimits = [] } = container;
  return {
    command,
    entrypoint,
    user,
    environment: container.env,
    init: container.hasInit,
    working_dir: container.workingFolder,
    cap_add: container.capabilities,
    cpus: container.cpus,
    mem_limit: container.memoryBytes,
    shm_size: container.sharedMemoryBytes,
    healthcheck: ourHealth(container.health ?? {}),
    ulimits: Object.fromEntries(ulimits.map(({ name, soft, hard }) => [name, { soft, hard }])),
    files: mapValues(files, (bytes, path) => ({ content: String(bytes), ...fileAccess[path] })),
  };
}

function ourHealth({ command, retries, ...ms }: HealthCheck): Mapping {
  const test =
    command && ("script" in command ? ["CMD-SHELL", command.script] : ["CMD", ...command]);
  return {
    test: command === null ? ["NONE"] : test,
    retries,
    interval: ms.everyMs,
    timeout: ms.withinMs,
    start_period: ms.startPeriodMs,
    start_interval: ms.startEveryMs,
  };
}

function ourMounts(container: NodeContainer, theirs: readonly Mapping[]): Mapping {
  const { disks = {}, copies = [], inMemory = [] } = container;
  const listed = theirs.map(({ target }) => String(target));
  const isListed = (entry: string): boolean => listed.includes(entry.replace(/:.*/, ""));
  const others = [...Object.keys(disks), ...copies.map(({ to }) => to)];
  const volumes = [...new Set([...listed, ...others])].map((target) => {
    const { name = "", isEmpty, isReadOnly } = disks[target] ?? {};
    const source = copies.find(({ to }) => to === target)?.from ?? /^folder (.*)/.exec(name)?.[1];
    if (source !== undefined) return { type: "bind", source, target };
    if (name !== "") {
      const volume = { nocopy: except(isEmpty, false) };
      const source = /^volume ([^/]*)/.exec(name)?.[1];
      return { type: "volume", source, target, read_only: isReadOnly, volume };
    }
    const entry = inMemory.find((entry) => entry.replace(/:.*/, "") === target);
    const mode = /mode=(\d+)/.exec(entry ?? "")?.[1];
    const tmpfs = {
      size: /size=(\d+)/.exec(entry ?? "")?.[1],
      mode: mode && Number.parseInt(mode, 8),
    };
    return entry && { type: "tmpfs", target, tmpfs };
  });
  return { volumes, tmpfs: inMemory.filter((entry) => !isListed(entry)) };
}
