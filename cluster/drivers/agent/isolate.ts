import { execFileSync } from "node:child_process";
import { createSocket } from "node:dgram";
import { once } from "node:events";
import { existsSync } from "node:fs";
import { type AgentCalls, outsideResolver } from "./agent-protocol.ts";

// Docker publishes no ports on an internal network, and a remote client's responses need the default route. The pod therefore
// keeps its route, and these rules close it. No fault changes them, and the node lacks the capability to do so.

/** Some stores find their peers by multicast or broadcast, which the host does not forward. */
const linkLocal = "224.0.0.0/4,255.255.255.255";
/** A packet for the call proxy still has its original interface here. */
const redirected = "127.0.0.1";
const reject = "REJECT --reject-with icmp-net-unreachable";

export const isolate: AgentCalls["isolate"] = async ({ subnet, gateway, resolvesAtGateway }) => {
  const resolver = `127.0.0.1:${await denyAllNames()}`;
  addRules("iptables-restore", [
    // The system itself may need port 53.
    "*nat",
    `-I OUTPUT -d ${outsideResolver} -p udp --dport 53 -j DNAT --to-destination ${resolver}`,
    "COMMIT",
    // Allowed packets RETURN, because later rules count the calls.
    "*filter",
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
    addRules("ip6tables-restore", ["*filter", "-I OUTPUT ! -o lo -j DROP"]);
};

/** Responds to each DNS query that its name does not exist. Without a response, a lookup takes 10 s. Returns the port. */
async function denyAllNames(): Promise<number> {
  const server = createSocket("udp4", (query, { address, port }) => {
    if (query.length < 12) return;
    query.writeUInt16BE(0x8183, 2);
    server.send(query, port, address, () => {});
  });
  await once(server.unref().bind(0, "127.0.0.1"), "listening");
  return server.address().port;
}

/** Adds all rules with one process, because every start waits for them. */
function addRules(program: string, rules: readonly string[]): void {
  const input = [...rules, "COMMIT", ""].join("\n");
  execFileSync(program, ["--wait", "--noflush"], { input, stdio: "pipe" });
}
