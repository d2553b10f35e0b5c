import type Docker from "dockerode";
import type { Labels } from "../../run-labels.ts";
import { readContainerLog } from "./container-log.ts";
import type { Engine } from "./engine.ts";
import { accepting } from "./engine-error.ts";

/** Runs a command as root in a temporary container without a network. Returns its output if it fails, and otherwise null. */
export async function runOnce(
  engine: Engine,
  options: {
    readonly image: string;
    readonly labels: Labels;
    readonly command: readonly string[];
    /** The container has no capabilities other than those added here. */
    readonly host: Docker.HostConfig;
  },
): Promise<string | null> {
  const container = await engine.createContainer({
    Image: options.image,
    Labels: options.labels,
    User: "0:0",
    Entrypoint: [...options.command],
    Cmd: [],
    HostConfig: { NetworkMode: "none", CapDrop: ["ALL"], ...options.host },
  });
  try {
    await container.start();
    const { StatusCode: status } = (await container.wait()) as { readonly StatusCode: number };
    if (status === 0) return null;
    const output = (await readContainerLog(container)).toString("utf8").trim();
    return output.split(/\s*\n\s*/).join(": ") || `the program exited with code ${status}`;
  } finally {
    // Another process may be cleaning up the same run.
    await accepting([404, 409], container.remove({ force: true }));
  }
}
