import { randomBytes } from "node:crypto";
import { existsSync } from "node:fs";
import { mkdir, rm, writeFile } from "node:fs/promises";
import { homedir } from "node:os";
import { join } from "node:path";
import type { MachineCheck, MachineNeed } from "../../../interfaces/control.ts";
import { projectVersion } from "../../../interfaces/utilities/project.ts";
import { clockCapabilities } from "../../agent/agent-protocol.ts";
import { bundleModule } from "../../bundle-program.ts";
import { bootLabel, type Labels, ownerLabels, runLabel } from "../../run-labels.ts";
import { currentOwner } from "../../run-owner.ts";
import { fuseCapabilities, loopCapabilities } from "../disk/cluster-disks.ts";
import { tryDisk } from "../disk/try-disk.ts";
import { findResourceProblems } from "../pod/node-resources.ts";
import { type Engine, requireEngine } from "./engine.ts";
import { engineError } from "./engine-error.ts";
import { hashOf } from "./image-store.ts";
import { ensureNodeImage, type ImageChoice } from "./node-image.ts";
import { removeBoot } from "./remove-leftovers.ts";
import { runOnce } from "./run-once.ts";

type MachineTest = {
  /** The name of the cache file that records success. A stricter test needs a new name. */
  readonly name: string;
  readonly covers: readonly MachineNeed[];
  readonly question: string;
  readonly needs: string;
  /** Returns why the feature does not work, or null. Everything that it creates has the labels. */
  readonly run: (engine: Engine, place: TrialPlace) => Promise<string | null>;
};

type TrialPlace = { readonly name: string; readonly image: string; readonly labels: Labels };

const diskNeeds =
  "disk faults need an engine that runs as root on Linux 5.8 or later, with loop devices and ext4, and the node image needs perl and e2fsprogs";

/** Features that need more than an engine. */
const trials: readonly MachineTest[] = [
  {
    name: "slow-links",
    covers: ["shape-links", "reset-links", "calls", "named-calls", "dns"],
    question: "whether packet delay and loss work",
    needs:
      "the Docker host's kernel needs iptables with NFQUEUE (modules xt_NFQUEUE and nfnetlink_queue), and the node image needs perl",
    run: runModule("./agent/try-shaping", ["NET_ADMIN"]),
  },
  {
    name: "redirects",
    covers: ["named-calls", "new-address"],
    question: "whether calls can be redirected to a proxy",
    needs: "the Docker host's kernel needs iptables with NFQUEUE, DNAT and connection tracking",
    run: runModule("./agent/redirect/trial-main", ["NET_ADMIN"]),
  },
  {
    name: "clocks",
    covers: ["foreign-clock"],
    question: "whether clock faults work for third-party systems",
    needs:
      "clock faults for a system file need an x86-64 or arm64 Docker host that allows ptrace, and the node image needs perl. If the kernel denies the write, boot it with proc_mem.force_override=ptrace",
    run: runModule("./agent/try-clocks", clockCapabilities),
  },
  {
    name: "node-disks",
    covers: loopCapabilities,
    question: "whether power loss and disk faults work",
    needs: diskNeeds,
    run: (engine, place) => tryDisk(engine, { ...place, hasFuse: false }),
  },
  {
    name: "fuse-disks",
    covers: fuseCapabilities,
    question: "whether I/O errors, slow disks and torn writes work",
    needs: `${diskNeeds}. These faults also need /dev/fuse on the Docker host`,
    run: (engine, place) => tryDisk(engine, { ...place, hasFuse: true }),
  },
];

/**
 * For each need that does not work on the Docker host, the reason and a remedy. The tests run in temporary containers.
 * Success is recorded in the user's cache. A failure is tested again next time, because the kernel may have gained the missing
 * feature.
 */
export async function findMachineProblems(
  needs: ReadonlySet<MachineNeed>,
  choice: ImageChoice,
  progress: MachineCheck,
): Promise<Map<MachineNeed, string>> {
  const hasLimits = needs.has("throttle-cpu") || needs.has("limit-memory");
  const problems = new Map<MachineNeed, string>(
    hasLimits ? await findResourceProblems(await requireEngine()) : [],
  );
  for (const trial of trials) {
    if (!trial.covers.some((need) => needs.has(need))) continue;
    const problem = await findProblem(trial, choice, progress);
    if (problem !== null) for (const need of trial.covers) problems.set(need, problem);
  }
  return problems;
}

async function findProblem(
  { name, covers, question, needs, run }: MachineTest,
  choice: ImageChoice,
  progress: MachineCheck,
): Promise<string | null> {
  const engine = await requireEngine();
  const { ID: id, KernelVersion: kernel } = await engine.info();
  const machine = JSON.stringify([projectVersion, id, kernel, choice.image, choice.base]);
  const known = join(cacheFolder(), `${name}-${hashOf(machine)}`);
  // A boot option can change the result, and the engine does not report those.
  if (covers.some((need) => need === progress.retest)) await rm(known).catch(() => undefined);
  else if (existsSync(known)) return null;
  progress.onProgress(`checking ${question} on this machine`);
  const image = await ensureNodeImage(engine, choice, progress);
  const boot = randomBytes(4).toString("hex");
  const labels = { [runLabel]: "look", [bootLabel]: boot, ...ownerLabels(currentOwner()) };
  const reason = await run(engine, { name: `whitewater-${boot}-look`, image: image.id, labels })
    .catch((error: unknown) => {
      throw engineError(`cannot check ${question}`, error);
    })
    .finally(() => removeBoot(engine, boot));
  if (reason === null) await remember(known);
  return reason === null ? null : `${reason}; ${needs}`;
}

/** A trial that runs a module, which exits with 0 if the feature works. */
function runModule(module: string, capabilities: readonly string[]): MachineTest["run"] {
  return async (engine, { image, labels }) => {
    const { code } = await bundleModule(module);
    const command = ["node", "-e", Buffer.from(code).toString("utf8")];
    return runOnce(engine, { image, labels, command, host: { CapAdd: [...capabilities] } });
  };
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
