import { connect } from "node:net";
import type { Address } from "../../interfaces/node-env.ts";
import type { StatusProbe } from "../../interfaces/subject.ts";

/** A forwarder takes connections for a node that is gone, and ends them by itself, before this. */
const forwarderEndsWithinMs = 20;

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
  { host, port }: Address,
  timeoutMs: number,
): Promise<StatusProbe["kind"] | "reset"> {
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
      ending = setTimeout(() => socket.end(), forwarderEndsWithinMs);
    });
    // Some speak first.
    socket.on("data", () => settle("answers"));
    socket.on("end", () => settle(socket.writableEnded ? "answers" : "refused"));
    socket.on("error", ({ code }: NodeJS.ErrnoException) => {
      if (code === "ECONNREFUSED") settle("refused");
      else settle(code === "ECONNRESET" && socket.writableEnded ? "reset" : "silent");
    });
  });
}
