import { spawn } from "node:child_process";
import { once } from "node:events";
import { scaled } from "../../interfaces/utilities/timeout-scale.ts";
import { headBytes } from "./tcp-segment.ts";

// The kernel passes packets that match an NFQUEUE rule to a netlink socket, and holds each until it gets a verdict
// (linux/netfilter/nfnetlink_queue.h). Node cannot open such a socket, so Perl, which Debian always has, relays the messages.
// Outgoing messages are padded to one length, so that each is written whole. Incoming ones are padded to a multiple of four
// bytes, which the kernel omits after a packet that is shorter than a head.

const relay = (sentBytes: number): string => `
socket(N, 16, 3, 12) or die "cannot open a netlink socket: $!\\n";
setsockopt(N, 1, 33, pack("i", 1 << 23));
my $reader = fork // die "cannot fork: $!\\n";
if ($reader) {
  while (read(STDIN, my $sent, ${sentBytes}) == ${sentBytes}) { syswrite(N, $sent) }
  kill 9, $reader;
} else {
  for (;;) {
    my $size = sysread(N, my $got, 65536);
    if (defined $size) { syswrite(STDOUT, pack("a* x!4", $got)) } elsif ($! != 105) { die "cannot read the packet queue: $!\\n" }
  }
}`;

const queueSubsystem = 3 << 8;
const kinds = { packet: queueSubsystem, verdict: queueSubsystem | 1, config: queueSubsystem | 2 };
const errorKind = 2;
const headerBytes = 20;
const packetsMax = 100_000;

/** `head` has the IPv4 header and at least the 20 bytes that follow it. */
export type Packet = { readonly id: number; readonly source: string; readonly head: Buffer };

export type PacketQueue = {
  /** Accepts or drops a held packet. A `replacement` no longer than its `head` is delivered in its place. */
  decide(id: number, passes: boolean, replacement?: Buffer): void;
};

/** The end of an iptables rule that sends packets to this queue. They pass if this process is gone. */
export function queueTarget(number: number): string[] {
  return ["-j", "NFQUEUE", "--queue-num", String(number), "--queue-bypass"];
}

/** Receives the packets of a queue. Rejects if the kernel has no such queues. */
export async function openPacketQueue(
  number: number,
  onPacket: (packet: Packet) => void,
  copiedBytes: number = headBytes,
): Promise<PacketQueue> {
  const sentBytes = 2 * headerBytes + copiedBytes;
  const { stdin, stdout, stderr } = spawn("perl", ["-e", relay(sentBytes)]).on("error", (error) =>
    stdout.destroy(error),
  );
  stdin.on("error", () => undefined); // the end of its output reports this
  stderr.pipe(process.stderr);
  const send = (kind: number, attribute: Buffer, flags = 1): void => {
    const message = Buffer.alloc(sentBytes);
    message.writeUInt32LE(headerBytes + attribute.length, 0);
    message.writeUInt16LE(kind, 4);
    message.writeUInt16LE(flags, 6);
    message.writeUInt16BE(number, 18);
    attribute.copy(message, headerBytes);
    stdin.write(message);
  };
  let rest: Buffer = Buffer.alloc(0);
  stdout.on("data", (chunk: Buffer) => {
    rest = Buffer.concat([rest, chunk]);
    for (let size = sizeOf(rest); size <= rest.length; size = sizeOf(rest)) {
      const message = rest.subarray(0, size);
      rest = rest.subarray(size);
      const kind = message.readUInt16LE(4);
      if (kind === errorKind) stdout.emit("answer", message.readInt32LE(16));
      else if (kind === kinds.packet) onPacket(readPacket(message, copiedBytes));
    }
  });
  // Bind to the queue, copy the start of each packet, and allow a long queue.
  const settings = [
    attributeOf(1, [1, 0, 0, 2]),
    attributeOf(2, [0, 0, copiedBytes >> 8, copiedBytes & 255, 2]),
    attributeOf(3, [0, packetsMax >> 16, (packetsMax >> 8) & 255, packetsMax & 255]),
  ];
  for (const setting of settings) {
    const answer = once(stdout, "answer", { signal: AbortSignal.timeout(scaled(10_000)) });
    const ended = once(stdout, "close").then(() => Promise.reject(new Error("perl exited")));
    send(kinds.config, setting, 5);
    const [error] = (await Promise.race([answer, ended])) as [number];
    if (error !== 0) throw new Error(`the kernel has no packet queue (NFQUEUE): error ${-error}`);
  }
  return {
    decide(id, passes, replacement) {
      const verdict = Buffer.alloc(8);
      verdict.writeUInt32BE(passes ? 1 : 0, 0);
      verdict.writeUInt32BE(id, 4);
      const payload = replacement === undefined ? [] : [attributeOf(10, replacement)];
      send(kinds.verdict, Buffer.concat([attributeOf(2, verdict), ...payload]));
    },
  };
}

/** Until the length field has arrived, returns more than the available bytes. */
function sizeOf(bytes: Buffer): number {
  return bytes.length < 4 ? 4 : Math.max(headerBytes, aligned(bytes.readUInt32LE(0)));
}

function aligned(size: number): number {
  return (size + 3) & ~3;
}

function attributeOf(type: number, value: Uint8Array | readonly number[]): Buffer {
  const bytes = Buffer.alloc(4 + aligned(value.length));
  bytes.writeUInt16LE(4 + value.length, 0);
  bytes.writeUInt16LE(type, 2);
  bytes.set(value, 4);
  return bytes;
}

function readPacket(message: Buffer, copiedBytes: number): Packet {
  let id = 0;
  const head = Buffer.alloc(copiedBytes);
  for (let at = headerBytes; at + 4 <= message.length;) {
    const size = message.readUInt16LE(at);
    const type = message.readUInt16LE(at + 2);
    if (type === 1) id = message.readUInt32BE(at + 4);
    if (type === 10) message.copy(head, 0, at + 4, at + size);
    at += Math.max(4, aligned(size));
  }
  return { id, source: head.subarray(12, 16).join("."), head };
}
