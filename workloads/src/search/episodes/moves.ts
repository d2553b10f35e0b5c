// The faults from which a search builds its episodes, which are short sequences of faults on a real cluster.
import type { Shape } from "../../../../cluster/interfaces/shape.ts";
import { sparedServices } from "../../../../cluster/interfaces/topology.ts";
import { traitsOf } from "../../../../nemesis/known-faults.ts";
import { ofApplications } from "../../situations/of-applications.ts";
import { ofClusters, ofOneNode } from "../../situations/of-clusters.ts";
import { entriesFor } from "../../situations/situation.ts";
import {
  type Entry,
  gracefully,
  isolate,
  kill,
  type Nodes,
  type Step,
} from "../../situations/step.ts";
import {
  attacksOn,
  attacksOnCalls,
  diskErrors,
  powerLoss,
  restartsAfterLostResponses,
  slowDisk,
} from "./attacks.ts";
import { injectionOf, injectionsIn, type Plot } from "./plot.ts";

/** A fault that an episode can use. One that is listed twice is twice as likely. */
export type Move = {
  readonly step: Step;
  /** How long it needs to have an effect. */
  readonly lasts?: string;
};

/** What a search may do to a system. */
export type Moves = {
  /** The default run's schedule. */
  readonly table: readonly Entry[];
  /** Hand-written episodes. */
  readonly attacks: readonly Plot[];
  /** These come first, and last for the whole episode. They widen the windows that the other faults must hit. */
  readonly conditions: readonly Move[];
  readonly faults: readonly Move[];
  /** Each restarts the peers of a node, so that this node probably becomes the leader and shows its state. */
  readonly promotions: readonly Move[];
};

const stops = [kill(), kill(), powerLoss];
const oneWay: Step = { fault: "partition", shape: "one-way" };
const newAddress: Step = { fault: "new-address" };
const noDns: Move = { step: { fault: "dns", nodes: "all" }, lasts: "600ms..1s" };
const victims = ["leader", "follower"];
const interruptions: readonly Step[] = [...stops, { fault: "pause" }];

export function movesOf(shape: Shape): Moves {
  const isPromised = (step: Step): boolean => shape.isPromised(promiseOf(step));
  const allowed = (moves: readonly Move[]): Move[] => moves.filter(({ step }) => isPromised(step));
  const { table, attacks, conditions, faults, promotions } = shape.application
    ? inApplication(shape)
    : inCluster(shape);
  return {
    table,
    attacks: attacks.filter(({ steps }) => injectionsIn(steps).every(isPromised)),
    conditions: allowed(conditions),
    faults: allowed(faults),
    promotions: allowed(promotions),
  };
}

/** A slow disk destroys nothing, but it needs the disks that a power loss needs. */
export function promiseOf({ fault, kind }: Step): string {
  if (!traitsOf(fault).breaksDisk) return String(fault);
  return kind === "slow" ? "power-loss" : "disk-errors";
}

function on(faults: readonly Step[], ...targets: readonly Nodes[]): Move[] {
  return targets.flatMap((nodes) => faults.map((fault) => ({ step: { ...fault, nodes } })));
}

function inCluster(shape: Shape): Moves {
  const isSingle = shape.nodes.length === 1;
  const [leader = "all", ...some] = isSingle ? [] : victims;
  const conditions: Move[] = [
    { step: { fault: "lose-messages", replies: "20%" }, lasts: "500ms..1s" },
    ...on([slowDisk], leader, "all"),
    ...on([{ fault: "clock", offset: "-90s..90s", strobe: "200ms..2s" }], leader, "all"),
    noDns,
  ];
  const onDisks = on([diskErrors], leader, ...some);
  const attacks = restartsAfterLostResponses(shape);
  if (isSingle) {
    const faults = [...on([...interruptions, kill(gracefully), newAddress], "all"), ...onDisks];
    const table = entriesFor(ofOneNode, shape);
    return { table, attacks, conditions, faults, promotions: [] };
  }
  const links: Step[] = [
    { fault: "slow-links", direction: "both", delayUpTo: "50ms..300ms" },
    { fault: "lossy-links", direction: "both", loss: "10%..40%" },
  ];
  return {
    table: entriesFor(ofClusters, shape).filter(({ until }) => until !== "write"),
    attacks: [...attacksOn(shape), ...attacks],
    conditions: [...conditions, ...on(links, "all")],
    faults: [...ofReplicas(shape), ...ofRoles(shape), ...onDisks],
    promotions:
      shape.allowsRestartAll && shape.hasFailover
        ? on([kill()], ...victims.map((peers) => ({ peers })))
        : [],
  };
}

function ofReplicas({ allowsRestartAll, kubernetes }: Shape): Move[] {
  const shapes = ["isolate-leader", "deafen-leader", "leader-in-minority", "bridge"];
  const several = allowsRestartAll ? ["all", { peers: "leader" }, { peers: "follower" }] : [];
  return [
    ...on(interruptions, "leader", "new-leader", "follower"),
    ...on([newAddress], "leader", "leader", "new-leader", "follower", "follower"),
    ...on(stops, ...several),
    ...on([kill(gracefully)], "leader"),
    ...on([isolate(), isolate(), isolate()], "leader", "new-leader", "follower"),
    ...on([isolate({ from: "follower" }), oneWay], "leader"),
    ...on([oneWay], "follower"),
    ...on([{ fault: "clog" }], "leader", "leader", "follower"),
    ...(kubernetes ? on([{ fault: "cut-api" }], "leader", "leader", "new-leader") : []),
    ...shapes.map((name): Move => ({ step: { fault: "partition", shape: name } })),
  ];
}

function ofRoles({ roles = {}, zones = {}, allowsRestartAll }: Shape): Move[] {
  return [
    ...Object.keys(roles).flatMap((role) => [
      ...on([kill(), { fault: "pause" }, isolate(), newAddress], { role, pick: "random" }),
      ...on([isolate({ from: { role } })], "leader"),
      ...(allowsRestartAll ? on([kill()], { role }) : []),
    ]),
    ...Object.keys(zones).flatMap((zone) => on([kill(), isolate()], { zone })),
  ];
}

function inApplication(shape: Shape): Moves {
  const { roles = {}, application: { unkillable = [] } = {} } = shape;
  const table = entriesFor(ofApplications, shape);
  const ofService = (role: string): Move[] => {
    if (sparedServices(shape.application).includes(role) || roles[role] === undefined) return [];
    const kills = unkillable.includes(role) ? [] : [kill(), kill()];
    const faults: Step[] = [...kills, kill(gracefully), { fault: "pause" }];
    // The number of these moves decides the share of the calls, so an unpromised one must not count.
    if (shape.isPromised("new-address")) faults.push({ ...newAddress, ...gracefully });
    return on(faults, { role }, ...(roles[role].length > 1 ? [{ role, pick: "random" }] : []));
  };
  const calls = table
    .filter(({ fault, situation }) => !traitsOf(fault).onlyRestarts && situation === undefined)
    .map((entry) => ({ step: injectionOf(entry), lasts: String(entry.for) }));
  const onEdges = calls.filter(({ step }) => traitsOf(step.fault).onEdge);
  const services = Object.keys(roles).flatMap(ofService);
  // About half of the faults hit calls, however many services there are.
  const copies = Math.ceil(services.length / Math.max(1, onEdges.length));
  return {
    table,
    attacks: onEdges.length > 0 ? attacksOnCalls : [],
    conditions: [...calls.filter((move) => !onEdges.includes(move)), noDns],
    faults: [...services, ...Array.from({ length: copies }, () => onEdges).flat()],
    promotions: [],
  };
}
