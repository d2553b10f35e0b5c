import {
  appendFile,
  chmod,
  chown,
  mkdir,
  readdir,
  readFile,
  rm,
  stat,
  writeFile,
} from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { DiskState } from "../../../interfaces/disks.ts";
import { createTurns } from "../../in-turn.ts";
import { serveLines } from "../../rpc.ts";
import { type Canary, openCanary } from "./canary.ts";
import { damageFiles, emptyFolder, listFiles } from "./damage-files.ts";
import { type DiskCommand, type DiskId, diskFolder, type MountCalls } from "./disk-protocol.ts";
import { type FileSystemAction, fileSystemScript } from "./kernel-scripts.ts";
import { runTool } from "./run-tool.ts";

// Injects the faults on one node's file system: a full or frozen disk, damaged files and power loss. It runs in a container
// that keeps the disk mounted even if the node is down, because an unmount would write back all unsynced data. The canary is a
// file that is updated without fsync, so it shows how much a power loss discarded.

const [data, copy, filler, probeFile, canaryFile] = [
  "data",
  "copy",
  "filler",
  "probe",
  "canary",
].map((name) => join(diskFolder, name)) as [string, string, string, string, string];
const block = Buffer.alloc(4096, 1);

const inTurn = createTurns();
/** Null until `open` has verified that the mount is this run's disk. */
let opened: { readonly id: DiskId; readonly canary: Canary } | null = null;
let probing: Promise<DiskState["write"]> | null = null;
let staysFull = false;

function disk(): NonNullable<typeof opened> {
  if (opened === null) throw new Error("the disk is not open");
  return opened;
}

async function act(action: FileSystemAction, id = disk().id): Promise<void> {
  await runTool("perl", fileSystemScript(action, id));
}

async function syncDisk(): Promise<void> {
  await runTool("sync", ["--file-system", diskFolder]);
}

const calls: MountCalls = {
  async open({ owner, ...id }) {
    await act("check", id);
    const canary = await openCanary(canaryFile, id.uuid);
    opened = { id, canary };
    if (canary.foundMs === null) {
      await mkdir(data);
      // If the image has the directory, the engine copies its owner and mode. Otherwise the node's user is unknown.
      await (owner === null ? chmod(data, 0o777) : chown(data, owner, owner));
      await syncDisk();
    }
    const centiseconds = await readFile("/proc/sys/vm/dirty_expire_centisecs", "utf8");
    return { canaryMs: canary.foundMs, writebackMs: Number(centiseconds) * 10 };
  },
  async sync() {
    await syncDisk().catch(() => undefined);
    const files = await listFiles(data, "*").catch(() => null); // the node may be changing them
    return { hasFiles: files?.length !== 0 };
  },
  async shutDown() {
    const { canary } = disk();
    await canary.pause();
    // After an I/O error, the file system may already be read-only.
    const canaryMs = await canary.write().catch(() => Number(process.hrtime.bigint()) / 1e6);
    await act("shut-down");
    return { canaryMs };
  },
  async exit() {
    setImmediate(() => process.exit(0));
  },
  setFull({ isFull }) {
    staysFull = isFull;
    return isFull ? fill() : rm(filler, { force: true });
  },
  async setFrozen({ isFrozen }) {
    await act(isFrozen ? "freeze" : "thaw");
  },
  async evict() {
    await syncDisk();
    const drop = ["dd", "if={}", "iflag=nocache", "count=0", "status=none", ";"];
    await runTool("find", [
      data,
      "-ignore_readdir_race",
      "-type",
      "f",
      "-size",
      "+0",
      "-exec",
      ...drop,
    ]);
  },
  async probe({ withinMs }) {
    const write = await probeWithin(withinMs);
    if (write !== "ok" || !staysFull) return write;
    // Some systems delete files when they run out of space, which would end the fault early.
    await inTurn(async () => (staysFull ? fill() : undefined));
    return probeWithin(withinMs);
  },
  async damage(damage) {
    const damaged = await damageFiles({ data, copy }, damage);
    await syncDisk();
    return damaged;
  },
  async wipe() {
    await emptyFolder(data);
    await syncDisk();
    return (await readdir(data)).length === 0;
  },
};

/** `fallocate` takes most of the space without writing it, and may itself run out. Single blocks take the rest. */
async function fill(): Promise<void> {
  const blocks = Number(await runTool("stat", ["--file-system", "--format=%a", diskFolder]));
  await appendFile(filler, "");
  const { size } = await stat(filler);
  const range = ["-o", `${size}`, "-l", `${blocks * block.length}`];
  await runTool("fallocate", [...range, filler]).catch(() => undefined);
  try {
    for (;;) await appendFile(filler, block);
  } catch (error) {
    if (!isNoSpace(error)) throw error;
  }
}

/** A blocked write occupies a thread, so later probes wait for the same one. */
function probeWithin(withinMs: number): Promise<DiskState["write"]> {
  probing ??= tryWrite().finally(() => {
    probing = null;
  });
  return Promise.race([probing, sleep(withinMs, "blocked" as const)]);
}

async function tryWrite(): Promise<DiskState["write"]> {
  try {
    await writeFile(probeFile, block);
    await rm(probeFile);
    return "ok";
  } catch (error) {
    return isNoSpace(error) ? "full" : "error";
  }
}

function isNoSpace(error: unknown): boolean {
  return (error as NodeJS.ErrnoException).code === "ENOSPC";
}

const lines = serveLines<DiskCommand<MountCalls>>(({ kind, args }) => {
  if (kind !== "open") disk();
  const call = (): Promise<unknown> => calls[kind](args as never);
  return kind === "probe" ? call() : inTurn(call);
});
// Whitewater has exited. A node that writes to a frozen disk could not even be killed.
lines.on("close", () => {
  if (opened === null) process.exit(0);
  // The timer keeps this process alive, and so the disk mounted, until the container is removed.
  setInterval(() => undefined, 2 ** 30);
  void inTurn(() => act("thaw").then(disk().canary.pause)).catch(() => undefined);
});
