import { fileURLToPath } from "node:url";
import type { BootOptions, Cluster, Done } from "../../../interfaces/control.ts";
import type { NodeName, Outcome } from "../../../interfaces/node-env.ts";
import { dockerDriver } from "../docker-driver.ts";

/** Boots nodes that respond to every request with their wall clock. */
export function bootEcho(
  options: Partial<BootOptions> & { readonly run: string },
): Promise<Cluster> {
  return dockerDriver().boot({
    systemName: "echo",
    deployment: {
      kind: "program",
      programFile: fileURLToPath(new URL("./echo-program.ts", import.meta.url)),
    },
    options: {},
    nodes: ["n1"],
    needs: new Set(["kill"]),
    originNs: Number(process.hrtime.bigint()),
    seed: 1,
    onProgress: () => {},
    signal: new AbortController().signal,
    ...options,
  });
}

/** Wraps a driver call in a promise. */
export function settled(call: (done: Done) => void): Promise<void> {
  return new Promise((resolve, reject) => {
    call((error) => (error === null ? resolve() : reject(error)));
  });
}

/** Sends one request to one node, once. */
export function requestOnce(
  cluster: Cluster,
  node: NodeName,
  path: `/${string}` = "/clock",
): Promise<Outcome> {
  return new Promise((resolve) => {
    cluster.requester.request(node, { method: "GET", path }, 1_000, resolve);
  });
}

/** Retries until the node responds, because a node that is starting may miss a request. */
export async function requestUntilResponse(
  cluster: Cluster,
  node: NodeName,
): Promise<{ readonly wallMs: number }> {
  for (let attempts = 0; attempts < 200; attempts++) {
    const outcome = await requestOnce(cluster, node);
    if (outcome.kind === "response") return outcome.body as { readonly wallMs: number };
    await new Promise((resolve) => setTimeout(resolve, 50));
  }
  throw new Error(`${node} never answered`);
}
