import { createServer } from "node:http2";
import { connect } from "node:net";
import type { Duplex } from "node:stream";
import { joinTunnel, sessionLimits } from "./tunnel.ts";

/** Serves HTTP/2 CONNECT on one channel. Status 502 means that the connection was never opened, so nothing was sent. */
export function serveRelay(channel: Duplex): void {
  const server = createServer(sessionLimits).on("stream", (stream, headers) => {
    const { hostname, port } = new URL(`tcp://${headers[":authority"]}`);
    const host = hostname.replace(/^\[(.*)\]$/, "$1");
    const socket = connect({ host, port: Number(port), noDelay: true, allowHalfOpen: true });
    const refuse = (): void => {
      if (!stream.destroyed && !stream.closed)
        stream.resume().respond({ ":status": 502 }, { endStream: true });
    };
    const abandon = (): void => void socket.destroy();
    stream.on("error", () => {}).once("close", abandon);
    socket.once("error", refuse).once("connect", () => {
      if (stream.destroyed || stream.closed) return abandon();
      stream.off("close", abandon).respond();
      joinTunnel(socket.off("error", refuse), stream);
    });
  });
  server.emit("connection", channel);
}
