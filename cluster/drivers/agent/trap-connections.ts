import { readFile } from "node:fs/promises";
import { sumOfTraps, type Trap, type TrapState } from "../../interfaces/calls.ts";
import { type Direction, matchesOf } from "./call-direction.ts";
import { ConnectionTrap } from "./connection-trap.ts";
import { iptables } from "./drop-packets.ts";
import { openPacketQueue, type Packet, type PacketQueue, queueTarget } from "./packet-queue.ts";
import { establishedSockets } from "./sockets.ts";
import { asReset, readSegment } from "./tcp-segment.ts";

// Injects the faults on calls between services, at the receiver. A trap lets a few messages of each TCP connection pass, and
// then catches it: it resets the connection, or drops or holds its data. `abandoned` counts the held ones that were closed.

type Placed = {
  readonly connections: ConnectionTrap;
  readonly held: number[];
  readonly sinceMs: number;
  readonly resetsBefore: number;
  isSet: boolean;
  abandoned: number;
};

type Side = {
  readonly number: number;
  readonly direction: Direction;
  /** The latest trap for each source address. */
  readonly traps: Map<string, Placed>;
  queue?: PacketQueue;
};

const sides: Readonly<Record<Trap["side"], Side>> = {
  requests: { number: 1, direction: "ORIGINAL", traps: new Map() },
  responses: { number: 2, direction: "REPLY", traps: new Map() },
};

export async function setTrap(sources: readonly string[], trap: Trap): Promise<void> {
  const side = sides[trap.side];
  side.queue ??= await openPacketQueue(side.number, (packet) => receive(side, packet));
  const added = sources.filter((source) => !side.traps.get(source)?.isSet);
  const start = { resetsBefore: await countResets(), sinceMs: performance.now() };
  await changeRules("-A", added, trap);
  for (const source of added) {
    const connections = new ConnectionTrap(trap);
    side.traps.set(source, { ...start, connections, held: [], isSet: true, abandoned: 0 });
  }
}

/** Delivers the held packets. */
export async function removeTrap(sources: readonly string[], trap: Trap): Promise<void> {
  const { traps, queue } = sides[trap.side];
  const removed = sources.filter((source) => traps.get(source)?.isSet);
  const open = trap.action === "hold" ? await openConnections() : null;
  await changeRules("-D", removed, trap);
  for (const placed of removed.flatMap((source) => traps.get(source) ?? [])) {
    placed.isSet = false;
    placed.abandoned = [...placed.connections.caught].filter(
      (one) => open?.has(one) === false,
    ).length;
    for (const id of placed.held.splice(0)) queue?.decide(id, true);
  }
}

export async function probeTrap(sources: readonly string[], trap: Trap): Promise<TrapState> {
  const resets = trap.action === "reset" ? await countResets() : Infinity;
  const placed = sources.flatMap((source) => sides[trap.side].traps.get(source) ?? []);
  return sumOfTraps(
    placed.map(({ connections: { caught, refusedCount }, resetsBefore, ...state }) => ({
      ...state,
      // A reset counts only if the kernel confirms that it ended a connection.
      caught: Math.min(caught.size, refusedCount + resets - resetsBefore),
    })),
  );
}

function receive({ traps, queue }: Side, { id, source, head }: Packet): void {
  const placed = traps.get(source);
  const action = placed?.isSet
    ? placed.connections.decide(readSegment(head), performance.now() - placed.sinceMs)
    : "pass";
  if (action === "hold") placed?.held.push(id);
  else queue?.decide(id, action !== "drop", action === "reset" ? asReset(head) : undefined);
}

/** A queue ends a packet's way through its chain, so these rules are in another chain than those that shape links. */
async function changeRules(change: "-A" | "-D", sources: readonly string[], trap: Trap) {
  if (sources.length === 0) return;
  const { number, direction } = sides[trap.side];
  const from = ["-s", sources.join(","), "-p", "tcp"];
  for (const match of matchesOf(direction).map((own) => [...from, ...own]))
    await iptables(["-t", "mangle", change, "PREROUTING", ...match, ...queueTarget(number)]);
  if (trap.side === "requests" && trap.action === "reset")
    await iptables([
      change,
      "INPUT",
      ...from,
      "--syn",
      "-j",
      "REJECT",
      "--reject-with",
      "tcp-reset",
    ]);
}

/** How many established connections of this pod were reset. */
async function countResets(): Promise<number> {
  const lines = (await readFile("/proc/net/snmp", "utf8")).match(/^Tcp:.*/gm) ?? [];
  const [names = [], values = []] = lines.map((line) => line.split(" "));
  return Number(values[names.indexOf("EstabResets")]);
}

/** The ports of the established connections. */
async function openConnections(): Promise<Set<string>> {
  return new Set((await establishedSockets()).map(({ ownPort, port }) => `${ownPort}:${port}`));
}
