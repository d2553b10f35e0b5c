import { hitsOnlyClients, linksIn } from "../../../../nemesis/effect.ts";
import { traitsOf } from "../../../../nemesis/known-faults.ts";
import { toStoredName } from "../../../../nemesis/stored-names.ts";
import type { FaultRecord } from "../../../../nemesis/verdict/fault-records.ts";
import type {
  ApplicationResult,
  NotTested,
  Place,
} from "../../../../reports/application-result.ts";
import { groupBy } from "../../../../reports/group-by.ts";
import { clients, edgeOf, placeName } from "../../../../reports/wording/node-list.ts";
import { runLines } from "../../../../workloads/src/clients/run-lines.ts";
import type { ObservedEdge } from "../../../interfaces/calls.ts";
import { labelOf, nodesBehind, type Topology } from "../../../interfaces/topology.ts";
import type { Load } from "../../run-request.ts";

// Which services and edges of an application got faults. An edge is the calls from one service to another, and a place is either.

export function observedEdges({ ops }: Pick<Load, "ops">): readonly ObservedEdge[] {
  return runLines.named(ops, "calls").at(-1)?.value.edges ?? [];
}

function servicesOf(nodes: readonly string[], topology: Topology): string[] {
  return [
    ...new Set(nodesBehind(nodes, topology).flatMap((node) => labelOf(topology.roles, node) ?? [])),
  ];
}

/** The edges or services that a fault acts on. */
export function placesOf(
  record: FaultRecord,
  topology: Topology,
  edges: readonly ObservedEdge[],
): Place[] {
  const edge = edgeOf(record);
  if (edge !== null) return [edge];
  const links = linksIn(record.effect) ?? [];
  const pairs = links.map(({ from, to }) => servicesOf([from, to], topology).sort().join());
  const crossed = edges.flatMap(({ caller, callee }) =>
    pairs.includes([...new Set([caller, callee])].sort().join()) ? { caller, callee } : [],
  );
  if (crossed.length > 0) return crossed;
  const isOnClients = hitsOnlyClients(record.effect);
  return servicesOf([...record.targets, ...links.map(({ from }) => from)], topology).map(
    (service) => (isOnClients ? { caller: clients, callee: service } : { service }),
  );
}

/** The services and edges of an application, with the faults that they got and those that they did not get. */
export function applicationCoverage(topology: Topology, load: Load): ApplicationResult {
  const { excluded = [], unkillable = [], standIns = [] } = topology.application ?? {};
  const observed = observedEdges(load);
  const hits = load.records
    .filter(({ effective }) => effective === true)
    .map((record) => ({ record, names: placesOf(record, topology, observed).map(placeName) }));
  const faultsOn = (place: Place) =>
    hits.flatMap(({ record, names }) => (names.includes(placeName(place)) ? record : []));
  const tally = (place: Place) =>
    Object.fromEntries(groupBy(faultsOn(place), kindOf).map((all) => [kindOf(all[0]), all.length]));
  const notTested: NotTested[] = [];

  const services = Object.entries(topology.roles ?? {}).map(([service, nodes]) => {
    const place = { service };
    const own = faultsOn(place);
    const wasKilled = own.some(
      ({ fault, effect, detail }) =>
        effect.down && detail["signal"] !== "SIGTERM" && !traitsOf(fault).replacesPods,
    );
    if (excluded.includes(service)) notTested.push({ place, reason: "excluded" });
    else if (own.length === 0 && !standIns.includes(service))
      notTested.push({ place, reason: "no-fault" });
    if (unkillable.includes(service) && !excluded.includes(service) && !wasKilled)
      notTested.push({ place, reason: "not-killed" });
    const exits = load.exits.filter((exit) => exit.blame === "nobody" && nodes.includes(exit.node));
    const kind = standIns.includes(service) && { isStandIn: true as const };
    return { service, faults: tally(place), exits: exits.length, ...kind };
  });

  const entries = servicesOf(topology.entry ?? [], topology).map(
    (callee): ObservedEdge => ({ caller: clients, callee, perSecond: 1 }),
  );
  const edges = [...entries, ...observed].map(({ caller, callee, perSecond, silentAfter }) => {
    const place = { caller, callee };
    const own = faultsOn(place);
    const delays = own.filter(({ fault }) => traitsOf(fault).testsTimeouts);
    const isExcluded = excluded.includes(caller) || excluded.includes(callee);
    const reason = isExcluded ? "excluded" : perSecond === 0 ? "seen-late" : "no-fault";
    const isHitElsewhere = observed.some(
      (one) => one.replaces === placeName(place) && faultsOn(one).length > 0,
    );
    if (own.length === 0 && !isHitElsewhere) notTested.push({ place, reason });
    if (delays.length > 0 && delays.every(({ looks }) => looks.after?.["abandoned"] === 0))
      notTested.push({ place, reason: "timeout-not-reached" });
    return { ...place, faults: tally(place), ...(silentAfter && { silentAfter }) };
  });
  return { services, edges, notTested };
}

function kindOf({ fault, detail }: FaultRecord): string {
  return traitsOf(fault).onlyRestarts && detail["signal"] === "SIGTERM"
    ? "restart"
    : toStoredName(fault);
}
