import { execFile } from "node:child_process";
import { networkInterfaces } from "node:os";
import { promisify } from "node:util";
import { type AgentCalls, agentPort } from "./agent-protocol.ts";
import { iptables } from "./drop-packets.ts";

// The agent's calls for the `new-address` fault. `forward` runs in a front: a container with a constant address, which passes
// the clients' packets on to a node that moves. Its first call adds the rule, and later calls replace it.

const run = promisify(execFile);
let isForwarding = false;

export const forward: AgentCalls["forward"] = async ({ to }) => {
  const nat = (...rule: string[]) => iptables(["-t", "nat", ...rule]);
  if (!isForwarding) {
    await nat("-A", "POSTROUTING", "!", "-o", "lo", "-j", "MASQUERADE");
    await nat("-A", "PREROUTING", "-p", "tcp", "--dport", `${agentPort}`, "-j", "RETURN");
  }
  await nat(isForwarding ? "-R" : "-I", "PREROUTING", "2", "-j", "DNAT", "--to-destination", to);
  // The kernel would keep sending open connections to the old address.
  if (isForwarding) await run("conntrack", ["-F"]);
  isForwarding = true;
};

export const readInterface: AgentCalls["readInterface"] = async () => {
  for (const [name, all] of Object.entries(networkInterfaces())) {
    const own = all?.find(({ internal, family }) => !internal && family === "IPv4");
    if (own !== undefined) return { name, address: own.address, mac: own.mac };
  }
  throw new Error("the pod has no address");
};

export const renameInterface: AgentCalls["renameInterface"] = async ({ from, to }) => {
  if (from === to) return;
  // Before Linux 6.2, an interface must be down for this, and so loses its default route.
  const gateway = /via (\S+)/.exec((await run("ip", ["route", "show", "default"])).stdout)?.[1];
  await run("ip", ["link", "set", from, "down"]);
  await run("ip", ["link", "set", from, "name", to, "up"]);
  if (gateway !== undefined) await run("ip", ["route", "replace", "default", "via", gateway]);
};
