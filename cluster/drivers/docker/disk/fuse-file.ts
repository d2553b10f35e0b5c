import { spawn } from "node:child_process";
import { once } from "node:events";
import { openSync, read, writeSync } from "node:fs";
import { constants } from "node:os";
import { text } from "node:stream/consumers";
import type { FaultyDevice } from "./faulty-device.ts";

// The file behind a node's loop device, which passes each read, write and flush to `FaultyDevice` so that disk faults can fail
// it. It is a FUSE file system in which every name is the same file. The layouts are those of <linux/fuse.h>, version 7.31.

const opcodes = { lookup: 1, getattr: 3, open: 14, read: 15, write: 16, fsync: 20, init: 26 };
/** RELEASE and FLUSH, which only announce a `close`. */
const closing = new Set([18, 25]);
/** FORGET, INTERRUPT and BATCH_FORGET. */
const withoutReply = new Set([2, 36, 42]);
const headerBytes = 40;
const writeHeaderBytes = 40;
const writeBytesMax = 128 * 1024;
const ids = { root: 1, file: 2 };
const cacheSeconds = 86_400;
const { EIO, ENOSYS } = constants.errno;
const empty = Buffer.alloc(0);

/** A payload, or an error number. */
type Reply = Buffer | number;

/**
 * Mounts the file system on `folder`, and serves it until this process ends. This process must never open the file or its
 * loop device: its exit would wait for requests that only it can serve.
 */
export async function mountFuseFile(
  folder: string,
  bytes: number,
  device: FaultyDevice,
): Promise<void> {
  const fuse = openSync("/dev/fuse", "r+");
  const options = "fd=3,rootmode=40000,user_id=0,group_id=0,allow_other";
  const args = ["-n", "-i", "--no-canonicalize", "-t", "fuse", "-o", options, "whitewater", folder];
  const mount = spawn("mount", args, { stdio: ["ignore", "ignore", "pipe", fuse] });
  const errors = mount.stderr === null ? "" : text(mount.stderr);
  const request = Buffer.alloc(writeBytesMax + 4096);
  const serve = (): void =>
    read(fuse, request, 0, request.length, null, (error, length) => {
      // EPERM: not mounted yet. `mount` may itself need a response, so serving cannot wait for it.
      if (error?.code === "EPERM" && !mount.exitCode) setTimeout(serve, 5);
      else if (error?.code === "EPERM" || error?.code === "ENODEV") return;
      else {
        if (error === null) handle(fuse, request.subarray(0, length), bytes, device);
        serve();
      }
    });
  serve();
  const [code] = await once(mount, "exit");
  if (code !== 0) throw new Error(`cannot mount FUSE: ${(await errors).trim()}`);
}

function handle(fuse: number, request: Buffer, bytes: number, device: FaultyDevice): void {
  const opcode = request.readUInt32LE(4);
  if (withoutReply.has(opcode)) return;
  const header = Buffer.from(request.subarray(0, 16));
  const send = (reply: Reply): void => {
    const payload = typeof reply === "number" ? empty : reply;
    header.writeUInt32LE(header.length + payload.length, 0);
    header.writeInt32LE(typeof reply === "number" ? -reply : 0, 4);
    try {
      writeSync(fuse, Buffer.concat([header, payload]));
    } catch {
      // The kernel has withdrawn the request.
    }
  };
  if (opcode !== opcodes.fsync) {
    send(respond(opcode, request, bytes, device));
    return;
  }
  // The image need not reach the host's disk, so the flush is not passed on.
  const delayMs = device.flush();
  if (delayMs === null || delayMs === 0) send(delayMs === null ? EIO : empty);
  else setTimeout(send, delayMs, empty);
}

function respond(opcode: number, request: Buffer, bytes: number, device: FaultyDevice): Reply {
  const body = request.subarray(headerBytes);
  const offset = (): number => Number(body.readBigUInt64LE(8));
  switch (opcode) {
    case opcodes.init:
      // Version, no read-ahead, FUSE_BIG_WRITES, default queue limits, the largest write.
      return words(64, [7, 31, 0, 1 << 5, 0, writeBytesMax]);
    case opcodes.lookup: {
      const entry = words(40, [ids.file, 0, 0, 0, cacheSeconds, 0, cacheSeconds]);
      return Buffer.concat([entry, attributes(ids.file, bytes)]);
    }
    case opcodes.getattr:
      return Buffer.concat([
        words(16, [cacheSeconds]),
        attributes(request.readUInt32LE(16), bytes),
      ]);
    case opcodes.open:
      // FOPEN_DIRECT_IO: no cache may hide a request.
      return words(16, [0, 0, 1]);
    case opcodes.read:
      return device.read(offset(), body.readUInt32LE(16)) ?? EIO;
    case opcodes.write: {
      const data = body.subarray(writeHeaderBytes);
      return device.write(offset(), data) ? words(8, [data.length]) : EIO;
    }
    default:
      return closing.has(opcode) ? empty : ENOSYS;
  }
}

function attributes(id: number, bytes: number): Buffer {
  const isFile = id === ids.file;
  const buffer = words(88, [id]);
  buffer.writeBigUInt64LE(BigInt(isFile ? bytes : 0), 8);
  buffer.writeUInt32LE(isFile ? 0o100600 : 0o40700, 60);
  buffer.writeUInt32LE(1, 64);
  return buffer;
}

/** A structure that starts with these 32-bit values, and has zeros in the rest. */
function words(length: number, values: readonly number[]): Buffer {
  const buffer = Buffer.alloc(length);
  for (const [at, value] of values.entries()) buffer.writeUInt32LE(value, at * 4);
  return buffer;
}
