import { nodesMax } from "../../../workloads/src/reader/registries.ts";
import {
  type Diagnostic,
  type Path,
  problemAt,
  unexpected,
} from "../../../workloads/src/yaml/diagnostic.ts";
import { parseDurationMs } from "../../../workloads/src/yaml/units.ts";
import { nodeNames } from "../../interfaces/topology.ts";
import { checkMembership } from "../membership.ts";
import { runningPlaces } from "../running-nodes.ts";
import type { NeedsConfig, SystemConfig } from "../system-config.ts";
import { checkApplication, isApplication } from "./application.ts";
import { nodeNamed } from "./convert-topology.ts";
import { countOf, type RoleFile, roleFiles, withAllNodes } from "./role-files.ts";

/** The rules for roles, zones and `needs` that the schema cannot express. */
export function* checkTopology(written: SystemConfig): Generator<Diagnostic> {
  if (isApplication(written)) return yield* checkApplication(written);
  if (written.services !== undefined)
    yield problemAt(["services"], "needs `compose` and `entry`, without `nodes` or `roles`");
  const whole = withAllNodes(written);
  const { roles, entry, needs } = written;
  const shards = written.shards || {};
  const count = countOf(whole.nodes);
  yield* checkNeeds(["needs"], needs, count);
  yield* checkNeeds(["shards", "needs"], shards.needs, count);
  yield* checkNeeds(["shards", "leaders"], shards.leaders, count);
  yield* checkMembership(written);
  yield* checkZones(whole, count);
  if (roles === undefined) {
    if (entry !== undefined) yield problemAt(["entry"], "names a role, but `roles` is not set");
    return;
  }
  if (count > nodesMax)
    yield problemAt(["roles"], `expected at most ${nodesMax} nodes in total, got ${count}`);
  for (const key of ["nodes", "needs", "spares"].filter((key) => key in written))
    yield problemAt([key], "cannot be combined with `roles`. Set it in each role instead");
  const files = roleFiles(written);
  for (const role of files) yield* checkRole(role, files);
  // The list is empty if it had only Services.
  if (entry?.length !== 0) yield* checkEntry(entry, files);
}

function* checkNeeds(path: Path, needs: NeedsConfig | undefined, count: number, least = 1) {
  if (typeof needs === "number" && (needs < least || needs > count))
    yield unexpected(path, `${least} to ${count}, which is the number of nodes`, needs);
}

function* checkRole({ name, nodes, own, merged }: RoleFile, all: readonly RoleFile[]) {
  const path = ["roles", name];
  const { compose, image, port, ready, local, versions = {} } = merged;
  yield* checkNeeds([...path, "needs"], own.needs, nodes.length, 0);
  if (runningPlaces({ ...merged, nodes: own.nodes }) !== null) {
    const text =
      "expected a number, or services with `compose`. An existing cluster cannot have roles: list the addresses that clients use in the top-level `nodes`";
    yield problemAt([...path, "nodes"], text);
  } else if (compose !== undefined && typeof own.nodes === "number") {
    yield unexpected([...path, "nodes"], `a list of services in ${compose}`, own.nodes);
  } else if ((compose ?? image ?? merged.kubernetes) === undefined) {
    yield problemAt(path, "has no image. Set `image` in the role or at the top level");
  }
  for (const [at, service] of (Array.isArray(own.nodes) ? own.nodes : []).entries()) {
    const first = all.find((role) => [role.own.nodes].flat().includes(service))?.name;
    if (first !== name)
      yield { path: [...path, "nodes", at], message: `${service} already has the role ${first}` };
  }
  if (port === 0 && own.leader) yield problemAt([...path, "leader"], "needs the role's `port`");
  if (port === 0 && ready && ready.http !== undefined && ready.port === undefined)
    yield problemAt(
      path,
      "has no port for ready.http. Set ready.port, or `ready: false` in the role",
    );
  if (local === undefined && all.some((role) => role.own.local !== undefined))
    yield problemAt(path, "needs `local`, because another role has it");
  for (const [version, keys] of Object.entries(versions)) {
    for (const key of ["image", "command", "user"].filter((key) => key in keys && key in own)) {
      const text = `applies to all nodes, but the role ${name} has its own ${key}. Use only the top-level \`${key}\`, or remove this key`;
      yield problemAt(["versions", version, key], text);
    }
  }
}

function* checkEntry(entry: SystemConfig["entry"], roles: readonly RoleFile[]) {
  const known = roles.filter(({ merged }) => merged.port > 0).map(({ name }) => name);
  if (known.length === 0) {
    yield problemAt(["roles"], "no role has a port for the clients. Set `port` in at least one");
    return;
  }
  for (const [at, name] of [entry ?? []].flat().entries()) {
    const path = Array.isArray(entry) ? ["entry", at] : ["entry"];
    if (!known.includes(name))
      yield unexpected(path, `a role with a port (${known.join(", ")})`, name, known);
  }
}

function* checkZones(written: SystemConfig, count: number): Generator<Diagnostic> {
  const { zones = [], zoneLatency } = written;
  if (zoneLatency !== undefined) {
    const ms = parseDurationMs(zoneLatency);
    if (ms < 1 || ms > 10_000) yield unexpected(["zoneLatency"], "1ms to 10s", zoneLatency);
    if (Object.keys(zones).length < 2)
      yield problemAt(["zoneLatency"], "needs two or more `zones`");
  }
  if (Array.isArray(zones)) {
    if (zones.length > count)
      yield unexpected(["zones"], `at most ${count} zones, so that each has a node`, zones);
    return;
  }
  const seen = new Map<string, string>();
  for (const [zone, names] of Object.entries(zones)) {
    for (const [at, name] of names.entries()) {
      const [node, path] = [nodeNamed(written, name), ["zones", zone, at]];
      if (!nodeNames(count).includes(node))
        yield unexpected(path, `a node from n1 to n${count}`, name);
      else if (seen.has(node))
        yield { path, message: `${name} is already in the zone ${seen.get(node)}` };
      else seen.set(node, zone);
    }
  }
}
