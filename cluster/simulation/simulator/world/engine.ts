import type { EventQueue } from "./event-queue.ts";
import type { Incarnation } from "./sim-node.ts";

/** Drives a world. It tracks the scheduled events and whose code is running. */
export type Engine = {
  readonly queue: EventQueue;
  /** The incarnation whose code is running, or null while the world's or a client's code is running. */
  running: Incarnation | null;
};
