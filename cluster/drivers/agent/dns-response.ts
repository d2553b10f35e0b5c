import { checksum } from "./tcp-segment.ts";

// Rewrites DNS responses for the `dns` and `new-address` faults. `head` is the start of an IPv4 packet without options.

const [udpAt, dnsAt, questionAt] = [20, 28, 40];

/** The same UDP response with only its question, and the code for a name that does not exist (RFC 1035). */
export function asNxdomain(head: Buffer): Buffer {
  const nameEnd = Math.max(questionAt, head.indexOf(0, questionAt));
  const packet = Buffer.from(head.subarray(0, nameEnd + 5)).fill(0, 10, 12);
  packet.writeUInt16BE(packet.length, 2);
  packet.writeUInt16BE(checksum(packet.subarray(0, udpAt)), 10);
  // UDP's checksum is optional.
  packet.fill(0, udpAt + 6, dnsAt).writeUInt16BE(packet.length - udpAt, udpAt + 4);
  packet.fill(0, dnsAt + 6, questionAt).writeUInt16BE(0x8183, dnsAt + 2);
  return packet;
}

/** The same UDP response, with answers that last at most `seconds`. Undefined if `head` has only a part of it. */
export function withTtl(head: Buffer, seconds: number): Buffer | undefined {
  const length = head.readUInt16BE(2);
  if (length > head.length || length < questionAt) return undefined;
  const packet = Buffer.from(head.subarray(0, length)).fill(0, udpAt + 6, dnsAt);
  let at = afterName(packet, questionAt) + 4;
  for (let left = packet.readUInt16BE(dnsAt + 6); left > 0; left--) {
    const ttlAt = afterName(packet, at) + 4;
    if (ttlAt + 6 > length) return undefined;
    packet.writeUInt32BE(Math.min(seconds, packet.readUInt32BE(ttlAt)), ttlAt);
    at = ttlAt + 6 + packet.readUInt16BE(ttlAt + 4);
  }
  return packet;
}

/** A name ends with an empty label, or with a pointer of two bytes. */
function afterName(packet: Buffer, at: number): number {
  const size = packet[at] ?? 0;
  if (size >= 0xc0) return at + 2;
  return size === 0 ? at + 1 : afterName(packet, at + 1 + size);
}
