import type { Counters } from "../../../interfaces/counters.ts";
import type { LinkShape } from "../../../interfaces/link-shape.ts";
import { iptables } from "./drop-packets.ts";
import { PacketLine } from "./packet-line.ts";
import { openPacketQueue, type Packet, type PacketQueue } from "./packet-queue.ts";

/** Keyed by source address. */
const lines = new Map<string, PacketLine<Packet>>();
/** Addresses whose packets the kernel passes to this process. */
const taken = new Set<string>();
let queue: PacketQueue | null = null;

/** Rejects if packets cannot be delayed, so that this shows at boot and not at the first fault. */
export async function requireShaping(): Promise<void> {
  queue ??= await openPacketQueue((packet) => void lineOf(packet.source).take(packet));
  // No packet has this source address.
  await setRule("-A", ["0.0.0.0/32"]);
  await setRule("-D", ["0.0.0.0/32"]);
}

/** Sets the shaping for packets from these addresses. Null removes it once the held packets are delivered. */
export async function setShape(
  addresses: readonly string[],
  shape: LinkShape | null,
): Promise<void> {
  const changed = [...new Set(addresses)];
  if (shape !== null) await takePackets(changed, true);
  await Promise.all(changed.map((address) => lineOf(address).setShape(shape)));
  // Remove the rule only now, because packets that bypass the queue must not overtake held ones.
  if (shape === null) await takePackets(changed, false);
}

export function countsOf(address: string): Counters {
  return lineOf(address).counts;
}

function lineOf(address: string): PacketLine<Packet> {
  const line =
    lines.get(address) ?? new PacketLine<Packet>(({ id }, passes) => queue?.decide(id, passes));
  lines.set(address, line);
  return line;
}

async function takePackets(addresses: readonly string[], isTaken: boolean): Promise<void> {
  const changed = addresses.filter((address) => taken.has(address) !== isTaken);
  if (changed.length === 0) return;
  await setRule(isTaken ? "-A" : "-D", changed);
  for (const address of changed) {
    if (isTaken) taken.add(address);
    else taken.delete(address);
  }
}

/** The rule is in a table that precedes the partition rules. Packets pass if this process is gone. */
async function setRule(change: "-A" | "-D", addresses: readonly string[]): Promise<void> {
  const target = ["-j", "NFQUEUE", "--queue-num", "0", "--queue-bypass"];
  await iptables(["-t", "mangle", change, "INPUT", "-s", addresses.join(","), ...target]);
}
