import { readFile } from "node:fs/promises";
import type { Engine } from "./engine.ts";
import { accepting, statusOf } from "./engine-error.ts";

/** Engines mount these files into a container from a folder that is named after the container's id. */
const mountOfOwn = /\/(?<id>[0-9a-f]{64})\/\S*(?:hostname|hosts|resolv\.conf) \/etc\//;

/**
 * The container on this engine whose network this process uses, such as a development or CI container with the engine's
 * socket. Null outside a container, or on the Docker host's network.
 */
export async function findOwnContainer(engine: Engine): Promise<string | null> {
  const mounts = await readFile("/proc/self/mountinfo", "utf8").catch(() => ""); // not Linux
  let id = mountOfOwn.exec(mounts)?.groups?.["id"];
  try {
    while (id !== undefined) {
      const { NetworkMode: mode = "" } = (await engine.getContainer(id).inspect()).HostConfig;
      if (mode === "host") return null;
      if (!mode.startsWith("container:")) return id;
      id = mode.slice("container:".length);
    }
  } catch (error) {
    // A container of another engine.
    if (statusOf(error) !== 404) throw error;
  }
  return null;
}

/** Disconnects this process's container from a network, which could not be removed otherwise. */
export async function leaveNetwork(engine: Engine, network: string): Promise<void> {
  const own = await findOwnContainer(engine);
  if (own === null) return;
  // Engines differ in how they report that the container was not connected.
  const left = engine.getNetwork(network).disconnect({ Container: own, Force: true });
  await accepting([403, 404, 409, 500], left);
}
