import { spawn } from "node:child_process";
import { mkdirSync, openSync, readSync, truncateSync, writeFileSync, writeSync } from "node:fs";
import { createInterface } from "node:readline";
import { text } from "node:stream/consumers";
import { serveLines } from "../../rpc.ts";
import { type DeviceCalls, type DiskCommand, imagesFolder } from "./disk-protocol.ts";
import { FaultyDevice, type Medium } from "./faulty-device.ts";
import { mountFuseFile } from "./fuse-file.ts";
import { holdDeviceScript } from "./kernel-scripts.ts";
import { runTool } from "./run-tool.ts";

// Provides one node's disk for disk faults and power loss: an ext4 image file behind a loop device. With `hasFuse`, the device
// reaches the image through a FUSE file, where `FaultyDevice` injects I/O errors, slow flushes (`shape`) and torn writes
// (`tear`). It runs in a container of its own until that is removed, because the node uses the device even after Whitewater has
// exited.

const blockBytes = 4096;
const fuseFolder = "/run/fuse";

let faulty: FaultyDevice | null = null;
let untilUnmounted = async (): Promise<void> => undefined;

const calls: DeviceCalls = {
  async create({ number, uuid, bytes, hasFuse }) {
    const name = `whitewater-${uuid}.img`;
    const image = `${imagesFolder}/${name}`;
    await format(image, uuid, bytes);
    if (hasFuse) {
      faulty = new FaultyDevice(await openMedium(image));
      mkdirSync(fuseFolder);
      await mountFuseFile(fuseFolder, bytes, faulty);
    }
    untilUnmounted = await holdDevice(number, hasFuse ? `${fuseFolder}/${name}` : image);
  },
  untilUnmounted: () => untilUnmounted(),
  shape: async ({ shape, seed }) => fuseLayer().setShape(shape, seed),
  count: async () => fuseLayer().counters,
  tear: async ({ tearing, seed }) => fuseLayer().tear(tearing, seed),
  powerOn: async () => fuseLayer().powerOn(),
};

function fuseLayer(): FaultyDevice {
  if (faulty === null) throw new Error("the disk has no FUSE layer");
  return faulty;
}

/** The image is sparse, and uses only the space of the blocks that are written. */
async function format(image: string, uuid: string, bytes: number): Promise<void> {
  writeFileSync(image, "");
  truncateSync(image, bytes);
  const lazily = "lazy_itable_init=1,lazy_journal_init=1,nodiscard";
  // `-m 0` reserves no blocks for root, and `-e remount-ro` makes the file system read-only after an error in its own data.
  const options = ["-q", "-b", `${blockBytes}`, "-m", "0", "-e", "remount-ro", "-E", lazily];
  await runTool("mkfs.ext4", [...options, "-U", uuid, image]);
}

async function openMedium(image: string): Promise<Medium> {
  // Write faults spare the reserved blocks: block 0, which has the superblock, and those of inode 8, which is the journal.
  const journal = await runTool("debugfs", ["-R", "blocks <8>", image]);
  const reserved = new Set([0, ...journal.trim().split(/\s+/).map(Number)]);
  const file = openSync(image, "r+");
  return {
    read(offset, length) {
      const buffer = Buffer.alloc(length);
      return buffer.subarray(0, readSync(file, buffer, 0, length, offset));
    },
    write: (offset, data) => void writeSync(file, data, 0, data.length, offset),
    isReserved: (offset) => reserved.has(Math.floor(offset / blockBytes)),
  };
}

/** Creates /dev/loopNUMBER on `file`, which a Perl process keeps open. Returns a function that waits until it is not mounted. */
async function holdDevice(number: number, file: string): Promise<() => Promise<void>> {
  const holder = spawn("perl", holdDeviceScript(number, file));
  holder.stdin.on("error", () => undefined); // `nextLine` reports why it has exited
  const errors = text(holder.stderr);
  const lines = createInterface({ input: holder.stdout })[Symbol.asyncIterator]();
  const nextLine = async (): Promise<void> => {
    if ((await lines.next()).done === true) throw new Error((await errors).trim());
  };
  await nextLine();
  return () => {
    holder.stdin.write("\n");
    return nextLine();
  };
}

serveLines<DiskCommand<DeviceCalls>>(({ kind, args }) => calls[kind](args as never));
