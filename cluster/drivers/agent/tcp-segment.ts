// Reads and rewrites TCP packets for the faults that reset or hold connections. `head` is the first `headBytes` of a packet.

/** An IPv4 header and a TCP header, both without options. */
export const headBytes = 40;

const flags = { fin: 1, syn: 2, rst: 4, psh: 8 };

export type Segment = {
  /** The receiver's port and the sender's, which identify a connection between two addresses. */
  readonly ports: string;
  readonly opens: boolean;
  readonly closes: boolean;
  readonly hasData: boolean;
  /** The sender's kernel marks the last segment of each write. */
  readonly endsMessage: boolean;
};

export function readSegment(head: Buffer): Segment {
  const has = (flag: number): boolean => (head.readUInt8(33) & flag) !== 0;
  return {
    ports: `${head.readUInt16BE(22)}:${head.readUInt16BE(20)}`,
    opens: has(flags.syn),
    closes: has(flags.fin | flags.rst),
    hasData: head.readUInt16BE(2) > 20 + (head.readUInt8(32) >> 4) * 4,
    endsMessage: has(flags.psh),
  };
}

/**
 * A reset in place of this segment. The receiver accepts it, because it has the expected sequence number. The sender then
 * retransmits and gets a reset too, so neither end keeps a half-open connection and its locks.
 */
export function asReset(head: Buffer): Buffer {
  const reset = Buffer.from(head).fill(0, 10, 12).fill(0, 28);
  reset.writeUInt16BE(headBytes, 2);
  reset.writeUInt16BE((5 << 12) | flags.rst, 32);
  reset.writeUInt16BE(checksum(reset.subarray(0, 20)), 10);
  // TCP's checksum also covers the two addresses, the protocol number and the segment's length.
  reset.writeUInt16BE(checksum(Buffer.concat([reset.subarray(12), Buffer.of(0, 6, 0, 20)])), 36);
  return reset;
}

/** RFC 1071. */
export function checksum(bytes: Buffer): number {
  let sum = 0;
  for (let at = 0; at < bytes.length; at += 2) sum += bytes.readUInt16BE(at);
  while (sum > 0xffff) sum = (sum & 0xffff) + (sum >>> 16);
  return 0xffff - sum;
}
