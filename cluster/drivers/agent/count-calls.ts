import { iptables } from "./drop-packets.ts";

// The kernel counts, so no packet leaves its usual path. Connection tracking knows which end opened a connection.

const chain = "CALLS";

/** Counts the messages on the TCP connections that this pod opens to these addresses. */
export async function watchCalls(peers: readonly string[]): Promise<void> {
  await iptables(["-N", chain]);
  if (peers.length === 0) return;
  const ways = [
    ["OUTPUT", "ORIGINAL", "-d"],
    ["INPUT", "REPLY", "-s"],
  ] as const;
  for (const [hook, direction, end] of ways) {
    const messages = ["-p", "tcp", "--tcp-flags", "PSH", "PSH"];
    await iptables(["-A", hook, ...messages, "-m", "conntrack", "--ctdir", direction, "-j", chain]);
    await iptables(["-A", chain, end, peers.join(",")]);
  }
}

/** By the callee's address. */
export async function countCalls(): Promise<Record<string, number>> {
  const counts: Record<string, number> = {};
  const rules = await iptables(["-v", "-S", chain]);
  for (const [, peer = "", packets] of rules.matchAll(/ ([\d.]+)\/32 -c (\d+)/g))
    counts[peer] = (counts[peer] ?? 0) + Number(packets);
  return counts;
}
