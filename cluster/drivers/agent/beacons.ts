import { createSocket, type Socket } from "node:dgram";
import { once } from "node:events";
import { connect } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import { type AgentCalls, agentPort } from "./agent-protocol.ts";

// Datagrams from agent to agent show whether packets of a link arrive, whatever the nodes do.

const beaconEveryMs = 50;
const noncesMax = 100;

/** The source addresses of received beacons, by nonce. The oldest nonces are discarded. */
const heard = new Map<string, Set<string>>();
const udp: Socket = createSocket("udp4").setMaxListeners(0);

export async function listenForBeacons(): Promise<void> {
  udp.bind(agentPort);
  await once(udp, "listening");
  udp.on("message", (message, { address }) => {
    const nonce = message.toString("utf8");
    heard.set(nonce, (heard.get(nonce) ?? new Set<string>()).add(address));
    for (const oldest of heard.keys()) {
      if (heard.size <= noncesMax) break;
      heard.delete(oldest);
    }
  });
}

export const sendBeacons: AgentCalls["beacon"] = async ({ nonce, to, forMs }) => {
  const bytes = Buffer.from(nonce);
  // Otherwise a probe of all links among 50 nodes would send 49,000 datagrams per second.
  const everyMs = beaconEveryMs * Math.max(1, to.length / 15);
  for (let elapsedMs = 0; elapsedMs < forMs; elapsedMs += everyMs) {
    // Ignore send errors: the probe itself detects an unreachable address.
    for (const address of to) udp.send(bytes, agentPort, address, () => {});
    await sleep(everyMs);
  }
};

export const receiveBeacons: AgentCalls["hear"] = async ({ nonce, from, withinMs }) => {
  const heardNow = (): string[] => from.filter((address) => heard.get(nonce)?.has(address));
  const signal = AbortSignal.timeout(withinMs);
  while (heardNow().length < from.length && !signal.aborted) {
    await once(udp, "message", { signal }).catch(() => undefined); // timed out
  }
  return heardNow();
};

export const reach: AgentCalls["reach"] = ({ host, port, withinMs }) =>
  new Promise((resolve) => {
    let said: string | null = null;
    const socket = connect({ host, port, signal: AbortSignal.timeout(withinMs) }, () => {
      said = "";
      socket.end();
    });
    socket.on("data", (chunk) => {
      said = `${said}${chunk}`;
    });
    socket.on("error", () => socket.destroy()).on("close", () => resolve(said));
  });
