import { Resolver } from "node:dns/promises";
import type { LookupFailure } from "../../interfaces/names.ts";
import { scaled } from "../../interfaces/utilities/timeout-scale.ts";
import type { AgentCalls } from "./agent-protocol.ts";
import { iptables } from "./drop-packets.ts";
import { openPacketQueue, type Packet, type PacketQueue, queueTarget } from "./packet-queue.ts";
import { checksum } from "./tcp-segment.ts";

// The fault changes responses. A redirect of the queries would miss a resolver that keeps its socket, as nginx does.

const queueNumber = 4;
const [udpAt, dnsAt, questionAt] = [20, 28, 40];
/** The longest name, with its type and class. */
const questionBytesMax = 260;
/** Docker translates port 53 to a random one. */
const responses = ["-m", "conntrack", "--ctorigdstport", "53", "--ctdir", "REPLY"];
const results: Readonly<Record<string, LookupFailure>> = {
  ENOTFOUND: "nxdomain",
  ETIMEOUT: "timeout",
  ECANCELLED: "timeout",
};

let queue: PacketQueue | undefined;
let failure: LookupFailure | null = null;
let failed = 0;
/** Only the probe looks this name up. */
let probedName: string | undefined;

export async function failLookups(next: LookupFailure | null): Promise<void> {
  queue ??= await openPacketQueue(queueNumber, receive, questionAt + questionBytesMax);
  const rule = ["PREROUTING", ...responses, ...queueTarget(queueNumber)];
  const wasSet = failure !== null;
  failure = next;
  if (wasSet !== (next !== null)) await iptables(["-t", "mangle", wasSet ? "-D" : "-I", ...rule]);
}

/** A lookup over TCP always times out. */
function receive({ id, head }: Packet): void {
  const isProbe = probedName && head.toString("latin1").toLowerCase().includes(probedName);
  if (failure !== null && !isProbe) failed += 1;
  if (failure === "nxdomain" && head[9] === 17) queue?.decide(id, true, asNxdomain(head));
  else queue?.decide(id, failure === null);
}

/** The same UDP response with only its question, and the code for a name that does not exist (RFC 1035). */
function asNxdomain(head: Buffer): Buffer {
  const nameEnd = Math.max(questionAt, head.indexOf(0, questionAt));
  const packet = Buffer.from(head.subarray(0, nameEnd + 5)).fill(0, 10, 12);
  packet.writeUInt16BE(packet.length, 2);
  packet.writeUInt16BE(checksum(packet.subarray(0, udpAt)), 10);
  // UDP's checksum is optional.
  packet.fill(0, udpAt + 6, dnsAt).writeUInt16BE(packet.length - udpAt, udpAt + 4);
  packet.fill(0, dnsAt + 6, questionAt).writeUInt16BE(0x8183, dnsAt + 2);
  return packet;
}

export const probeLookups: AgentCalls["probeLookups"] = async ({ name }) => {
  probedName = name;
  const result = await lookUp({ name }).then(
    () => "resolved",
    ({ code }) => results[code] ?? String(code),
  );
  return { result, isSet: failure !== null, failed };
};

export const lookUp: AgentCalls["lookUp"] = ({ name }) => {
  // A new resolver has no cache. Node checks its own timeout only once a second.
  const resolver = new Resolver({ tries: 1 });
  const timer = setTimeout(() => resolver.cancel(), scaled(500));
  return resolver.resolve4(name).finally(() => clearTimeout(timer));
};
