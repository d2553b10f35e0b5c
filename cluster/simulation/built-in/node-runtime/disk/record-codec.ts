/**
 * The file format for records. Each record is one frame: `magic, length, CRC-32` (4 bytes each, big endian), a UTF-8 JSON
 * payload, and an end mark.
 *
 * A crash truncates the last write, or leaves zeros in its unwritten part. A bad final frame without an end mark was therefore
 * never durable, and is reported as torn. Any other bad frame was written completely and has changed since. Acknowledged data
 * is then lost, so the file is rejected as corrupt.
 */

import type { FileContent, Json } from "../../../../interfaces/node-env.ts";

/** 0xff never occurs in UTF-8, so no payload can look like the start of a frame. */
const magic: readonly number[] = [0xff, 0x57, 0x57, 0x31];
const headerBytes = 12;
/** This byte never occurs in UTF-8 either. Its value is checked only in bad frames. */
const endMark = 0xfe;

const decoder = new TextDecoder();

export function encodeRecord(record: Json): Uint8Array {
  const text = JSON.stringify(record);
  const length = Buffer.byteLength(text);
  const frame = Buffer.allocUnsafe(headerBytes + length + 1);
  frame.set(magic);
  frame.writeUInt32BE(length, 4);
  frame.write(text, headerBytes);
  frame.writeUInt32BE(crc32(frame.subarray(headerBytes, -1)), 8);
  frame[frame.length - 1] = endMark;
  return frame;
}

/** Encodes a whole file. */
export function encodeRecords(records: readonly Json[]): Uint8Array {
  return Buffer.concat(records.map(encodeRecord));
}

/** Decodes a whole file. */
export function decodeRecords(
  bytes: Uint8Array,
): Extract<FileContent, { readonly kind: "records" | "corrupt" }> {
  const records: Json[] = [];
  let at = 0;
  for (;;) {
    const payload = payloadAt(bytes, at);
    if (payload === null) break;
    records.push(JSON.parse(decoder.decode(payload)) as Json);
    at += headerBytes + payload.length + 1;
  }
  const later = nextFrame(bytes, at + 1);
  if (later !== null) {
    const reason = `the frame at byte ${at} is damaged, and a valid frame follows at byte ${later}`;
    return { kind: "corrupt", reason };
  }
  const tornBytes = bytes.length - at;
  if (tornBytes > headerBytes && bytes[bytes.length - 1] === endMark) {
    return { kind: "corrupt", reason: `the last frame, at byte ${at}, is complete but damaged` };
  }
  return { kind: "records", records, tornBytes };
}

/** Returns the payload of the frame at this offset, or null if there is no complete, valid frame. */
function payloadAt(bytes: Uint8Array, at: number): Uint8Array | null {
  if (bytes.length - at <= headerBytes) return null;
  if (magic.some((byte, offset) => bytes[at + offset] !== byte)) return null;
  const view = new DataView(bytes.buffer, bytes.byteOffset + at, headerBytes);
  const length = view.getUint32(4);
  if (length >= bytes.length - at - headerBytes) return null;
  const payload = bytes.subarray(at + headerBytes, at + headerBytes + length);
  return crc32(payload) === view.getUint32(8) ? payload : null;
}

/** Returns the offset of the next valid frame at or after `from`. */
function nextFrame(bytes: Uint8Array, from: number): number | null {
  for (let at = bytes.indexOf(0xff, from); at !== -1; at = bytes.indexOf(0xff, at + 1)) {
    if (payloadAt(bytes, at) !== null) return at;
  }
  return null;
}

const crcTable = Uint32Array.from({ length: 256 }, (_, byte) => {
  let crc = byte;
  for (let bit = 0; bit < 8; bit++) crc = crc & 1 ? (crc >>> 1) ^ 0xedb88320 : crc >>> 1;
  return crc;
});

/** CRC-32 as in IEEE 802.3. */
function crc32(bytes: Uint8Array): number {
  let crc = 0xffffffff;
  for (let at = 0; at < bytes.length; at++) {
    crc = (crc >>> 8) ^ (crcTable[(crc ^ (bytes[at] ?? 0)) & 0xff] ?? 0);
  }
  return (crc ^ 0xffffffff) >>> 0;
}
