import {
  type CallsLine,
  type Edge,
  edgeName,
  type ObservedEdge,
} from "../../cluster/interfaces/calls.ts";
import { type CallControl, type Link, linkKey } from "../../cluster/interfaces/control.ts";
import type { Clock, Timer } from "../../cluster/interfaces/node-env.ts";
import type { Topology } from "../../cluster/interfaces/topology.ts";
import { linksIn } from "../effect.ts";
import type { Fault } from "../fault.ts";
import { linksOf } from "../targets/edges.ts";

// An edge is a pair of services of which one calls the other. The edges come from the driver's counts of messages during the
// warm-up. They are the targets of faults on calls, and their traffic shows whether the application has recovered.

export type Sample = { readonly atNs: number; readonly counts: Readonly<Record<string, number>> };

const sampleMs = 1000;
/** An edge is busy if it had traffic in each of the last seconds of the warm-up. Only then does silence mean something. */
const busySamples = 3;
/** More than a login, so that a service that is still starting does not count as working. */
const resumedMessagesMax = 20;

/** Observes which services of an application call each other. */
export class CallGraph {
  /** Empty until the warm-up has ended. */
  edges: readonly ObservedEdge[] = [];
  readonly #control: CallControl;
  readonly #roles: NonNullable<Topology["roles"]>;
  readonly #clock: Clock;
  readonly #record: (line: CallsLine) => void;
  readonly #warmUp: Sample[] = [];
  #busy: readonly ObservedEdge[] = [];
  /** By the names of the edges whose calls a failover has moved. */
  readonly #moved = new Map<string, Edge>();
  /** The reverse, including the moves that a later failover has undone. */
  readonly #origins = new Map<string, Pick<ObservedEdge, "replaces">>();
  #latest: Sample = { atNs: 0, counts: {} };
  #timer: Timer | undefined;

  constructor(
    control: CallControl,
    topology: Topology,
    clock: Clock,
    record: (line: CallsLine) => void,
  ) {
    this.#control = control;
    this.#roles = topology.roles ?? {};
    this.#clock = clock;
    this.#record = record;
  }

  /** Earlier calls, such as migrations, make no edge. */
  beginWarmUp(done: () => void): void {
    this.#timer = this.#clock.setTimer(sampleMs, () => this.beginWarmUp(() => undefined));
    this.sample((sample) => {
      this.#warmUp.push(sample);
      done();
    });
  }

  /** Call it when the load of the warm-up ends. */
  measure(done: () => void): void {
    this.#timer?.cancel();
    this.sample((last) => {
      const [first = last] = this.#warmUp;
      const seconds = Math.max(1, (last.atNs - first.atNs) / 1e9);
      this.#addEdges((edge) => Math.ceil(this.#countOf(edge, first) / seconds));
      const recent = this.#warmUp.slice(-busySamples - 1);
      this.#busy = this.edges.filter(
        (edge) => new Set(recent.map((sample) => this.#countOf(edge, sample))).size > busySamples,
      );
      done();
    });
  }

  /** Records the graph. A slow worker may make its first calls while the warm-up drains, and these edges also get faults. */
  record(stage: "warm-up" | "end", done: () => void): void {
    this.sample(() => {
      this.#addEdges(() => (stage === "end" ? 0 : 1));
      this.#record({ edges: this.edges });
      done();
    });
  }

  /** Reads the counters. A failed read shows no new traffic. */
  sample(done: (sample: Sample) => void): void {
    this.#control.count((error, counts) => {
      if (error === null) this.#latest = { atNs: this.#clock.now(), counts };
      done(this.#latest);
    });
  }

  /** The busy edges that have had too little traffic since this sample. */
  stalledSince(since: Sample): ObservedEdge[] {
    return this.#busy.filter((edge) =>
      [edge, ...this.#afterFailover(edge, since)].every(
        (route) => this.#countOf(route, since) < Math.min(resumedMessagesMax, edge.perSecond / 4),
      ),
    );
  }

  /** Notes where the calls have gone since this sample. */
  followFailovers(since: Sample): void {
    const known = this.edges.map(edgeName);
    for (const edge of this.edges) {
      const count = this.#countOf(edge, since);
      const route = this.#afterFailover(edge, since).find(
        (one) => !known.includes(edgeName(one)) && this.#countOf(one, since) > count,
      );
      if (route !== undefined) {
        this.#moved.set(edgeName(edge), route);
        this.#origins.set(edgeName(route), { replaces: edgeName(edge) });
      } else if (count > 0) this.#moved.delete(edgeName(edge));
    }
  }

  movedTo(edge: Edge): Edge | undefined {
    return this.#moved.get(edgeName(edge));
  }

  /** The edges on which a fault would meet calls now. */
  get currentEdges(): ObservedEdge[] {
    return this.edges.map((edge) => ({ ...edge, ...this.movedTo(edge) }));
  }

  /** Stops waiting for the stalled edges. `silentAfter` is the preceding fault, if there was one. */
  giveUp(since: Sample, silentAfter: string | undefined): void {
    const stalled = this.stalledSince(since);
    this.#busy = this.#busy.filter((edge) => !stalled.includes(edge));
    if (silentAfter === undefined) return;
    this.edges = this.edges.map((edge) =>
      stalled.includes(edge) ? { ...edge, silentAfter } : edge,
    );
  }

  /** Whether one of these nodes calls others, but too rarely for its silence to show that it is still starting. */
  hasQuietCaller(nodes: readonly string[]): boolean {
    const isBusy = (caller: string) => this.#busy.some((edge) => edge.caller === caller);
    return this.edges.some(
      ({ caller }) => !isBusy(caller) && this.#roles[caller]?.some((node) => nodes.includes(node)),
    );
  }

  /** Whether another service calls one of these nodes. */
  hasCallee(nodes: readonly string[]): boolean {
    return this.edges.some(({ callee }) =>
      this.#roles[callee]?.some((node) => nodes.includes(node)),
    );
  }

  get hasBrokenEdge(): boolean {
    return this.edges.some(({ silentAfter }) => silentAfter !== undefined);
  }

  /** Probes show that a link is cut or slow. This version of a fault also requires that the services use one of its links. */
  needingTraffic(fault: Fault): Fault {
    if (fault.onEdge !== undefined) return fault;
    const missed = "the services on its links did not call each other";
    return {
      ...fault,
      judge: (instance, looks) => {
        const judged = fault.judge(instance, looks);
        const links = linksIn(instance.effect)?.flatMap((link) => [
          link,
          { from: link.to, to: link.from },
        ]);
        if (links === undefined || this.#countOn(links, this.#warmUp[0]) > 0) return judged;
        return { ...judged, effective: null, missed, evidence: () => missed };
      },
    };
  }

  /**
   * Where the calls of an edge go if its callee is a deposed primary. Such a service now calls the replica that called it
   * in the warm-up. Any other new edge, such as one to an error tracker, does not excuse silence.
   */
  #afterFailover({ caller, callee }: Edge, since: Sample): Edge[] {
    const known = this.edges.map(edgeName);
    return this.edges.flatMap((replication) => {
      const reversed = { caller: callee, callee: replication.caller };
      if (replication.callee !== callee || known.includes(edgeName(reversed))) return [];
      if (this.#countOf(replication, since) >= this.#countOf(reversed, since)) return [];
      const moved = (client: string): Edge => ({ caller: client, callee: replication.caller });
      if (caller !== replication.caller) return moved(caller);
      // A callback also reverses an edge, but no client follows it.
      const hasMoved = (edge: Edge) =>
        edge.callee === callee &&
        this.#countOf(moved(edge.caller), since) > this.#countOf(edge, since);
      return this.edges.some(hasMoved) ? reversed : [];
    });
  }

  #addEdges(rateOf: (edge: Edge) => number): void {
    const services = Object.keys(this.#roles);
    const known = this.edges.map(edgeName);
    const added = services
      .flatMap((caller) => services.map((callee) => ({ caller, callee })))
      .filter((edge) => !known.includes(edgeName(edge)) && this.#countOf(edge, this.#warmUp[0]) > 0)
      .map((edge) => ({ ...edge, perSecond: rateOf(edge), ...this.#origins.get(edgeName(edge)) }));
    this.edges = [...this.edges, ...added];
  }

  #countOf(edge: Edge, since: Sample | undefined): number {
    return this.#countOn(linksOf(edge, this.#roles), since);
  }

  #countOn(links: readonly Link[], since: Sample | undefined): number {
    const growth = (key: string) => (this.#latest.counts[key] ?? 0) - (since?.counts[key] ?? 0);
    return links.reduce((sum, link) => sum + growth(linkKey(link)), 0);
  }
}
