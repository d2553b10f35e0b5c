import { constants, type Http2Stream } from "node:http2";
import type { Socket } from "node:net";

/** Node ends a session that buffers 10 MB, or that has rejected or reset many streams. Faults cause all of that. */
export const sessionLimits = {
  maxSessionMemory: 1000,
  maxSessionInvalidFrames: 2 ** 30,
  maxSessionRejectedStreams: 2 ** 30,
  streamResetBurst: 2 ** 30,
  streamResetRate: 2 ** 30,
} as const;

/** Copies both directions. An orderly close stays one, and so does a reset, so a truncated response never looks complete. */
export function joinTunnel(socket: Socket, stream: Http2Stream): void {
  const isBroken = (): boolean =>
    (stream.rstCode ?? constants.NGHTTP2_NO_ERROR) !== constants.NGHTTP2_NO_ERROR;
  socket.pipe(stream).pipe(socket, { end: false });
  // `close` would first end the stream in an orderly way.
  socket.on("error", (error) => stream.destroy(error));
  stream.on("end", () => isBroken() || socket.end());
  stream.on("error", () => {}); // `close` follows
  stream.on("close", () => {
    if (isBroken()) reset(socket);
  });
}

/** The kernel cannot reset a socket that is still connecting or already shutting down. */
export function reset(socket: Socket): void {
  if (socket.destroyed || socket.connecting || socket.writableEnded) socket.destroy();
  else socket.resetAndDestroy();
}
