import { type Diagnostic, problemAt, unexpected } from "../../workloads/src/yaml/diagnostic.ts";
import type { Address, NodeName } from "../interfaces/node-env.ts";
import type { SystemConfig } from "./system-config.ts";

/** The keys that an existing cluster rejects, and does not inherit. */
export const ownNodeKeys = [
  "kubernetes",
  "data",
  "versions",
  "variants",
  "assertions",
  "states",
  "network",
  "roles",
  "entry",
  "spares",
  "zoneLatency",
] as const;

/** The addresses of an existing cluster's nodes, by their names in a run: n1, n2, ... */
export function addressesOf(
  places: readonly string[],
  port: number | undefined,
): Readonly<Record<NodeName, Address>> {
  const addresses = places.map((place) => readAddress(place, port));
  const known = addresses.filter((address) => typeof address !== "string");
  return Object.fromEntries(known.map((address, at) => [`n${at + 1}`, address]));
}

/**
 * The addresses of an existing cluster; null if Whitewater starts the nodes. With a Compose file, the entries are service
 * names.
 */
export function runningPlaces({
  nodes,
  compose,
}: Pick<SystemConfig, "nodes" | "compose">): readonly string[] | null {
  if (!Array.isArray(nodes)) return null;
  const isAddress = (place: unknown): boolean => /:/.test(String(place));
  return compose === undefined || nodes.some(isAddress) ? nodes : null;
}

/** Rules that the schema cannot express, for the nodes of an existing cluster. */
export function* checkRunningNodes(written: SystemConfig): Generator<Diagnostic> {
  const { port, commands = {}, client } = written;
  const nodes = runningPlaces(written);
  if (nodes === null) {
    if (Object.keys(commands).length === 0) return;
    const message = "commands: applies only to an existing cluster. List its addresses in `nodes`";
    yield { path: ["commands"], message, at: "key" };
    return;
  }
  for (const key of ownNodeKeys.filter((key) => (written[key] ?? false) !== false)) {
    const message = `${key}: applies only to nodes that Whitewater starts, but \`nodes\` lists the addresses of an existing cluster. Remove \`${key}\``;
    yield { path: [key], message, at: "key" };
  }
  const schemes = new Set(nodes.map((place) => /^https:/i.test(place)));
  if (schemes.size > 1)
    yield problemAt(["nodes"], "all addresses must use the same scheme, got both http and https");
  const seen = new Set<string>();
  for (const [at, place] of nodes.entries()) {
    const address = readAddress(place, port);
    if (typeof address === "string") {
      yield unexpected(["nodes", at], address, place);
      continue;
    }
    const name = `${address.host}:${address.port}`;
    if (seen.has(name)) yield unexpected(["nodes", at], "each node once", place);
    seen.add(name);
  }
  for (const [inject, heal] of [
    ["kill", "start"],
    ["pause", "resume"],
  ] as const) {
    if ((commands[inject] === undefined) === (commands[heal] === undefined)) continue;
    const message = `commands: expected both ${inject} and ${heal}, so that Whitewater can heal the fault`;
    yield { path: ["commands"], message, at: "key" };
  }
  if (typeof client === "object" && client.image !== undefined) {
    const message =
      "client: with an existing cluster, the client program runs on this machine. Remove `image`";
    yield { path: ["client", "image"], message, at: "key" };
  }
}

/** Returns the address, or a description of what was expected instead. */
function readAddress(place: string, port: number | undefined): Address | string {
  const text = place.includes("://") ? place : `http://${place}`;
  // An http URL hides port 80; with another scheme it stays.
  const url = URL.canParse(text) ? new URL(text.replace(/^\w+:/, "tcp:")) : null;
  const number = url === null ? 0 : Number(url.port || (port ?? 0));
  const isAddress = url !== null && url.hostname !== "" && /^\/?$/.test(url.pathname);
  if (!isAddress || number === 0) return "host:port, such as http://10.0.0.1:2379";
  return { host: url.hostname.replace(/^\[(.*)\]$/, "$1"), port: number };
}
