import type {
  CallControl,
  Capability,
  Control,
  Done,
  Link,
  LinkState,
} from "../interfaces/control.ts";
import { type Counters, noCounters } from "../interfaces/counters.ts";
import type { LinkShape } from "../interfaces/link-shape.ts";
import type { NodeName } from "../interfaces/node-env.ts";
import type { NodeSetting } from "../interfaces/node-settings.ts";
import type { ClientProxy } from "./proxy/client-proxy.ts";
import type { RealNode } from "./real-node.ts";

/** The capabilities of drivers with real nodes. */
export const capabilities: ReadonlySet<Capability> = new Set([
  "kill",
  "pause",
  "cut",
  "clock",
  "lose-messages",
  "crash-step",
]);

export type RealLinks = {
  cut(links: readonly Link[]): Promise<unknown>;
  join(links: readonly Link[]): Promise<unknown>;
  probe(links: readonly Link[]): Promise<readonly LinkState[]>;
  readonly reset?: (links: readonly Link[]) => Promise<unknown>;
  readonly calls?: CallControl;
  /** Absent if links can only be cut. */
  readonly shaping?: {
    shape(links: readonly Link[], shape: LinkShape | null): Promise<void>;
    counters(node: NodeName): Promise<Counters>;
  };
};

/** What the nemesis can do to real nodes. `proxy` is null when the schedule loses no messages. */
export function createRealControl(
  nodes: ReadonlyMap<NodeName, RealNode>,
  links: RealLinks,
  proxy: ClientProxy | null,
): Control {
  const { shaping, reset, calls } = links;
  const count = proxy?.count;
  return {
    shapeLinks: (_links, _shape, done) => done(unsupported("shape the links between nodes")),
    resetLinks: (some, done) =>
      reset ? finish(reset(some), done) : done(unsupported("reset connections")),
    ...(calls && { calls }),
    setDisk: (_node, _shape, done) => done(unsupported("inject disk faults")),
    losePower: (_node, _survives, done) => done(unsupported("simulate a power loss")),
    crashAt: (_node, _point, done) => done(unsupported("crash a node at a crash point")),
    wipe: (_node, done) => done(unsupported("wipe a disk")),
    counters: (_node, done) => done(null, noCounters),
    capabilities,
    ...(shaping !== undefined && {
      shapeLinks: (shaped, shape, done) => finish(shaping.shape(shaped, shape), done),
      counters: (node, done) => deliver(shaping.counters(node), noCounters, done),
    }),
    nodes: [...nodes.keys()],
    kill: (node, done) => finish(memberOf(nodes, node).kill(), done),
    terminate: (node, done) => finish(memberOf(nodes, node).terminate(), done),
    start: (node, done) => finish(memberOf(nodes, node).start(), done),
    pause: (node, done) => finish(memberOf(nodes, node).pause(), done),
    resume: (node, done) => finish(memberOf(nodes, node).resume(), done),
    setClock: (node, setting, done) => finish(memberOf(nodes, node).setClock(setting), done),
    ...([...nodes.values()].every(({ readClock }) => readClock !== undefined) && {
      readClock: (node, done) => deliver(memberOf(nodes, node).readClock?.(), null, done),
    }),
    cut: (cut, done) => finish(links.cut(cut), done),
    join: (joined, done) => finish(links.join(joined), done),
    loseMessages(node, loss, done) {
      const isNone = loss.requestsPermille === 0 && loss.repliesPermille === 0;
      if (proxy !== null) finish(proxy.lose(node, loss), done);
      else
        process.nextTick(done, isNone ? null : new Error("the message loss proxy is not running"));
    },
    ...(count !== undefined && {
      clientTraffic: (node, done) => deliver(count(node), undefined, done),
    }),
    probeLinks: (probed, done) => deliver(links.probe(probed), [], done),
  };
}

/** A setting whose driver works with promises. */
export function realSetting<Value, State>(
  set: (node: NodeName, value: Value | null) => Promise<unknown>,
  probe: (node: NodeName) => Promise<State>,
): NodeSetting<Value, State> {
  return {
    set: (node, value, done) => finish(set(node, value), done),
    probe: (node, done) => deliver(probe(node), undefined, done),
  };
}

function unsupported(what: string): Error {
  return new Error(`this driver cannot ${what}`);
}

export function memberOf<Member>(members: ReadonlyMap<NodeName, Member>, node: NodeName): Member {
  const member = members.get(node);
  if (member === undefined) throw new RangeError(`no node ${node} among ${[...members.keys()]}`);
  return member;
}

/** Calls `done` with the result of `work`, or with its error and `fallback`. */
export function deliver<Value>(
  work: Promise<Value> | undefined,
  fallback: Value,
  done: (error: Error | null, value: Value) => void,
): void {
  work?.then(
    (value) => done(null, value),
    (error: Error) => done(error, fallback),
  );
}

export function finish(work: Promise<unknown>, done: Done): void {
  work.then(() => done(null), done);
}
