import { execFileSync } from "node:child_process";
import { existsSync } from "node:fs";
import type { AgentCalls } from "./agent-protocol.ts";

// Docker publishes no ports on an internal network, and a remote client's responses need the default route. The pod therefore
// keeps its route, and these rules close it. No fault changes them, and the node lacks the capability to do so.

/** Some stores find their peers by multicast or broadcast, which the host does not forward. */
const linkLocal = "224.0.0.0/4,255.255.255.255";
/** A packet for the call proxy still has its original interface here. */
const redirected = "127.0.0.1";
const reject = "REJECT --reject-with icmp-net-unreachable";

export const isolate: AgentCalls["isolate"] = async ({ subnet, gateway, resolvesAtGateway }) => {
  // Allowed packets RETURN, because later rules count the calls.
  addRules("iptables-restore", [
    ":INTERNAL - [0:0]",
    // Only a SYN opens a connection. Connection tracking may lose one that a fault has disturbed.
    "-A INTERNAL -p tcp ! --syn -j RETURN",
    "-A INTERNAL -m conntrack --ctdir REPLY -j RETURN",
    ...(resolvesAtGateway ? [`-A INTERNAL -d ${gateway} -p udp --dport 53 -j RETURN`] : []),
    // The gateway is the Docker host.
    `-A INTERNAL -d ${gateway} -j ${reject}`,
    `-A INTERNAL -d ${subnet},${linkLocal},${redirected} -j RETURN`,
    `-A INTERNAL -j ${reject}`,
    "-I OUTPUT ! -o lo -j INTERNAL",
  ]);
  // The run's network has only IPv4.
  if (existsSync("/proc/net/if_inet6"))
    addRules("ip6tables-restore", ["-I OUTPUT ! -o lo -j DROP"]);
};

/** Adds all rules with one process, because every start waits for them. */
function addRules(program: string, rules: readonly string[]): void {
  const input = ["*filter", ...rules, "COMMIT", ""].join("\n");
  execFileSync(program, ["--wait", "--noflush"], { input, stdio: "pipe" });
}
