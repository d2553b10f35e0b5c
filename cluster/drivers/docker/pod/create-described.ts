import { createHash } from "node:crypto";
import { statSync } from "node:fs";
import { basename, dirname } from "node:path";
import { Readable } from "node:stream";
import type Docker from "dockerode";
import { type Headers, pack as packFiles } from "tar-fs";
import { type Pack, pack } from "tar-stream";
import type { FileCopy, HealthCheck, NodeContainer } from "../../../interfaces/container.ts";
import { createTurns } from "../../in-turn.ts";
import type { Labels } from "../../run-labels.ts";
import type { Engine } from "../engine/engine.ts";
import { engineError } from "../engine/engine-error.ts";
import { type Owner, userOf } from "./container-user.ts";
import { findDataPath } from "./data-path.ts";
import { grantUlimits } from "./grant-ulimits.ts";
import { type PodPlan, volumeOf } from "./pod.ts";
import type { Container } from "./pod-software.ts";

/** Docker's default for `start_interval`. */
const defaultStartEveryMs = 5_000;
/** The engine still merges such a check with that of the image, but only `createHealthCheck` runs it. */
const onDemand: HealthCheck = { everyMs: 86_400_000, startPeriodMs: 0, startEveryMs: 0 };
/** The services of an application often mount one source folder, and parallel copies into its volume would collide. */
const inTurn = createTurns();

/** Creates a third-party container from its description, with the files that it needs, and does not start it. */
export async function createDescribed(
  engine: Engine,
  plan: PodPlan,
  {
    name,
    labels = {},
    image,
    platform,
    described,
    dataVolume = null,
    network: { HostConfig: { Mounts: ownMounts = [], ...host } = {}, ...network },
  }: {
    readonly name: string;
    readonly labels?: Labels;
    readonly image: string;
    readonly platform?: string | undefined;
    readonly described: NodeContainer;
    /** An existing volume that replaces the data directory. */
    readonly dataVolume?: string | null;
    readonly network: Docker.ContainerCreateOptions;
  },
): Promise<Container> {
  const { HostConfig: settings, ...what } = optionsOf(described);
  const mounts = mountsOf(described, plan);
  const path = dataVolume === null ? null : await findDataPath(engine, image, described);
  const { ulimits = [] } = described;
  const service = plan.topology.services?.[name];
  const health = service ? { ...described.health, ...onDemand } : described.health;
  const granted = await grantUlimits(engine, plan, ulimits);
  const container = await engine.createContainer({
    name: volumeOf(plan, name),
    Image: image,
    ...(platform !== undefined && { platform }),
    Labels: { ...plan.labels, ...labels },
    ...what,
    ...(health !== undefined && { Healthcheck: await healthOptions(engine, health) }),
    ...(service?.stopSignal && { StopSignal: service.stopSignal }),
    ...network,
    HostConfig: {
      LogConfig: { Type: "json-file", Config: { "max-size": "8m", "max-file": "2" } },
      RestartPolicy: { Name: "no" },
      ...(granted.length > 0 && { Ulimits: granted }),
      Mounts: [
        ...ownMounts,
        ...mounts.filter(({ Target }) => Target !== path),
        ...(path === null
          ? []
          : [{ Type: "volume" as const, Source: dataVolume ?? "", Target: path }]),
      ],
      ...settings,
      ...host,
    },
  });
  try {
    const { copies = [] } = described;
    // Docker Desktop shows a Mac's files as belonging to whichever user the container has.
    const owner = process.platform === "darwin" && copies[0] ? await userOf(container) : {};
    for (const copy of copies) {
      const write = (): Promise<void> => send(container, packCopy(copy, owner));
      await (plan.topology.services ? inTurn(write) : write());
    }
    if (Object.keys(described.files).length > 0) await send(container, packContents(described));
  } catch (error) {
    throw engineError(`cannot copy files into ${name}`, error);
  }
  return container;
}

/** The engine would wait for ever for the rest of an archive that cannot be read. */
async function send(container: Container, archive: Pack): Promise<void> {
  const failed = new Promise<never>((_, reject) => archive.once("error", reject));
  await Promise.race([container.putArchive(Readable.from(archive), { path: "/" }), failed]);
}

function optionsOf({
  command,
  user,
  env,
  ...settings
}: NodeContainer): Docker.ContainerCreateOptions {
  const { entrypoint, workingFolder, capabilities = [], inMemory = [] } = settings;
  const { memoryBytes, sharedMemoryBytes, cpus, hasInit } = settings;
  const isScript = command !== null && "script" in command;
  return {
    ...(user === null ? {} : { User: user }),
    ...(entrypoint === undefined ? {} : { Entrypoint: [...entrypoint] }),
    ...(isScript ? { Entrypoint: ["sh", "-c", command.script], Cmd: [] } : {}),
    ...(command === null || isScript ? {} : { Cmd: [...command] }),
    ...(workingFolder === undefined ? {} : { WorkingDir: workingFolder }),
    Env: Object.entries(env).map(([name, value]) => `${name}=${value}`),
    HostConfig: {
      Tmpfs: Object.fromEntries(inMemory.map(splitTmpfs)),
      CapAdd: [...capabilities],
      ...(hasInit === undefined ? {} : { Init: hasInit }),
      ...(memoryBytes === undefined ? {} : { Memory: memoryBytes }),
      ...(sharedMemoryBytes === undefined ? {} : { ShmSize: sharedMemoryBytes }),
      ...(cpus === undefined ? {} : { NanoCpus: Math.round(cpus * 1e9) }),
    },
  };
}

/** The engine creates each volume with the first container that mounts it. */
export function mountsOf(
  { disks = {} }: Pick<NodeContainer, "disks">,
  plan: PodPlan,
): Docker.MountSettings[] {
  return Object.entries(disks).map(([path, { name, isEmpty, isReadOnly = false }]) => {
    const id = createHash("sha256").update(name).digest("hex").slice(0, 12);
    return {
      Type: "volume",
      Source: volumeOf(plan, `disk-${id}`),
      Target: path,
      ReadOnly: isReadOnly,
      VolumeOptions: {
        NoCopy: isEmpty,
        Labels: { ...plan.labels },
        DriverConfig: { Name: "local", Options: {} },
      },
    };
  });
}

function splitTmpfs(entry: string): [path: string, options: string] {
  const [path = "", ...options] = entry.split(":");
  return [path, options.join(":")];
}

/** The engine reads 0 and an empty test as "keep the image's value". */
async function healthOptions(engine: Engine, health: HealthCheck): Promise<Docker.HealthConfig> {
  const { command, everyMs = 0, withinMs = 0, retries = 0, startPeriodMs = 0 } = health;
  if (command === null) return { Test: ["NONE"] };
  const nanoseconds = (ms: number): number => Math.round(ms * 1e6);
  const options = {
    Test: testOf(command),
    Interval: nanoseconds(everyMs),
    Timeout: nanoseconds(withinMs),
    Retries: retries,
    StartPeriod: nanoseconds(startPeriodMs),
  };
  const startEveryMs = health.startEveryMs || (startPeriodMs > 0 ? defaultStartEveryMs : 0);
  if (startEveryMs === 0) return options;
  if (startPeriodMs > 0 && (await hasStartInterval(engine))) {
    return { ...options, StartInterval: nanoseconds(startEveryMs) };
  }
  // The engine would ignore the start interval, and run the preflight check only after a whole interval.
  return { ...options, Interval: nanoseconds(Math.min(startEveryMs, everyMs || startEveryMs)) };
}

function testOf(command: NonNullable<HealthCheck["command"]> | undefined): string[] {
  if (command === undefined) return [];
  return "script" in command ? ["CMD-SHELL", command.script] : ["CMD", ...command];
}

/** API 1.44 (Docker 25) added it. */
async function hasStartInterval(engine: Engine): Promise<boolean> {
  const [major = 0, minor = 0] = (await engine.version()).ApiVersion.split(".").map(Number);
  return major > 1 || minor >= 44;
}

function packContents({ files, fileAccess = {} }: NodeContainer): Pack {
  const archive = pack();
  for (const [path, bytes] of Object.entries(files)) {
    const header = { name: path.replace(/^\/+/, ""), mode: 0o644, ...fileAccess[path] };
    archive.entry(header, Buffer.from(bytes));
  }
  archive.finalize();
  return archive;
}

/** Packs the files with the modes and links that they have on this machine, and by default with their owners. */
function packCopy({ from, to, files }: FileCopy, owner: Partial<Owner>): Pack {
  const stats = statSync(from);
  const target = to.replace(/^\/+|\/+$/g, "");
  const archive = pack();
  const options = { pack: archive, umask: 0 };
  if (!stats.isDirectory()) {
    const map = (header: Headers): Headers => ({ ...header, ...owner, name: target });
    return packFiles(dirname(from), { ...options, entries: [basename(from)], map });
  }
  archive.entry({
    name: target,
    type: "directory",
    mode: stats.mode & 0o7777,
    uid: stats.uid,
    gid: stats.gid,
    ...owner,
  });
  const map = (header: Headers): Headers => ({
    ...header,
    ...owner,
    name: `${target}/${header.name}`,
  });
  return packFiles(from, { ...options, map, ...(files === null ? {} : { entries: [...files] }) });
}
