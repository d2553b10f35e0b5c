import type { CallsLine, Edge, ObservedEdge } from "../../cluster/interfaces/calls.ts";
import { type CallControl, type Link, linkKey } from "../../cluster/interfaces/control.ts";
import type { Clock, Timer } from "../../cluster/interfaces/node-env.ts";
import type { Topology } from "../../cluster/interfaces/topology.ts";
import { linksIn } from "../effect.ts";
import type { Fault } from "../fault.ts";
import { linksOf } from "../targets/edges.ts";

export type Sample = { readonly atNs: number; readonly counts: Readonly<Record<string, number>> };

const sampleMs = 1000;
/** An edge is steady if it had traffic in each of the last seconds of the warm-up. Only then does silence mean something. */
const steadySamples = 3;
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
  readonly #steady = new Set<ObservedEdge>();
  /** The steady edges that have stopped, with the preceding fault. */
  readonly #silent = new Map<ObservedEdge, { id: string | undefined; since: Sample }>();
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

  endWarmUp(done: () => void): void {
    this.#timer?.cancel();
    this.sample((last) => {
      const [first = last] = this.#warmUp;
      const seconds = Math.max(1, (last.atNs - first.atNs) / 1e9);
      this.edges = this.#usedEdges().map((edge) => ({
        ...edge,
        perSecond: Math.ceil(this.#countOf(edge, first) / seconds),
      }));
      const recent = this.#warmUp.slice(-steadySamples - 1);
      for (const edge of this.edges) {
        const counts = new Set(recent.map((sample) => this.#countOf(edge, sample)));
        if (counts.size > steadySamples) this.#steady.add(edge);
      }
      this.#record({ edges: this.edges });
      done();
    });
  }

  /** Records the edges that appeared after the warm-up, and those that are still silent. */
  finish(done: () => void): void {
    this.sample(() => {
      const edges = this.#usedEdges().map((used): ObservedEdge => {
        const edge = this.#observed(used) ?? { ...used, perSecond: 0 };
        const silentAfter = this.#silent.get(edge)?.id;
        return silentAfter === undefined ? edge : { ...edge, silentAfter };
      });
      this.#record({ edges });
      done();
    });
  }

  /** Reads the counters. A failed read shows no new traffic. */
  sample(done: (sample: Sample) => void): void {
    this.#control.count((error, counts) => {
      if (error === null) this.#latest = { atNs: this.#clock.now(), counts };
      for (const [edge, { since }] of this.#silent)
        if (this.#hasResumed(edge, since)) this.#silent.delete(edge);
      done(this.#latest);
    });
  }

  /** Whether a fault on this edge can be expected to meet traffic. */
  isBusy(given: Edge): boolean {
    const edge = this.#observed(given);
    return edge !== undefined && this.#steady.has(edge) && !this.#silent.has(edge);
  }

  /** The busy edges that have had too little traffic since this sample. */
  stalledSince(since: Sample): ObservedEdge[] {
    return this.edges.filter((edge) => this.isBusy(edge) && !this.#hasResumed(edge, since));
  }

  /** Stops waiting for the stalled edges. `id` is the preceding fault. */
  giveUp(since: Sample, id: string | undefined): void {
    for (const edge of this.stalledSince(since))
      this.#silent.set(edge, { id, since: this.#latest });
  }

  /** Whether an edge has been silent since a fault. */
  get hasBrokenEdge(): boolean {
    return [...this.#silent.values()].some(({ id }) => id !== undefined);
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

  #hasResumed(edge: ObservedEdge, since: Sample): boolean {
    return this.#countOf(edge, since) >= Math.min(resumedMessagesMax, edge.perSecond / 4);
  }

  #observed({ caller, callee }: Edge): ObservedEdge | undefined {
    return this.edges.find((edge) => edge.caller === caller && edge.callee === callee);
  }

  #usedEdges(): Edge[] {
    const services = Object.keys(this.#roles);
    const pairs = services.flatMap((caller) => services.map((callee) => ({ caller, callee })));
    return pairs.filter((edge) => this.#countOf(edge, this.#warmUp[0]) > 0);
  }

  #countOf(edge: Edge, since: Sample | undefined): number {
    return this.#countOn(linksOf(edge, this.#roles), since);
  }

  #countOn(links: readonly Link[], since: Sample | undefined): number {
    const growth = (key: string) => (this.#latest.counts[key] ?? 0) - (since?.counts[key] ?? 0);
    return links.reduce((sum, link) => sum + growth(linkKey(link)), 0);
  }
}
