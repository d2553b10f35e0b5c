import type { Socket } from "node:net";
import { type Context, Conversation } from "./conversation.ts";

/** Joins two connected sockets through a conversation. Back-pressure, half-closes and resets reach the other side. */
export function relay(caller: Socket, callee: Socket, context: Context): void {
  const ways = [
    { side: "requests", from: caller, to: callee },
    { side: "responses", from: callee, to: caller },
  ] as const;
  const conversation = new Conversation(context, {
    requests: callee,
    responses: caller,
    cut,
    resume: regulate,
  });
  let runningMs: number | undefined;
  let patience: NodeJS.Timeout | undefined;

  function cut(how: "reset" | "close"): void {
    for (const socket of [caller, callee]) {
      if (how === "reset") reset(socket);
      // The socket goes on reading, because the kernel answers unread bytes with a reset.
      else socket.end();
    }
  }

  function regulate(): void {
    for (const { side, from, to } of ways) {
      if (to.writableNeedDrain || conversation[side].isHeld) from.pause();
      else from.resume();
    }
    const { patienceMs } = conversation;
    if (patienceMs === runningMs) return;
    runningMs = patienceMs;
    clearTimeout(patience);
    if (patienceMs !== undefined) patience = setTimeout(losePatience, patienceMs).unref();
  }

  function losePatience(): void {
    runningMs = undefined;
    conversation.losePatience();
    regulate();
  }

  for (const { side, from, to } of ways) {
    from.allowHalfOpen = true;
    from.setNoDelay(true);
    from.on("data", (bytes: Buffer) => {
      conversation.receive(side, bytes);
      regulate();
    });
    from.on("drain", regulate);
    from.on("end", () => conversation.end(side));
    from.on("error", () => {
      conversation.tls.settle(from === caller ? "refused" : "unknown");
      conversation.close();
      reset(to);
    });
    from.on("close", () => {
      if (to.destroyed) conversation.close();
    });
  }
  regulate();
}

export function reset(socket: Socket): void {
  // libuv refuses to reset a socket during its shutdown.
  if (socket.destroyed || socket.connecting || socket.writableEnded) socket.destroy();
  else socket.resetAndDestroy();
}
