import { existsSync } from "node:fs";
import type { AgentCalls } from "./agent-protocol.ts";
import { iptables } from "./drop-packets.ts";

// Docker publishes no ports on an internal network, and a remote client's responses need the default route. The pod therefore
// keeps its route, and these rules close it. No fault changes them, and the node lacks the capability to do so.

const chain = "INTERNAL";
/** Some stores find their peers by multicast or broadcast, which the host does not forward. */
const linkLocal = "224.0.0.0/4,255.255.255.255";
/** A packet for the call proxy still has its original interface here. */
const redirected = "127.0.0.1";

export const isolate: AgentCalls["isolate"] = async ({ subnet }) => {
  await iptables(["-N", chain]);
  // Not ACCEPT, because later rules count the calls.
  await iptables(["-A", chain, "-d", `${subnet},${linkLocal},${redirected}`, "-j", "RETURN"]);
  await iptables(["-A", chain, "-m", "conntrack", "--ctdir", "REPLY", "-j", "RETURN"]);
  await iptables(["-A", chain, "-j", "REJECT", "--reject-with", "icmp-net-unreachable"]);
  await iptables(["-I", "OUTPUT", "!", "-o", "lo", "-j", chain]);
  // The run's network has only IPv4.
  if (existsSync("/proc/net/if_inet6"))
    await iptables(["-I", "OUTPUT", "!", "-o", "lo", "-j", "DROP"], "ip6tables");
};
