import { createHash } from "node:crypto";
import { scaled } from "../../../interfaces/utilities/timeout-scale.ts";
import { initialVersion, type VersionState } from "../../../interfaces/versions.ts";
import type { FileSource } from "../../save-files.ts";
import { accepting, engineError } from "../engine/engine-error.ts";
import { runScript } from "../engine/run-script.ts";
import type { NodeContainer } from "./node-container.ts";
import type { Pod } from "./pod.ts";
import type { Container } from "./pod-software.ts";
import { readPodLogs } from "./read-logs.ts";

export const versionLabel = "whitewater.version";
/** A hash of the files that were copied into the container, which the engine does not describe. */
export const filesLabel = "whitewater.files";

/** More than is saved, so that the saved log says that it was clipped. */
const logBytesMax = 9 * 2 ** 20;

type Means = {
  readonly node: Pick<NodeContainer, "read" | "hasCrashed">;
  /** Creates the node's next container. */
  readonly create: (version: string) => Promise<Container>;
  readonly onReplaced: () => Promise<void>;
  /** The system file's `version` command. */
  readonly script: string | null;
};

/** Moves one node between versions. Each move creates a new container, so only the volumes are kept, as in production. */
export class NodeVersions {
  readonly #pod: Pod;
  readonly #means: Means;
  #selected = initialVersion;
  #earlierLogs: Buffer = Buffer.alloc(0);
  #output: { readonly container: string; readonly line: string } | null = null;

  constructor(pod: Pod, means: Means) {
    this.#pod = pod;
    this.#means = means;
  }

  select(version: string): void {
    this.#selected = version;
  }

  /** Replaces a stopped container of another version, or of a node that joins. This waits for the start, because only then is the disk sure to be mounted. */
  async beforeStart(): Promise<void> {
    const [pod, version] = [this.#pod, this.#selected];
    const old = pod.container;
    const isUpgrade = version !== (pod.version ?? initialVersion);
    if (!(isUpgrade || pod.joinCommand) || (await old.inspect()).State.Running) return;
    try {
      const log = await readPodLogs(pod);
      pod.container = await this.#means.create(version);
      pod.joinCommand = undefined;
      if (isUpgrade) pod.version = version;
      const what = isUpgrade ? `now runs the version ${version}` : "joins without data";
      const notice = Buffer.from(`[whitewater] ${pod.node} ${what}.\n`);
      this.#earlierLogs = Buffer.concat([this.#earlierLogs, log, notice]).subarray(-logBytesMax);
      await this.#means.onReplaced();
      await accepting([404], old.remove({ v: true }));
    } catch (error) {
      const what = isUpgrade ? `moved to the version ${version}` : "given a new container";
      throw engineError(`${pod.node} could not be ${what}`, error);
    }
  }

  /** The log includes the output of the node's earlier containers. */
  readonly read: FileSource["read"] = async (file, bytesMax) => {
    const current = await this.#means.node.read(file, bytesMax);
    return file === "log" ? Buffer.concat([this.#earlierLogs, current]) : current;
  };

  async probe(): Promise<VersionState> {
    const { container } = this.#pod;
    const { Image: image, Config: config, State: state } = await container.inspect();
    const { Entrypoint, Cmd, Env, User, Labels: labels } = config;
    const settings = JSON.stringify([Entrypoint, Cmd, Env, User, labels[filesLabel]]);
    const output = state.Running ? await this.#readOutput(container) : null;
    return {
      version: labels[versionLabel] ?? initialVersion,
      isRunning: state.Running,
      hasCrashed: this.#means.node.hasCrashed(),
      image: image.replace(/^sha256:/, "").slice(0, 12),
      configuration: createHash("sha256").update(settings).digest("hex").slice(0, 8),
      ...(output !== null && { output }),
    };
  }

  async #readOutput(container: Container): Promise<string | null> {
    const { script } = this.#means;
    if (script === null) return null;
    if (this.#output?.container === container.id) return this.#output.line;
    // The node may exit meanwhile, and the output only adds to the proof.
    const end = await runScript(container, script, { withinMs: scaled(10_000) }).catch(() => null);
    if (end?.code !== 0) return null;
    this.#output = { container: container.id, line: end.said.split("\n", 1)[0] ?? "" };
    return this.#output.line;
  }
}
