// The simulated network. A frame is a message between nodes. A link's shape has the settings of its faults, such as loss or
// delay. A clog holds frames until it is healed, and a limiter enforces the bandwidth of `throttle-links`.
import { addTo } from "../../../interfaces/counters.ts";
import type { LinkShape } from "../../../interfaces/link-shape.ts";
import type { Json, Network, NodeName, TraceRecord } from "../../../interfaces/node-env.ts";
import { createFrameReader, encodeFrame } from "../../../interfaces/utilities/frame-stream.ts";
import type { Rng } from "../../../interfaces/utilities/rng.ts";
import { exponential } from "../../../interfaces/utilities/rng.ts";
import { withoutId } from "../../built-in/node-runtime/network/record-messages.ts";
import type { BackgroundFaults } from "./background-faults.ts";
import { addCall } from "./clocks.ts";
import type { Engine } from "./engine.ts";
import type { SimEvent } from "./event-queue.ts";
import { LateFrames } from "./late-frames.ts";
import { LateRequests } from "./late-requests.ts";
import { below, between, isDrawn } from "./random-draws.ts";
import type { Incarnation, SimNode } from "./sim-node.ts";

/** A one-way link for frames. */
export type SimLink = {
  readonly from: SimNode;
  readonly to: SimNode;
  readonly rng: Rng;
  isCut: boolean;
  shape: LinkShape | null;
  /** Increases with each reset. Frames from an earlier connection never arrive. */
  connection: number;
  /** The frames that a clog holds, oldest first. */
  readonly held: Frame[];
  /** The arrival time of the last frame that an ordered shape delayed, in simulated nanoseconds. */
  orderedUntilNs: number;
  /** Under a bandwidth limit: the frames that wait, and when the last one has passed. */
  limiter: { readonly waiting: Set<Frame>; freeNs: number } | null;
  /** How many frames a cut has dropped or a clog has held. */
  stopped: number;
};

/** An encoded message, with its decoded value cached for all receivers. */
type Encoded = { readonly sent: Json; readonly bytes: Buffer; received: Json | undefined };

/** The network between nodes. */
export class SimNetwork {
  readonly lateRequests: LateRequests;
  readonly #engine: Engine;
  readonly #rng: Rng;
  readonly #background: BackgroundFaults["network"];
  readonly #codecs: boolean;
  readonly #links = new Map<NodeName, readonly SimLink[]>();
  /** A pool of delivered frames for reuse. */
  readonly #spare: Frame[] = [];
  readonly #reader = createFrameReader();
  /** Caches the last encoded message, because a leader sends the same message to several followers. */
  #encoded: Encoded | null = null;
  /** Null in a run that never repeats old frames, so that such a run does not pay for keeping them. */
  #late: LateFrames<SimLink, Json | Encoded> | null = null;

  constructor(
    engine: Engine,
    nodes: readonly SimNode[],
    options: {
      readonly rng: Rng;
      readonly background: BackgroundFaults["network"];
      readonly codecs: boolean;
      readonly separatesStreams?: boolean | undefined;
    },
  ) {
    this.#engine = engine;
    this.#rng = options.rng;
    this.lateRequests = new LateRequests(engine, options.rng.fork("late-requests"));
    this.#background = options.background;
    this.#codecs = options.codecs;
    const { rng, separatesStreams } = options;
    for (const from of nodes) {
      const others = nodes.filter((to) => to !== from);
      this.#links.set(
        from.name,
        others.map((to) =>
          createLink(from, to, separatesStreams ? rng.fork(`${from.name}>${to.name}`) : rng),
        ),
      );
    }
  }

  link(from: NodeName, to: NodeName): SimLink {
    const link = linkTo(this.#links.get(from) ?? [], to);
    if (link === null) throw new RangeError(`no link from ${from} to ${to}`);
    return link;
  }

  /** Opens the port for one incarnation. */
  open(incarnation: Incarnation): Network {
    const { node } = incarnation;
    const links = this.#links.get(node.name) as readonly SimLink[];
    return {
      send: (to, frame) => {
        if (!incarnation.isAlive) return;
        if (node.armed !== null) node.comeTo("before-send");
        const link = linkTo(links, to);
        if (link !== null) this.#send(link, frame);
        if (node.armed !== null) node.comeTo("after-send");
      },
      onFrame: (handler) => {
        incarnation.onFrame = handler;
      },
    };
  }

  /** Keeps a sample of the frames from now on, for shapes that repeat them. */
  keepFrames(): void {
    this.#late ??= new LateFrames(this.#engine, this.#rng.fork("late"), (link, content) =>
      this.#engine.queue.add(0, this.#frameOf(link, content, true)),
    );
  }

  /** Old frames follow a node's restarts and its changes of role or term. */
  onTrace(node: SimNode, { kind }: TraceRecord): void {
    if (this.#late !== null && (kind === "start" || kind === "role")) this.#late.onChange(node);
  }

  /** Sets the shape of a link, or heals it with null. Held frames are released unless the link is still clogged. */
  shape(link: SimLink, shape: LinkShape | null): void {
    const drainNs = (link.shape?.drainMs ?? 0) * 1e6;
    link.shape = shape;
    if (shape?.["nsPerByte"] !== undefined) link.limiter ??= { waiting: new Set(), freeNs: 0 };
    else {
      for (const frame of link.limiter?.waiting ?? []) this.#engine.queue.add(0, frame);
      link.limiter = null;
    }
    if ((shape?.repeatEveryMs ?? 0) > 0) this.keepFrames();
    this.#late?.onShape(link);
    if (shape?.isClogged === true) return;
    const held = link.held.splice(0);
    const firstNs = held[0]?.heldNs ?? 0;
    const spanNs = Math.max(1, (held.at(-1)?.heldNs ?? 0) - firstNs);
    for (const frame of held) {
      const afterNs = Math.round((drainNs * (frame.heldNs - firstNs)) / spanNs);
      this.#engine.queue.add(this.#delayNs(link) + afterNs, frame);
    }
  }

  reset(link: SimLink): void {
    link.connection += 1;
    link.from.counters.linksReset += 1;
    link.from.counters.framesReset += link.held.length;
    for (const frame of link.held.splice(0)) this.recycle(frame);
  }

  #send(link: SimLink, frame: Json): void {
    if (link.isCut) {
      link.stopped += 1;
      return;
    }
    const { lossPermille, duplicatePermille } = this.#background;
    if (isDrawn(link.rng, lossPermille)) return;
    const content = this.#codecs ? this.#encode(frame) : frame;
    // A frame that a clog holds is not kept, because its copy would bypass the clog.
    if (link.shape?.isClogged !== true && this.#late?.onSend(link, frame, content)) return;
    if (link.shape !== null && this.#losesShaped(link, link.shape, content)) return;
    this.#dispatch(link, content);
    if (isDrawn(link.rng, duplicatePermille)) this.#dispatch(link, content);
  }

  /** Applies a link's loss and duplication, but not its delay, to a frame. Returns whether the frame is lost. */
  #losesShaped(link: SimLink, shape: LinkShape, content: Json | Encoded): boolean {
    const { counters } = link.from;
    if (shape.lossPermille > 0 || shape.duplicatePermille > 0) counters.framesRisked += 1;
    if (isDrawn(link.rng, shape.lossPermille)) {
      counters.framesLost += 1;
      return true;
    }
    if (isDrawn(link.rng, shape.duplicatePermille)) {
      counters.framesDuplicated += 1;
      this.#dispatch(link, content);
    }
    return false;
  }

  #dispatch(link: SimLink, content: Json | Encoded): void {
    this.#engine.queue.add(this.#delayNs(link), this.#frameOf(link, content, false));
  }

  #frameOf(link: SimLink, content: Json | Encoded, isOld: boolean): Frame {
    const frame = this.#spare.pop() ?? new Frame(this.#engine, this);
    frame.link = link;
    frame.content = content;
    frame.connection = link.connection;
    frame.isOld = isOld;
    frame.stage = "sent";
    return frame;
  }

  #delayNs(link: SimLink): number {
    const { shape, from } = link;
    let ns = drawDelayNs(link.rng, this.#background);
    if (shape !== null && shape.delayMaxMs > 0) {
      ns += between(link.rng, shape.delayMinMs * 1e6, shape.delayMaxMs * 1e6);
      from.counters.framesDelayed += 1;
      if (shape.isOrdered) {
        const nowNs = this.#engine.queue.nowNs;
        link.orderedUntilNs = Math.max(link.orderedUntilNs, nowNs + ns);
        return link.orderedUntilNs - nowNs;
      }
    }
    return ns;
  }

  #encode(sent: Json): Encoded {
    if (this.#encoded?.sent === sent) return this.#encoded;
    this.#encoded = { sent, bytes: encodeFrame(sent), received: undefined };
    return this.#encoded;
  }

  bytesOf(content: Json | Encoded): number {
    const sent = this.#codecs ? (content as Encoded).sent : (content as Json);
    return encodeFrame(withoutId(sent)).length;
  }

  decode(content: Json | Encoded): Json {
    if (!this.#codecs) return content as Json;
    const encoded = content as Encoded;
    if (encoded.received === undefined) {
      const [frame] = this.#reader.push(encoded.bytes);
      encoded.received = frame as Json;
    }
    return encoded.received;
  }

  recycle(frame: Frame): void {
    frame.content = null;
    this.#spare.push(frame);
  }
}

/** The delay of a frame on a link that has no fault. */
export function drawDelayNs(rng: Rng, background: BackgroundFaults["network"]): number {
  const { delayMinUs, delayMaxUs, slowPermille, slowMaxUs, tailMeanUs } = background;
  let ns = between(rng, delayMinUs * 1000, delayMaxUs * 1000);
  if (isDrawn(rng, slowPermille)) ns += below(rng, slowMaxUs * 1000);
  if (tailMeanUs) ns += Math.floor(tailMeanUs * 1000 * exponential(rng));
  return ns;
}

/** A frame in flight. */
class Frame implements SimEvent {
  link: SimLink | null = null;
  content: Json | Encoded = null;
  connection = 0;
  /** An old frame was sent while the link was open, so it is already past any later cut, reset or clog. */
  isOld = false;
  /** When a clog started holding the frame. */
  heldNs = 0;
  /** A frame fires again after a limiter or a paused receiver has held it. */
  stage: "sent" | "limited" | "arrived" = "sent";
  readonly #engine: Engine;
  readonly #network: SimNetwork;

  constructor(engine: Engine, network: SimNetwork) {
    this.#engine = engine;
    this.#network = network;
  }

  fire(): void {
    const link = this.link as SimLink;
    const { incarnation } = link.to;
    if (!this.isOld && (link.isCut || this.connection !== link.connection)) {
      if (link.isCut) link.stopped += 1;
      else link.from.counters.framesReset += 1;
    } else if (!this.isOld && link.shape?.isClogged === true) {
      link.from.counters.framesClogged += 1;
      link.stopped += 1;
      this.heldNs = this.#engine.queue.nowNs;
      this.stage = "sent";
      link.held.push(this);
      return;
    } else if (link.limiter !== null && this.stage === "sent") {
      this.#limit(link, link.limiter);
      return;
    } else if (incarnation !== null && incarnation.onFrame !== null) {
      if (link.limiter !== null && this.stage !== "arrived")
        addTo(link.from.counters, "nsPerByte.met", this.#network.bytesOf(this.content));
      this.stage = "arrived";
      if (incarnation.isPaused) {
        incarnation.deferred.push(this);
        return;
      }
      const content = this.#network.decode(this.content);
      this.#network.recycle(this);
      this.#engine.running = incarnation;
      incarnation.onFrame(link.from.name, content);
      this.#engine.running = null;
      return;
    }
    this.#network.recycle(this);
  }

  /** The limiter comes last on a link, so that no other fault can cause a burst behind it. */
  #limit(link: SimLink, limiter: NonNullable<SimLink["limiter"]>): void {
    const { nowNs } = this.#engine.queue;
    const takesNs = this.#network.bytesOf(this.content) * Number(link.shape?.["nsPerByte"]);
    limiter.freeNs = Math.max(limiter.freeNs, nowNs) + Math.ceil(takesNs);
    // `throttle-links` counts as effective only if it delayed a message by 20 ms or more.
    if (limiter.freeNs - nowNs >= 20e6) addTo(link.from.counters, "nsPerByte.hit", 1);
    this.stage = "limited";
    limiter.waiting.add(this);
    addCall(this.#engine, limiter.freeNs - nowNs, () => {
      if (link.limiter === limiter && limiter.waiting.delete(this)) this.fire();
    });
  }
}

/** There are so few links that a linear search is faster than a map. */
function linkTo(links: readonly SimLink[], to: NodeName): SimLink | null {
  for (const link of links) if (link.to.name === to) return link;
  return null;
}

function createLink(from: SimNode, to: SimNode, rng: Rng): SimLink {
  return {
    from,
    to,
    rng,
    isCut: false,
    shape: null,
    connection: 0,
    held: [],
    orderedUntilNs: 0,
    limiter: null,
    stopped: 0,
  };
}
