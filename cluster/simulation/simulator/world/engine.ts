import type { EventQueue } from "./event-queue.ts";
import type { Incarnation } from "./sim-node.ts";

/** The scheduled events of a simulated cluster, and whose code is running, so that an exception is blamed on the right node. */
export type Engine = {
  readonly queue: EventQueue;
  /** The incarnation whose code is running, or null while the world's or a client's code is running. */
  running: Incarnation | null;
};
