import { isIPv4 } from "node:net";
import { isDeepStrictEqual } from "node:util";
import type { Path } from "../../../workloads/src/yaml/diagnostic.ts";
import {
  isMapping,
  listIn,
  type Mapping,
  mappingIn,
} from "../../../workloads/src/yaml/yaml-source.ts";
import type { ComposeTopology } from "../../interfaces/container.ts";
import type { ComposeSource } from "./compose-source.ts";
import type { Service } from "./convert-service.ts";

type Addressing = Pick<ComposeTopology, "subnet" | "ipRange" | "gateway">;
/** An entry of a network's `ipam.config`. */
type Pool = Addressing & { readonly subnet: string; readonly path: Path };

/**
 * The names and addresses by which containers find each other. A run has one network. It uses the file's subnet only if
 * a service has a fixed address, because two runs with the same subnet cannot run in parallel.
 */
export function readPlaces(
  source: ComposeSource,
  services: readonly Service[],
  nodesOf: (service: string) => readonly string[],
  ignored: readonly string[],
): Pick<ComposeTopology, "places"> & Addressing {
  const links = services.flatMap(({ written }) => listIn(written["links"]).map(String));
  const isInternal = (network: string): boolean =>
    !ignored.includes("internal") &&
    !ignored.includes("networks") &&
    source.read("networks", network, "internal") === true;
  const places = services.flatMap((service) =>
    nodesOf(service.name).map((node, _, { length }) => {
      const place = placeOf(
        service,
        links,
        length > 1 ? node : service.name,
        samePorts(source, service),
      );
      return [node, { ...place, isInternal: networksOf(service).every(isInternal) }] as const;
    }),
  );
  const owners = new Map<string, string>();
  const pools = new Map<string, Pool>();
  for (const { name, written } of services) {
    for (const { network, ip } of addressesOf(written)) {
      const path = ["services", name, "networks", network, "ipv4_address"];
      const owner = owners.get(ip);
      if (owner !== undefined)
        source.refuse(path, `ipv4_address: ${name} and ${owner} both have ${ip}`);
      if (nodesOf(name).length > 1)
        source.refuse(path, `ipv4_address: the replicas of ${name} cannot share ${ip}`);
      owners.set(ip, name);
      const pool = poolOf(source, network, ip);
      if (pool === undefined) {
        const message = `ipv4_address: expected ipam.config with an IPv4 subnet in networks.${network}`;
        source.refuse(path, message);
        continue;
      }
      pools.set(pool.subnet, pool);
      const problem = findAddressProblem(ip, pool);
      if (problem !== null) source.refuse(path, `ipv4_address: ${name} has ${ip}, ${problem}`);
    }
  }
  if (pools.size > 1) {
    const message = `networks: expected fixed addresses in one network, got ${[...pools.keys()].join(" and ")}`;
    source.refuse(["networks"], message);
  }
  const [{ path, ...addressing } = { path: [], subnet: null }] = pools.values();
  noteNetworks(source, services, path);
  return { places: Object.fromEntries(places), ...addressing };
}

/** Reports what the run's single network lacks. `pool` is the path of the `ipam.config` entry that it uses. */
function noteNetworks(source: ComposeSource, services: readonly Service[], pool: Path): void {
  const used = new Set<string>();
  for (const service of services) {
    for (const network of networksOf(service)) {
      used.add(network);
      const path = ["services", service.name, "networks", network];
      source.noteOtherKeys(path, ["aliases", "ipv4_address"]);
    }
  }
  if (used.size > 1) {
    const message = `networks: ${[...used].join(", ")} become one network, in which all services reach each other`;
    source.note(["networks"], message);
  }
  for (const network of used) {
    const path = ["networks", network];
    const defaults = { driver: "bridge", external: false, enable_ipv6: false };
    source.noteOtherKeys(path, ["name", "ipam", "internal"], defaults);
    source.noteOtherKeys([...path, "ipam"], ["config"], { driver: "default" });
    for (const at of listIn(source.peek(...path, "ipam", "config")).keys()) {
      const entry = [...path, "ipam", "config", at];
      if (isDeepStrictEqual(entry, pool)) {
        source.noteOtherKeys(entry, ["subnet", "ip_range", "gateway"]);
      } else source.note(entry, "subnet is not applied, because no ipv4_address is in it");
    }
  }
}

export function networksOf({ written: { networks } }: Pick<Service, "written">): string[] {
  const named = isMapping(networks) ? Object.keys(networks) : listIn(networks).map(String);
  return named.length === 0 ? ["default"] : named;
}

/** `links`: `service` or `service:alias`, as any service has them. */
function placeOf(
  { name, written }: Service,
  links: readonly string[],
  host: string,
  published: readonly string[],
) {
  const { hostname = host, container_name: containerName = name, networks } = written;
  const aliases = Object.values(mappingIn(networks)).flatMap((network) =>
    listIn(mappingIn(network)["aliases"]),
  );
  // A MongoDB replica set is often initiated with the server's own published port, which leads back to this service.
  const ownHost = [...JSON.stringify(written).matchAll(/(host\.docker\.internal):(\d+)/g)]
    .filter(([, , port = ""]) => published.includes(port))
    .map(([, name]) => name);
  const linked = links.map((link) => link.split(":")).filter(([service]) => service === name);
  return {
    hostname: String(hostname),
    aliases: [
      ...new Set(
        [name, containerName, hostname, ...aliases, ...linked.flat(), ...ownHost].map(String),
      ),
    ],
    searchDomains: [written["dns_search"] ?? []].flat().map(String),
    ip: addressesOf(written)[0]?.ip ?? null,
  };
}

/** The ports that a service publishes under their own number. */
function samePorts(source: ComposeSource, { name }: Service): string[] {
  return listIn(source.peek("services", name, "ports")).flatMap((entry) => {
    const text = isMapping(entry) ? `${entry["published"]}:${entry["target"]}` : String(entry);
    return /(?:^|:)(\d+):\1(?:\/tcp)?$/.exec(text)?.[1] ?? [];
  });
}

function addressesOf({ networks }: Mapping): { readonly network: string; readonly ip: string }[] {
  return Object.entries(mappingIn(networks)).flatMap(([network, joined]) => {
    const { ipv4_address: ip } = mappingIn(joined);
    return ip === undefined ? [] : [{ network, ip: String(ip) }];
  });
}

/** The IPv4 pool that contains the address, or otherwise the first one. */
function poolOf(source: ComposeSource, network: string, ip: string): Pool | undefined {
  const config = ["networks", network, "ipam", "config"];
  const pools = listIn(source.read(...config)).flatMap((entry, at): Pool[] => {
    const { subnet, ip_range: ipRange, gateway } = mappingIn(entry);
    if (!isIPv4(String(subnet).replace(/\/\d+$/, ""))) return [];
    const within = {
      ...(ipRange === undefined ? {} : { ipRange: String(ipRange) }),
      ...(gateway === undefined ? {} : { gateway: String(gateway) }),
    };
    return [{ path: [...config, at], subnet: String(subnet), ...within }];
  });
  return pools.find(({ subnet }) => offsetIn(subnet, ip) !== null) ?? pools[0];
}

/** Null if the address is not a host address of the subnet. */
function offsetIn(subnet: string, ip: string): number | null {
  const [first = "", bits] = subnet.split("/");
  const size = 2 ** (32 - Number(bits));
  const numberOf = (address: string): number =>
    address.split(".").reduce((sum, part) => sum * 256 + Number(part), 0);
  const offset = numberOf(ip) - Math.floor(numberOf(first) / size) * size;
  return offset > 0 && offset < size - 1 ? offset : null;
}

function findAddressProblem(ip: string, { subnet, ipRange, gateway }: Pool): string | null {
  if (!isIPv4(ip)) return "which is not an IPv4 address";
  if (offsetIn(subnet, ip) === null) return `which is not in ${subnet}`;
  const isGateway = gateway === undefined ? offsetIn(ipRange ?? subnet, ip) === 1 : gateway === ip;
  return isGateway
    ? `which Whitewater uses as the gateway of ${subnet}. Choose another address`
    : null;
}
