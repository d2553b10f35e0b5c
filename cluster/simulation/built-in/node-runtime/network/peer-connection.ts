import { connect } from "node:net";
import type { Address } from "../../../../interfaces/node-env.ts";

const dialTimeoutMs = 300;
/** The connection counts as lost if frames stay unacknowledged for longer than this. */
const progressMs = 1000;
/** The limit on bytes handed to the socket at once. The rest stays with the caller. */
const writtenBytesMax = 1_000_000;

export type PeerConnection = {
  isConnected(): boolean;
  /** Writes the buffers that `next` returns, until there are no more or enough bytes are in flight. */
  write(next: () => Buffer | undefined): void;
};

/**
 * Connects to a peer. The receiver acknowledges arriving frames with single bytes. If frames stay unacknowledged for a second,
 * the connection counts as lost, because TCP's backoff would keep it dead for seconds after the network healed.
 */
export function dialPeer(
  { host, port }: Address,
  on: {
    readonly connect: () => void;
    /** Called when the connection can accept more bytes. */
    readonly drain: () => void;
    /** Called once, whatever the reason. */
    readonly lost: (reason: string, wasConnected: boolean) => void;
  },
): PeerConnection {
  const socket = connect({ host, port, noDelay: true });
  let isConnected = false;
  let isLost = false;
  /** Runs while written frames have had no acknowledgement. */
  let progressTimer: NodeJS.Timeout | undefined;

  function onProgress(): void {
    clearTimeout(progressTimer);
    progressTimer = undefined;
  }

  function lose(reason: string): void {
    if (isLost) return;
    isLost = true;
    clearTimeout(dialTimer);
    onProgress();
    socket.destroy();
    on.lost(reason, isConnected);
  }

  const dialTimer = setTimeout(() => lose("dial timeout"), dialTimeoutMs);
  socket.on("connect", () => {
    clearTimeout(dialTimer);
    isConnected = true;
    on.connect();
  });
  socket.on("data", onProgress);
  socket.on("drain", on.drain);
  socket.on("error", (error: NodeJS.ErrnoException) => lose(error.code ?? error.message));
  socket.on("close", () => lose("closed"));

  return {
    isConnected: () => isConnected,
    write(next) {
      socket.cork();
      while (socket.writableLength < writtenBytesMax) {
        const bytes = next();
        if (bytes === undefined) break;
        socket.write(bytes);
      }
      socket.uncork();
      progressTimer ??= setTimeout(() => lose("no progress"), progressMs);
    },
  };
}
