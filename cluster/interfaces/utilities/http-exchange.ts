import type { ClientRequest, IncomingMessage } from "node:http";
import { createHostClock } from "./host-clock.ts";

/** `not-sent`: no byte was handed to the kernel, and none will be. `lost`: the request may have arrived, and may still take effect. */
export type HttpFailure = {
  readonly kind: "not-sent" | "lost";
  readonly cause: NodeJS.ErrnoException | "timeout" | "too-long";
  /** A response had started to arrive. */
  readonly hasBegun: boolean;
};

export type HttpEnd =
  | { readonly kind: "response"; readonly response: IncomingMessage; readonly text: string }
  | HttpFailure;

/** A workload may need longer timers than Node's maximum of 24 days. An abort signal would make each request slower. */
const clock = createHostClock(0);

/**
 * Reads the response to a request that was just created, and calls `done` once, within `timeoutMs`. Verdicts rest on the
 * difference between `not-sent` and `lost`, so only this function decides it. Returns a function that fails the request.
 */
export function exchangeHttp(
  request: ClientRequest,
  { timeoutMs, bytesMax = Infinity }: { readonly timeoutMs: number; readonly bytesMax?: number },
  done: (end: HttpEnd) => void,
): (cause: Error) => void {
  let isConnected = false;
  let hasBegun = false;
  let isDone = false;
  const finish = (end: HttpEnd): void => {
    if (isDone) return;
    isDone = true;
    timer.cancel();
    done(end);
  };
  const fail = (cause: HttpFailure["cause"]): void => {
    finish({ kind: isConnected ? "lost" : "not-sent", cause, hasBegun });
    request.destroy();
  };
  const timer = clock.setTimer(timeoutMs, () => fail("timeout"));
  // No part of a request is sent before the TLS handshake completes.
  const connected = request.protocol === "https:" ? "secureConnect" : "connect";
  request.on("socket", (socket) => {
    // A reused socket is already connected, and one that the kernel refused immediately is destroyed.
    if (socket.connecting) socket.once(connected, () => (isConnected = true));
    else isConnected = !socket.destroyed;
  });
  request.on("error", fail);
  request.on("response", (response) => {
    hasBegun = true;
    const chunks: Buffer[] = [];
    let bytes = 0;
    response.on("data", (chunk: Buffer) => {
      bytes += chunk.length;
      chunks.push(chunk);
      if (bytes > bytesMax) fail("too-long");
    });
    response.on("error", fail);
    response.on("end", () => {
      finish({ kind: "response", response, text: Buffer.concat(chunks).toString("utf8") });
    });
  });
  return fail;
}
