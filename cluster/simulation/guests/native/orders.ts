// The messages between the simulation and the thread that runs a user's program as real processes. `id` identifies one process,
// and `folder` numbers the node's working directory, which survives restarts.
import type { MessagePort } from "node:worker_threads";
import type { Ending, Host } from "../guest.ts";

export type ThreadData = {
  readonly port: MessagePort;
  /** One shared counter of the reports that the simulation has not read. */
  readonly unread: Int32Array;
  /** One shared counter of the times that it has read them. */
  readonly reads: Int32Array;
  readonly command: readonly [string, ...string[]];
};

export type Start = Pick<Host, "args"> & { readonly id: number; readonly folder: number };

/** From the simulation to the thread that owns the processes. */
export type Order =
  | (Start & { readonly kind: "start" })
  | { readonly kind: "input"; readonly id: number; readonly lines: readonly string[] }
  | { readonly kind: "signal"; readonly id: number; readonly signal: NodeJS.Signals }
  | { readonly kind: "close" };

export type ProcessReport =
  | { readonly kind: "stdout" | "stderr"; readonly id: number; readonly text: string }
  | { readonly kind: "ended"; readonly id: number; readonly ending: Ending };

export type Report =
  | ProcessReport
  | { readonly kind: "ready" | "closed" }
  | { readonly kind: "failed"; readonly message: string };
