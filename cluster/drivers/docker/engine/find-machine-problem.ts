import { randomBytes } from "node:crypto";
import { existsSync } from "node:fs";
import { mkdir, writeFile } from "node:fs/promises";
import { homedir } from "node:os";
import { join } from "node:path";
import { projectVersion } from "../../../interfaces/project.ts";
import { bundleModule } from "../../bundle-program.ts";
import { currentOwner } from "../../run-owner.ts";
import { clockCapabilities } from "../agent/agent-protocol.ts";
import { bootLabel, ownerLabels, runLabel } from "../run-labels.ts";
import { readContainerLog } from "./container-log.ts";
import { type Engine, requireEngine } from "./engine.ts";
import { engineError } from "./engine-error.ts";
import { hashOf } from "./image-store.ts";
import { ensureNodeImage, type ImageChoice, type Progress } from "./node-image.ts";

type Trial = {
  /** The name of the cache file that records success. */
  readonly name: string;
  readonly module: string;
  readonly capabilities: readonly string[];
  readonly question: string;
  readonly needs: string;
};

/** Features that need more than an engine. Each has a test module that exits with 0 if it works, and its requirements. */
const trials: Readonly<Record<"shape-links" | "foreign-clock", Trial>> = {
  "shape-links": {
    name: "slow-links",
    module: "./docker/agent/try-shaping",
    capabilities: ["NET_ADMIN"],
    question: "whether packet delay and loss work",
    needs:
      "the Docker host's kernel needs iptables with NFQUEUE (modules xt_NFQUEUE and nfnetlink_queue), and the node image needs perl",
  },
  "foreign-clock": {
    name: "clocks",
    module: "./docker/agent/try-clocks",
    capabilities: clockCapabilities,
    question: "whether clock faults work for third-party systems",
    needs: "clock faults on this system need a Docker host with another kernel or processor",
  },
};

/**
 * Why a feature does not work on the Docker host, with a remedy; null if it works. The test runs in a temporary container.
 * Success is recorded in the user's cache. A failure is tested again next time, because the kernel may have gained the missing
 * feature.
 */
export async function findMachineProblem(
  trial: keyof typeof trials,
  choice: ImageChoice,
  progress: Progress,
): Promise<string | null> {
  const { name, question, needs } = trials[trial];
  const engine = await requireEngine();
  const { ID: id, KernelVersion: kernel } = await engine.info();
  const machine = JSON.stringify([projectVersion, id, kernel, choice.image, choice.base]);
  const known = join(cacheFolder(), `${name}-${hashOf(machine)}`);
  if (existsSync(known)) return null;
  progress.onProgress(`checking ${question} on this machine (first run only)`);
  const image = await ensureNodeImage(engine, choice, progress);
  const reason = await tryOut(engine, image.id, trials[trial]).catch((error: unknown) => {
    throw engineError(`cannot check ${question}`, error);
  });
  if (reason === null) await remember(known);
  return reason === null ? null : `${reason}; ${needs}`;
}

async function tryOut(
  engine: Engine,
  image: string,
  { module, capabilities }: Trial,
): Promise<string | null> {
  const { code } = await bundleModule(module);
  const boot = randomBytes(4).toString("hex");
  const container = await engine.createContainer({
    name: `whitewater-${boot}-look`,
    Image: image,
    Labels: { [runLabel]: "look", [bootLabel]: boot, ...ownerLabels(currentOwner()) },
    User: "0:0",
    Entrypoint: ["node"],
    Cmd: ["-e", Buffer.from(code).toString("utf8")],
    HostConfig: { NetworkMode: "none", CapDrop: ["ALL"], CapAdd: [...capabilities] },
  });
  try {
    await container.start();
    const { StatusCode: status } = (await container.wait()) as { readonly StatusCode: number };
    if (status === 0) return null;
    const output = (await readContainerLog(container)).toString("utf8").trim();
    return output.split(/\s*\n\s*/).join(": ") || `the test program exited with code ${status}`;
  } finally {
    await container.remove({ force: true });
  }
}

function cacheFolder(): string {
  return join(process.env["XDG_CACHE_HOME"] || join(homedir(), ".cache"), "whitewater");
}

/** If the cache is not writable, the test runs again next time. */
async function remember(file: string): Promise<void> {
  await mkdir(cacheFolder(), { recursive: true })
    .then(() => writeFile(file, ""))
    .catch(() => undefined);
}
