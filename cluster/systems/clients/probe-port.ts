import { connect } from "node:net";
import type { Address } from "../../interfaces/node-env.ts";
import type { StatusProbe } from "../../interfaces/system.ts";

/** A forwarder accepts connections for a dead node and then closes them. One on this machine takes less than this. */
const forwarderEndsWithinMs = 20;
/** A slower forwarder gets this multiple of the time that was measured for it. */
const forwarderMargin = 3;

/**
 * Whether a server is up, whatever its protocol. A running server closes or resets a connection that the client has
 * closed, and a frozen one does neither. Resolves within `timeoutMs`.
 */
export async function probePort(address: Address, timeoutMs: number): Promise<StatusProbe["kind"]> {
  const untilMs = performance.now() + timeoutMs;
  const first = await connectAndClose(address, timeoutMs);
  if (first !== "reset") return first;
  // A node that was just killed also causes a reset, and so does a slow proxy in front of a dead node. Both refuse the
  // next connection.
  const second = await connectAndClose(address, Math.max(untilMs - performance.now(), 1));
  return second === "reset" ? "answers" : second;
}

/** `reset`: the server reset the connection after the client had closed it. */
function connectAndClose(
  { host, port, forwarderMs = 0 }: Address,
  timeoutMs: number,
): Promise<StatusProbe["kind"] | "reset"> {
  // Half of the time is left for a running server to respond.
  const slowMs = Math.min(forwarderMargin * forwarderMs, timeoutMs / 2);
  const closeAfterMs = Math.max(forwarderEndsWithinMs, slowMs);
  return new Promise((resolve) => {
    const socket = connect({ host, port, allowHalfOpen: true });
    let ending: NodeJS.Timeout | null = null;
    const settle = (kind: StatusProbe["kind"] | "reset"): void => {
      clearTimeout(overdue);
      if (ending !== null) clearTimeout(ending);
      socket.destroy();
      resolve(kind);
    };
    const overdue = setTimeout(() => settle("silent"), timeoutMs);
    socket.on("connect", () => {
      ending = setTimeout(() => socket.end(), closeAfterMs);
    });
    // Some servers send data first.
    socket.on("data", () => settle("answers"));
    socket.on("end", () => settle(socket.writableEnded ? "answers" : "refused"));
    socket.on("error", ({ code }: NodeJS.ErrnoException) => {
      if (code === "ECONNREFUSED") settle("refused");
      else settle(code === "ECONNRESET" && socket.writableEnded ? "reset" : "silent");
    });
  });
}
