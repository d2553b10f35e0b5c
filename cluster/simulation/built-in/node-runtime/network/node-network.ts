import { createServer, type Socket } from "node:net";
import type { Json, Network, NodeName } from "../../../../interfaces/node-env.ts";
import type { NodeLaunch } from "../../../../interfaces/node-launch.ts";
import { createFrameReader, encodeFrame } from "../../../../interfaces/utilities/frame-stream.ts";
import type { NodeHooks } from "../node-hooks.ts";
import { createPeerLink, type PeerLink } from "./peer-link.ts";

/** How long the receiver delays an acknowledgement. This is far below the sender's timeout of 1 s. */
const acknowledgeAfterMs = 100;
const acknowledgement = Buffer.from(".");

/**
 * Sends frames between nodes over TCP. Each ordered pair of nodes has one connection, which carries frames one way.
 *
 * A connection opens with `{"hello": NODE}`, and frames from a non-member are ignored. A connection that opens with `{"probe":
 * ...}` gets that frame back, which lets drivers probe a link.
 */
export function createNodeNetwork(
  { node, peer: listen, peers }: Pick<NodeLaunch, "node" | "peer" | "peers">,
  hooks: NodeHooks,
): Network {
  const links = new Map<NodeName, PeerLink>();
  for (const [to, address] of Object.entries(peers)) {
    links.set(to, createPeerLink({ from: node, to }, address, hooks));
  }
  return {
    send(to, frame) {
      links.get(to)?.send(frame);
    },
    onFrame(handler) {
      const current = new Map<NodeName, Socket>();
      const server = createServer({ noDelay: true }, (socket) => {
        receive(socket, {
          onHello(from) {
            if (!links.has(from)) return false;
            // A peer has only one connection, so the previous connection is left over from a cut link.
            current.get(from)?.destroy();
            current.set(from, socket);
            return true;
          },
          onFrame: handler,
        });
      });
      server.on("error", hooks.onError);
      server.listen(listen.port, listen.host);
    },
  };
}

/** Reads one incoming connection. Any error closes only that connection. */
function receive(
  socket: Socket,
  on: {
    /** Returns whether to accept frames from this node. */
    readonly onHello: (from: NodeName) => boolean;
    readonly onFrame: (from: NodeName, frame: Json) => void;
  },
): void {
  const reader = createFrameReader();
  let from: NodeName | null = null;
  let isAcknowledging = false;

  function acknowledge(): void {
    if (isAcknowledging) return;
    isAcknowledging = true;
    setTimeout(() => {
      isAcknowledging = false;
      if (socket.writable) socket.write(acknowledgement);
    }, acknowledgeAfterMs);
  }

  socket.on("error", () => socket.destroy());
  socket.on("data", (chunk: Buffer) => {
    let frames: readonly Json[];
    try {
      frames = reader.push(chunk);
    } catch {
      socket.destroy();
      return;
    }
    for (const frame of frames) {
      if (socket.destroyed) return;
      if (from !== null) on.onFrame(from, frame);
      else {
        const { hello, probe } = Object(frame) as { readonly hello?: Json; readonly probe?: Json };
        if (typeof hello === "string" && on.onHello(hello)) from = hello;
        else if (probe !== undefined) socket.end(encodeFrame(frame));
        else socket.destroy();
      }
    }
    if (from !== null) acknowledge();
  });
}
