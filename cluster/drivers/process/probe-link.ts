import { connect } from "node:net";
import { encodeFrame } from "../../interfaces/frame-stream.ts";
import type { Address } from "../../interfaces/node-env.ts";

/** The outcome of a probe: an echo, silence, or a refused or closed connection. */
export type ProbeAnswer = "echo" | "silence" | "closed";

const silenceMs = 1000;

/**
 * Sends a probe frame to a node's peer port and waits up to 1 s for its echo. A third-party program would not understand the
 * frame, so the probe closes its side instead, and the link closing in return counts as the echo.
 */
export function probeLink({ host, port }: Address, isOurs: boolean): Promise<ProbeAnswer> {
  return new Promise((resolve) => {
    const socket = connect({ host, port, noDelay: true });
    const finish = (answer: ProbeAnswer): void => {
      clearTimeout(timer);
      socket.destroy();
      resolve(answer);
    };
    const timer = setTimeout(() => finish("silence"), silenceMs);
    if (isOurs) socket.write(encodeFrame({ probe: "link" }));
    else socket.end().on("end", () => finish("echo"));
    // Any data is the echo, because nothing else is ever sent to a probe.
    socket.on("data", () => finish("echo"));
    socket.on("error", () => finish("closed"));
    socket.on("close", () => finish("closed"));
  });
}
