/** A program's thread and the simulator take turns, so that only one of them runs at any time. */

import { type MessagePort, receiveMessageOnPort } from "node:worker_threads";
import type { FileError } from "../data-directory.ts";
import type { OpenFiles } from "./open-files.ts";
import type { Stop } from "./stop.ts";

export type Request =
  | { readonly stop: Stop }
  | { readonly method: keyof OpenFiles; readonly args: readonly unknown[] }
  | { readonly internalError: unknown };
export type Response = { readonly value: unknown } | { readonly code: FileError["code"] };

/** One end of the channel. `turn` holds the side that may run. */
export type End = { readonly port: MessagePort; readonly turn: Int32Array; readonly side: 0 | 1 };

export function receive<Message>({ port, turn, side }: End): Message {
  while (Atomics.load(turn, 0) !== side) Atomics.wait(turn, 0, 1 - side);
  return receiveMessageOnPort(port)?.message;
}

export function send({ port, turn, side }: End, message: Request | Response): void {
  port.postMessage(message);
  Atomics.store(turn, 0, 1 - side);
  Atomics.notify(turn, 0);
}

/** Sending a view would copy the whole memory or file behind it. */
export function trimmed(value: unknown): unknown {
  return value instanceof Uint8Array ? new Uint8Array(value) : value;
}
