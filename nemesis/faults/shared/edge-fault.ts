import {
  type Edge,
  edgeName,
  type Failure,
  type Trap,
  type TrapState,
} from "../../../cluster/interfaces/calls.ts";
import { type Link, linkKey } from "../../../cluster/interfaces/control.ts";
import { mapValues } from "../../../cluster/interfaces/utilities/callbacks.ts";
import type { Rng } from "../../../cluster/interfaces/utilities/rng.ts";
import { type Effect, marked } from "../../effect.ts";
import type { ClusterView, Fault, FaultTraits, Observation } from "../../fault.ts";
import { linksOf, matchingEdges } from "../../targets/edges.ts";
import { partOf } from "./engine-states.ts";

// An edge is a pair of services of which one calls the other. A trap lets a random number of messages, up to `passMax`, pass on
// each TCP connection of an edge. It then catches the connection: it resets it, or drops or holds its data.

/** More than the statements of a typical transaction, so that its `COMMIT` is as likely to be hit as its `BEGIN`. */
export const passMax = 7;

export const service = { title: "the name of a service", type: "string" };

type EdgeFault = FaultTraits &
  Pick<Fault, "name" | "summary" | "examples"> & {
    /** Further parameters. An instance gets a random value for each one that is not set. */
    readonly choices?: Readonly<Record<string, { enum: readonly string[]; description: string }>>;
    readonly trap: Trap | ((detail: Observation) => Failure);
    /** Describes the affected connections, such as `3 connections`, in a sentence. */
    evidence(connections: string, state: Partial<TrapState>): string;
  };

/** A fault on the calls from one service to another. Its evidence is the traffic that it affected. */
export function edgeFault({
  trap,
  evidence,
  onEdge = "traps",
  choices = {},
  ...named
}: EdgeFault): Fault {
  const trapOf = (detail: Observation) => (typeof trap === "function" ? trap(detail) : trap);
  return {
    ...named,
    onEdge,
    needs: "calls",
    parameters: {
      caller: { ...service, description: "The service that opens the connections. Default: any." },
      callee: { ...service, description: "The service that accepts them. Default: any." },
      ...choices,
    },
    required: [],
    ...edgeTargets({
      traits: { ...named, onEdge },
      kills: () => onEdge === "kills-caller",
      choose: (given, rng) => mapValues(choices, (one, name) => given[name] ?? rng.pick(one.enum)),
    }),
    detail: () => ({ caller: service, callee: service, ...choices }),

    inject: ({ control }, { detail, effect: { degraded = [] } }, done) =>
      partOf(control, "calls").setTrap(degraded, trapOf(detail), true, done),

    heal: ({ control }, { detail, effect: { degraded = [] } }, done) =>
      partOf(control, "calls").setTrap(degraded, trapOf(detail), false, done),

    probe: ({ control }, { detail, effect: { degraded = [] } }, done) =>
      partOf(control, "calls").probeTrap(degraded, trapOf(detail), done),

    judge({ detail }, { during, after }) {
      // Probing stops at the first catch, so the total is known only after the heal.
      const state: Partial<TrapState> = during["isSet"] === true ? { ...during, ...after } : {};
      const { caught = 0 } = state;
      const missed = `${edgeName(detail as Edge)} had no ${trapOf(detail).side} during the fault`;
      const connections = caught === 1 ? "1 connection" : `${caught} connections`;
      return {
        ...(caught > 0 ? { effective: true } : { effective: null, missed }),
        healed: after["isSet"] === false,
        evidence: () => (caught > 0 ? evidence(connections, state) : missed),
      };
    },
  };
}

type Targeting = {
  readonly traits?: FaultTraits;
  kills(detail: Observation): boolean;
  /** The detail of an instance, apart from its edge. */
  choose(parameters: Observation, rng: Rng): Observation;
};

/** Chooses a free edge. The targets are the replicas of its caller. */
export function edgeTargets({
  traits = {},
  kills,
  choose,
}: Targeting): Pick<Fault, "resolve" | "effectOf"> {
  const effectOn = (degraded: readonly Link[], detail: Observation): Effect =>
    kills(detail) ? { degraded, down: callersOf(degraded) } : { degraded };
  return {
    resolve(view, parameters, rng) {
      const edges = matchingEdges(view, parameters, traits);
      if (edges.length === 0) return "no matching services called each other in the warm-up";
      const free = edges.filter((edge) => areFree(linksOf(edge, view.topology.roles), view));
      if (free.length === 0) return "another fault was active between these services";
      const edge = rng.pick(free);
      const links = linksOf(edge, view.topology.roles);
      const detail = { ...edge, ...choose(parameters, rng) };
      return { targets: callersOf(links), detail, effect: effectOn(links, detail) };
    },

    effectOf({ targets, detail }, { topology }) {
      const all = linksOf(detail as Edge, topology?.roles);
      const links = all.filter(({ from }) => targets.includes(from));
      return links.length > 0
        ? effectOn(links, detail)
        : "caller and callee must be two services, and the targets must be nodes of the caller";
    },
  };
}

function callersOf(links: readonly Link[]): string[] {
  return [...new Set(links.map(({ from }) => from))];
}

function areFree(links: readonly Link[], { effects, down }: ClusterView): boolean {
  const taken = marked(effects, "degraded").map(linkKey);
  const asleep = [...down, ...marked(effects, "paused")];
  return links.every((link) => !taken.includes(linkKey(link)) && !asleep.includes(link.from));
}
