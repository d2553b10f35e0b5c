import type { Link } from "../../../../interfaces/control.ts";
import type { Address, Json } from "../../../../interfaces/node-env.ts";
import { encodeFrame } from "../../../../interfaces/utilities/frame-stream.ts";
import type { NodeHooks } from "../node-hooks.ts";
import { dialPeer, type PeerConnection } from "./peer-connection.ts";

/** The delay between a failed connection and the next attempt. */
const redialAfterMs = 50;
/** Beyond this size, the oldest queued frames are dropped. The newest frame is kept, however long it is. */
const queuedBytesMax = 16_000_000;

/** Sends frames to one peer. */
export type PeerLink = { send(frame: Json): void };

/**
 * The sending end of one ordered pair of nodes. It opens a TCP connection when there is something to send, and reconnects when
 * the connection is lost. Delivery is unreliable: the frames on a failed connection are lost.
 */
export function createPeerLink({ from, to }: Link, address: Address, hooks: NodeHooks): PeerLink {
  const queue = new FrameQueue();
  let connection: PeerConnection | null = null;
  let isFlushPlanned = false;
  let isWaitingToDial = false;

  /** Flushes right after the current task, so that the frames caused by one input are sent promptly in one write. */
  function planFlush(): void {
    if (isFlushPlanned) return;
    isFlushPlanned = true;
    process.nextTick(() => {
      isFlushPlanned = false;
      flush();
    });
  }

  function flush(): void {
    if (queue.isEmpty() || isWaitingToDial) return;
    connection ??= dialPeer(address, { connect: onConnect, drain: flush, lost: onLost });
    if (!connection.isConnected()) return;
    hooks.beforeEffect();
    connection.write(() => queue.take());
  }

  function onConnect(): void {
    hooks.log(`connected to ${to}`);
    queue.putFirst(encodeFrame({ hello: from }));
    flush();
  }

  function onLost(reason: string, wasConnected: boolean): void {
    if (wasConnected) hooks.log(`lost the connection to ${to}: ${reason}`);
    connection = null;
    queue.clear();
    isWaitingToDial = true;
    setTimeout(() => {
      isWaitingToDial = false;
      flush();
    }, redialAfterMs);
  }

  return {
    send(frame) {
      queue.add(encodeFrame(frame));
      planFlush();
    },
  };
}

/** Frames that were not handed to a connection yet, oldest first. */
class FrameQueue {
  readonly #frames: Buffer[] = [];
  #bytes = 0;

  isEmpty(): boolean {
    return this.#frames.length === 0;
  }

  add(frame: Buffer): void {
    this.#frames.push(frame);
    this.#bytes += frame.length;
    while (this.#bytes > queuedBytesMax && this.#frames.length > 1) this.take();
  }

  putFirst(frame: Buffer): void {
    this.#frames.unshift(frame);
    this.#bytes += frame.length;
  }

  take(): Buffer | undefined {
    const frame = this.#frames.shift();
    this.#bytes -= frame?.length ?? 0;
    return frame;
  }

  clear(): void {
    this.#frames.length = 0;
    this.#bytes = 0;
  }
}
