import { type AgentCalls, agentPort } from "./agent-protocol.ts";
import { matchesOf } from "./call-direction.ts";
import { iptables } from "./drop-packets.ts";

// Counts the messages between this node and its peers, which show the services that call each other and the links in use. The
// iptables rules only count, so no packet leaves its usual path. A TCP segment with the PSH flag counts as one message.

const chain = "CALLS";
const ways = [
  ["OUTPUT", "ORIGINAL", "-d"],
  ["INPUT", "REPLY", "-s"],
] as const;
const watched = new Set<string>();
let created: Promise<void> | undefined;

/** Counts the traffic of these addresses, in addition to earlier ones. */
export const watchCalls: AgentCalls["watch"] = async ({ peers, countsAll }) => {
  const added = peers.filter((peer) => !watched.has(peer));
  for (const peer of added) watched.add(peer);
  created ??= createChain(countsAll);
  await created;
  if (added.length === 0) return;
  for (const [, , end] of ways) await iptables(["-A", chain, end, added.join(",")]);
};

async function createChain(countsAll = false): Promise<void> {
  await iptables(["-N", chain]);
  if (countsAll) {
    await iptables(["-A", chain, "-p", "udp", "--dport", String(agentPort), "-j", "RETURN"]);
    return void (await iptables(["-I", "INPUT", "!", "-p", "icmp", "-j", chain]));
  }
  const messages = ["-p", "tcp", "--tcp-flags", "PSH", "PSH"];
  for (const [hook, direction] of ways)
    for (const match of matchesOf(direction))
      await iptables(["-A", hook, ...messages, ...match, "-j", chain]);
}

/** By the callee's address. */
export async function countCalls(): Promise<Record<string, number>> {
  const counts: Record<string, number> = {};
  const rules = await iptables(["-v", "-S", chain]);
  for (const [, peer = "", packets] of rules.matchAll(/ ([\d.]+)\/32 -c (\d+)/g))
    counts[peer] = (counts[peer] ?? 0) + Number(packets);
  return counts;
}
