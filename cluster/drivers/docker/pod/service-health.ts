import { scaled } from "../../../interfaces/utilities/timeout-scale.ts";
import { agentPort } from "../../agent/agent-protocol.ts";
import { describeFailure } from "../../command-end.ts";
import { runScript } from "../engine/run-script.ts";
import type { Pod } from "./pod.ts";
import type { Container } from "./pod-software.ts";

/** Docker's default for both `timeout` and `interval`. */
const defaultMs = scaled(30_000);

/**
 * Runs the health check of a service on demand, because the engine would notice a start only after a whole interval. A process
 * that has passed is not checked again. The function returns why the service is not ready, or null.
 */
export function createHealthCheck(
  pod: Pick<Pod, "container" | "service">,
): () => Promise<string | null> {
  let life = { startedAt: "", seenMs: 0, hasPassed: false, hadSocket: false };
  let pending: Promise<string | null> | null = null;

  async function check(): Promise<string | null> {
    const { State: state, Config: config } = await pod.container.inspect();
    if (!state.Running || state.Paused) return "it is not running";
    if (life.startedAt !== state.StartedAt)
      life = {
        startedAt: state.StartedAt,
        seenMs: performance.now(),
        hasPassed: false,
        hadSocket: false,
      };
    if (life.hasPassed) return null;
    // The images of PostgreSQL, MySQL and MongoDB first run a temporary local server, which passes the usual checks.
    if (pod.service?.isKnownStore) {
      const { mayHavePort, hasSocket } = await readListeners(pod.container);
      life.hadSocket ||= hasSocket && !pod.service.sharesVolume;
      // A store's image may also run a mere client, or serve only a socket in a shared volume.
      const needsPort = life.hadSocket || performance.now() < life.seenMs + defaultMs;
      if (needsPort && !mayHavePort) return "it listens on no port";
    }
    const { Test: [kind, ...words] = [], Timeout: timeoutNs = 0 } = config.Healthcheck ?? {};
    if (words.length > 0) {
      const withinMs = scaled(timeoutNs / 1e6) || defaultMs;
      const shell = kind === "CMD" ? [] : ((config as { Shell?: string[] }).Shell ?? ["sh", "-c"]);
      const end = await runScript(pod.container, [...shell, ...words], { withinMs });
      if (end.code !== 0) return `its health check ${describeFailure(end, "timed out")}`;
    }
    life.hasPassed = true;
    return null;
  }

  return () => {
    pending ??= check().finally(() => {
      pending = null;
    });
    return pending;
  };
}

/** Whether the kernel lists a TCP port that other services can reach, and a Unix socket. An image without `cat` cannot show the lists. */
async function readListeners(container: Container) {
  const lists = ["tcp", "tcp6", "unix"].map((name) => `/proc/net/${name}`);
  const { said } = await runScript(container, ["cat", ...lists]);
  const reachable = [...said.matchAll(/ (\w+):(\w+) 0+:0000 0A /g)].filter(
    ([, address = "", port]) =>
      !/(7F|01000000)$/.test(address) && Number(`0x${port}`) !== agentPort,
  );
  return {
    mayHavePort: reachable.length > 0 || !said.includes("local_address"),
    hasSocket: / 00010000 \w+ \w+ +\d+ \//.test(said),
  };
}
