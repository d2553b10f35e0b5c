import type { Counters } from "../../interfaces/counters.ts";
import { addTo } from "../../interfaces/counters.ts";
import type { LinkShape } from "../../interfaces/link-shape.ts";
import { createTurns } from "../in-turn.ts";
import { agentPort } from "./agent-protocol.ts";
import { iptables } from "./drop-packets.ts";
import { PacketLine } from "./packet-line.ts";
import { openPacketQueue, type Packet, type PacketQueue, queueTarget } from "./packet-queue.ts";
import { asReset, readSegment } from "./tcp-segment.ts";

// Injects packet loss, delay, bandwidth limits and resets at the receiving node. The kernel holds each packet in a queue until
// this process decides on it. A shape is the settings of one link. A beacon is a UDP datagram with which agents test a link.
// Byte 9 of a packet's `head` is its protocol: 6 for TCP, and 17 for UDP.

/** Keyed by source address. */
const lines = new Map<string, PacketLine<Packet>>();
/** Addresses whose packets the kernel passes to this process. */
const taken = new Set<string>();
/** By source address: the constant delay between zones, in milliseconds. */
const latencies = new Map<string, number>();
/** By source address: its limit, and the packets that wait. */
const limiters = new Map<
  string,
  { nsPerByte: number; readonly waiting: { id: number; atMs: number }[] }
>();
/** By source address: until when its connections are reset, and the ports of those that already were. */
const resets = new Map<string, { readonly untilMs: number; readonly done: Set<string> }>();
/** A reset replaces a connection's next message, if that arrives within this time. */
const resetWithinMs = 20;
/** A read of the kernel's byte counters also resets them, so reads must not overlap. */
const inTurn = createTurns();
let queue: PacketQueue | null = null;

/** Rejects if packets cannot be delayed, so that this shows at boot and not at the first fault. */
export async function requireShaping(): Promise<void> {
  queue ??= await openPacketQueue(0, receive);
  // No packet has this source address.
  await setRule("-A", ["0.0.0.0/32"]);
  await setRule("-D", ["0.0.0.0/32"]);
}

/** Delays the packets from these addresses for as long as the pod exists. */
export async function setLatency(addresses: readonly string[], ms: number): Promise<void> {
  for (const address of addresses) latencies.set(address, ms);
  await takePackets(addresses, true);
}

/** Resets the connections on which these addresses are sending. Their packets stay in the queue, because resets come in series. */
export async function resetConnections(addresses: readonly string[]): Promise<void> {
  await takePackets(addresses, true);
  const untilMs = performance.now() + resetWithinMs;
  for (const address of addresses)
    resets.set(address, { untilMs, done: resets.get(address)?.done ?? new Set() });
}

function tryReset({ id, source, head }: Packet): boolean {
  const reset = resets.get(source);
  if (reset === undefined || head[9] !== 6) return false;
  const { ports, hasData, opens } = readSegment(head);
  if (opens) reset.done.delete(ports);
  if (!hasData || reset.done.has(ports) || performance.now() > reset.untilMs) return false;
  reset.done.add(ports);
  lineOf(source).counts.linksReset += 1;
  queue?.decide(id, true, asReset(head));
  return true;
}

/** The latency comes before the faults and spares the beacons, so it shows in no evidence. Equal timers fire in order. */
function receive(packet: Packet): void {
  if (tryReset(packet)) return;
  const take = (): void => void lineOf(packet.source).take(packet);
  const ms = latencies.get(packet.source);
  if (ms === undefined || isBeacon(packet.head)) take();
  else setTimeout(take, ms);
}

function isBeacon(head: Packet["head"]): boolean {
  return head[9] === 17 && head.readUInt16BE(22) === agentPort;
}

/** Sets the shaping for packets from these addresses. Null removes it once the held packets are delivered. */
export async function setShape(
  addresses: readonly string[],
  shape: LinkShape | null,
): Promise<void> {
  const changed = [...new Set(addresses)];
  if (shape !== null) await takePackets(changed, true);
  await setBandwidth(changed, Number(shape?.["nsPerByte"] ?? 0));
  await Promise.all(changed.map((address) => lineOf(address).setShape(shape)));
  // Remove the rule only now, because packets that bypass the queue must not overtake held ones.
  const plain = changed.filter((address) => !latencies.has(address));
  if (shape === null) await takePackets(plain, false);
}

export async function countsOf(address: string): Promise<Counters> {
  if (limiters.has(address)) await inTurn(countArrived);
  return lineOf(address).counts;
}

function lineOf(address: string): PacketLine<Packet> {
  const line = lines.get(address) ?? new PacketLine<Packet>(limit);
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

/** The rule is in a table that precedes the partition rules. */
async function setRule(change: "-A" | "-D", addresses: readonly string[]): Promise<void> {
  await iptables(["-t", "mangle", change, "INPUT", "-s", addresses.join(","), ...queueTarget(0)]);
}

/** 0 removes the limit. The kernel counts only while the limit is in place, so the final burst is left out. */
async function setBandwidth(addresses: readonly string[], nsPerByte: number): Promise<void> {
  const changed = addresses.filter((address) => limiters.has(address) !== nsPerByte > 0);
  if (nsPerByte === 0 && changed.length > 0) await inTurn(countArrived);
  for (const address of nsPerByte > 0 ? addresses : [])
    limiters.set(address, { waiting: [], ...limiters.get(address), nsPerByte });
  if (changed.length === 0) return;
  // These rules have no target, and only count all packets except beacons.
  for (const match of ["! -p udp", `-p udp ! --dport ${agentPort}`])
    await iptables([
      nsPerByte > 0 ? "-A" : "-D",
      "INPUT",
      "-s",
      changed.join(","),
      ...match.split(" "),
    ]);
  for (const address of nsPerByte > 0 ? [] : changed) {
    for (const { id } of limiters.get(address)?.waiting.splice(0) ?? []) queue?.decide(id, true);
    limiters.delete(address);
  }
}

async function countArrived(): Promise<void> {
  const rules = await iptables(["-nvx", "-L", "INPUT", "-Z"]);
  for (const [, bytes, source = ""] of rules.matchAll(
    /^ *\d+ +(\d+) (?!DROP|REJECT).*?(\d+\.[\d.]+)/gm,
  ))
    addTo(lineOf(source).counts, "nsPerByte.met", Number(bytes));
}

/** The limiter comes last on a link, so that no other fault can cause a burst behind it. */
function limit({ id, source, head }: Packet, passes: boolean): void {
  const limiter = limiters.get(source);
  // A beacon that waited would make the link look cut.
  if (limiter === undefined || !passes || isBeacon(head)) {
    queue?.decide(id, passes);
    return;
  }
  const { waiting, nsPerByte } = limiter;
  const nowMs = performance.now();
  const atMs =
    Math.max(nowMs, waiting.at(-1)?.atMs ?? 0) + (head.readUInt16BE(2) * nsPerByte) / 1e6;
  if (atMs - nowMs >= 20) addTo(lineOf(source).counts, "nsPerByte.hit", 1);
  const release = (): void => {
    for (let [next] = waiting; next && next.atMs <= performance.now(); [next] = waiting) {
      queue?.decide(next.id, true);
      waiting.shift();
    }
    if (waiting[0]) setTimeout(release, Math.max(1, waiting[0].atMs - performance.now()));
  };
  if (waiting.push({ id, atMs }) === 1) release();
}
