import { execFile } from "node:child_process";
import { promisify } from "node:util";
import type { AgentCalls } from "./agent-protocol.ts";

// The iptables rules of partitions and of `cut-api`. They apply in the node's network namespace, so it never sees dropped
// packets.

const dropped = new Set<string>();

/** Starts or stops dropping all packets from these addresses. */
export async function setDropped(sources: readonly string[], isDropped: boolean): Promise<void> {
  const changed = [...new Set(sources)].filter((source) => dropped.has(source) !== isDropped);
  if (changed.length === 0) return;
  await iptables([isDropped ? "-A" : "-D", "INPUT", "-s", changed.join(","), "-j", "DROP"]);
  for (const source of changed) {
    if (isDropped) dropped.add(source);
    else dropped.delete(source);
  }
}

/** A program sees an error if its own datagram is dropped here, so the receiver drops those that it can recognize. */
export async function setMuted(to: readonly string[], isSet: boolean): Promise<void> {
  const rule = [isSet ? "-A" : "-D", "OUTPUT", "-d", to.join(","), "-j", "DROP"];
  await iptables([...rule, "-p", "tcp"]);
  await iptables([...rule, "-p", "udp", "-m", "conntrack", "--ctdir", "REPLY"]);
}

export const setSevered: AgentCalls["sever"] = async ({ host, port, isSet }) => {
  const [change, drop] = [isSet ? "-A" : "-D", ["-j", "DROP", "-p", "tcp"]];
  await iptables([change, "OUTPUT", ...drop, "-d", host, "--dport", String(port)]);
  await iptables([change, "INPUT", ...drop, "-s", host, "--sport", String(port)]);
};

/** Rejects if iptables does not work. */
export function requireFirewall(): Promise<unknown> {
  return iptables(["-S", "INPUT"]);
}

/** Resolves with the output of iptables, or rejects with its error message. */
export async function iptables(args: readonly string[], program = "iptables"): Promise<string> {
  return (await promisify(execFile)(program, ["-w", ...args])).stdout;
}
