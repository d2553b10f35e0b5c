import { type Edge, edgeName } from "../../cluster/interfaces/calls.ts";
import type { Control, Done } from "../../cluster/interfaces/control.ts";
import {
  type Aim,
  type CallProxy,
  canHit,
  type OpaqueEdge,
  type SeenCall,
} from "../../cluster/interfaces/named-calls.ts";

// The evidence of `fail-call`. An edge is a caller with its callee, an aim tells the caller's proxies which call to fail, and a
// hit is a call that they failed. An edge is opaque if a proxy passes its traffic without reading it, as with TLS.

type EdgeState = {
  /** One call of each recent name. It is empty (it read or changed nothing) only if all of that name were. */
  readonly calls: Map<string, SeenCall>;
  /** Since the latest aim was armed. */
  hits: SeenCall[];
  isArmed: boolean;
};

const namesMax = 5000;
const watches = new WeakMap<CallProxy, CallWatch>();

/** What the proxies have seen. All faults of a run share it, because each call is in only one log. */
export class CallWatch {
  readonly #proxy: CallProxy;
  readonly #edges = new Map<string, EdgeState>();
  #opaque: readonly OpaqueEdge[] = [];

  static of({ calls }: Control): CallWatch {
    if (calls?.proxy === undefined) throw new Error("this driver cannot read calls");
    const watch = watches.get(calls.proxy) ?? new CallWatch(calls.proxy);
    watches.set(calls.proxy, watch);
    return watch;
  }

  private constructor(proxy: CallProxy) {
    this.#proxy = proxy;
  }

  on(edge: Edge): EdgeState {
    const state = this.#edges.get(edgeName(edge)) ?? { calls: new Map(), hits: [], isArmed: false };
    this.#edges.set(edgeName(edge), state);
    return state;
  }

  update(done: Done): void {
    this.#proxy.takeLog((error, { calls, opaque }) => {
      if (error !== null) return done(error);
      this.#opaque = opaque;
      for (const call of calls) {
        const { calls: known, hits } = this.on(call);
        if (call.hit === "aborted") continue;
        if (known.get(call.name)?.isEmpty !== false) known.set(call.name, call);
        if (known.size > namesMax) known.delete(known.keys().next().value as string);
        if (call.hit !== undefined) hits.push(call);
      }
      done(null);
    });
  }

  setAim(aim: Aim, isArmed: boolean, done: Done): void {
    if (isArmed) this.on(aim).hits = [];
    this.#proxy.setAim(aim, isArmed, (error) => {
      if (error === null) this.on(aim).isArmed = isArmed;
      done(error);
    });
  }

  /** Why an aim hit nothing, as a sentence without its full stop. */
  whyMissed(aim: Aim): string {
    const [{ name, fault, occurrence }, { calls }, edge] = [aim, this.on(aim), edgeName(aim)];
    const same = calls.get(name);
    if (same && !canHit(fault, same))
      return `\`${name}\` on ${edge} cannot get the error \`${fault}\``;
    if (same?.isEmpty && aim.skipsEmpty && fault.endsWith("-after"))
      return `\`${name}\` on ${edge} got only empty responses or errors. To fail it anyway, add \`evenIfEmpty: true\``;
    if (same)
      return `${edge} made the call \`${name}\`, but not ${occurrence > 1 ? `${occurrence} times ` : ""}during the fault`;
    const [nearest] = [...calls.values()].sort((a, b) => likeness(b, name) - likeness(a, name));
    const text = nearest?.text === nearest?.name ? "" : `: ${nearest?.text}`;
    const opaque = this.#opaque.find((one) => edgeName(one) === edge);
    return [
      `${edge} never made the call \`${name}\``,
      ...(nearest ? [`The nearest call is \`${nearest.name}\`${text}`] : []),
      ...(opaque
        ? [`Whitewater cannot read all calls between these services, because ${opaque.reason}`]
        : []),
    ].join(". ");
  }
}

/** A changed statement keeps its verb and its table, but its hash says nothing. Among equals, a write is the likelier aim. */
function likeness({ name, kind }: SeenCall, wanted: string): number {
  const [own = [], others = []] = [name, wanted].map((one) => one.split(/[ /]+/));
  const shared = own.filter((word) => others.includes(word)).length;
  return shared / Math.max(own.length, others.length) + (kind === "write" ? 0.01 : 0);
}
