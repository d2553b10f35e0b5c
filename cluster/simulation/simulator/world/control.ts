import {
  type Capability,
  type Control,
  type Done,
  type Link,
  type LinkState,
  simulatedCapabilities,
} from "../../../interfaces/control.ts";
import { noCounters } from "../../../interfaces/counters.ts";
import type { NodeName } from "../../../interfaces/node-env.ts";
import { addCall } from "./clocks.ts";
import type { Engine } from "./engine.ts";
import type { SimLink, SimNetwork } from "./network.ts";
import type { SimNode } from "./sim-node.ts";

/** A simulation has every capability. */
export const capabilities: ReadonlySet<Capability> = new Set(simulatedCapabilities);

/** The nemesis's controls for a simulated cluster. Each takes effect instantly, and calls `done` in a later event. */
export function createControl({
  engine,
  nodes,
  network,
  start,
  listen,
}: {
  readonly engine: Engine;
  readonly nodes: ReadonlyMap<NodeName, SimNode>;
  readonly network: SimNetwork;
  readonly start: (node: SimNode) => void;
  readonly listen: NonNullable<Control["listen"]>;
}): Control {
  /** The callbacks of all actions in one event are called together in one later event. */
  let told: (() => void)[] = [];
  const callBack = (): void => {
    const runs = told;
    told = [];
    for (const run of runs) run();
  };
  const soon = (run: () => void): void => {
    if (told.length === 0) addCall(engine, 0, callBack);
    told.push(run);
  };
  /** Performs an action on one node. */
  const toNode = (name: NodeName, done: Done, act: (node: SimNode) => void): void => {
    const node = nodes.get(name);
    if (node === undefined) throw new RangeError(`no node ${name} among ${[...nodes.keys()]}`);
    act(node);
    soon(() => done(null));
  };
  const toLinks = (links: readonly Link[], done: Done, act: (link: SimLink) => void): void => {
    for (const { from, to } of links) act(network.link(from, to));
    soon(() => done(null));
  };

  return {
    nodes: [...nodes.keys()],
    capabilities,
    listen,
    kill: (name, done) => toNode(name, done, (node) => node.kill()),
    // The built-in programs do not handle SIGTERM.
    terminate: (name, done) => toNode(name, done, (node) => node.kill()),
    start: (name, done) => toNode(name, done, start),
    pause: (name, done) =>
      toNode(name, done, ({ incarnation }) => {
        if (incarnation !== null) incarnation.isPaused = true;
        incarnation?.onSignal?.("pause");
      }),
    resume: (name, done) =>
      toNode(name, done, ({ incarnation }) => {
        incarnation?.resume(engine.queue);
      }),
    cut: (links, done) =>
      toLinks(links, done, (link) => {
        link.isCut = true;
      }),
    join: (links, done) =>
      toLinks(links, done, (link) => {
        link.isCut = false;
      }),
    setClock: (name, setting, done) => toNode(name, done, (node) => node.setClock(setting)),
    loseMessages: (name, loss, done) =>
      toNode(name, done, (node) => {
        node.loss = loss;
      }),
    delayRequests: (name, delay, done) =>
      toNode(name, done, (node) => network.lateRequests.set(node, delay)),
    keepFrames: () => network.keepFrames(),
    shapeLinks: (links, shape, done) => toLinks(links, done, (link) => network.shape(link, shape)),
    resetLinks: (links, done) => toLinks(links, done, (link) => network.reset(link)),
    setDisk: (name, shape, done) =>
      toNode(name, done, (node) => {
        node.disk.contents.shape = shape;
      }),
    losePower: (name, survives, done) =>
      toNode(name, done, (node) => {
        node.kill();
        node.disk.contents.losePower(survives);
      }),
    crashAt: (name, point, done) =>
      toNode(name, done, (node) => {
        node.armed = point;
      }),
    wipe: (name, done) =>
      toNode(name, done, (node) => {
        if (node.incarnation === null) node.disk.contents.wipe();
      }),
    // This changes nothing. `toNode` only validates the name and defers the callback.
    counters: (name, done) =>
      toNode(
        name,
        () => done(null, nodes.get(name)?.counters ?? noCounters),
        () => undefined,
      ),
    probeLinks: (links, done) => {
      const states = links.map(({ from, to }) => probe(network.link(from, to)));
      soon(() => done(null, states));
    },
  };
}

/** Silence indicates a cut only if the receiving node could have responded. */
function probe({ to, isCut, shape }: SimLink): LinkState {
  if (to.incarnation === null || to.incarnation.isPaused) return "unknown";
  return isCut || shape?.isClogged === true ? "cut" : "open";
}
