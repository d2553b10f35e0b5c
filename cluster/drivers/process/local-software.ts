import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { LocalProgram } from "../../interfaces/container.ts";
import type { BootOptions } from "../../interfaces/control.ts";
import { containersOf } from "../../interfaces/deployment.ts";
import { ClusterError } from "../../interfaces/errors.ts";
import { type NodeLaunch, nodeFiles } from "../../interfaces/node-launch.ts";
import { bundleProgram } from "../bundle-program.ts";

/** What the processes of a cluster run. */
export type LocalSoftware = {
  /**
   * Built-in nodes have a peer port on which frames go one way. Third-party nodes have one port, and respond on the connection
   * that carried the request.
   */
  readonly isOurs: boolean;
  readonly provenance: Readonly<Record<string, string>>;
  programOf(launch: Omit<NodeLaunch, "options">): LocalProgram;
};

/** Bundles a built-in program into the workspace. Throws a `ClusterError` for a system that runs only in containers. */
export async function prepareSoftware(
  boot: BootOptions,
  workspace: string,
): Promise<LocalSoftware> {
  if (boot.deployment.kind === "program") {
    const { code, hash } = await bundleProgram({ ...boot, ...boot.deployment });
    const bundleFile = join(workspace, "node.cjs");
    await writeFile(bundleFile, code);
    return {
      isOurs: true,
      provenance: { bundle: hash, node: process.version },
      programOf: (launch) => ({
        words: [process.execPath, bundleFile],
        env: { WHITEWATER_NODE: JSON.stringify({ ...launch, options: boot.options }) },
        workingFolder: workspace,
      }),
    };
  }
  const localOf = containersOf(boot)?.localOf;
  if (localOf === undefined) {
    throw new ClusterError(
      "E_DOCKER_UNAVAILABLE",
      `${boot.systemName} runs only in containers. Use --driver docker`,
    );
  }
  return {
    isOurs: false,
    provenance: {},
    programOf({ node, nodes, client, peers, folder }) {
      const addresses = nodes
        .map((to) => peers[to] ?? client)
        .map(({ host, port }) => `${host}:${port}`);
      return localOf({ node, nodes, port: client.port, addresses, folder: nodeFiles(folder).data });
    },
  };
}
