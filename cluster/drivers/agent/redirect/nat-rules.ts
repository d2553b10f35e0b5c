import type { Address } from "../../../interfaces/node-env.ts";
import { agentPort, proxyReadyPort } from "../agent-protocol.ts";
import { iptables } from "../drop-packets.ts";
import { queueTarget } from "../packet-queue.ts";

// These iptables rules redirect a service's connections to its call proxy, which reads the calls and can fail one. The proxy
// shares its address and often its user with the program, so no rule can tell their connections apart. The proxy therefore
// connects to an alias port of the callee, which a second rule translates back.

/** Above the ephemeral ports, and no common service uses them. */
export const aliasPorts: Readonly<Record<"first" | "last", number>> = {
  first: proxyReadyPort + 1,
  last: proxyReadyPort + 256,
};
export const queueNumber = 3;

export type Route = Address & { readonly listenerPort: number; readonly aliasPort: number };

const chain = "NEW_CALLS";
const changeOf = (isSet: boolean, adding = "-A"): string => (isSet ? adding : "-D");
const matchOf = (host: string, port: number) => ["-p", "tcp", "-d", host, "--dport", `${port}`];

export async function prepareRules(): Promise<void> {
  const opening = ["-p", "tcp", "--syn", "!", "--dport", `${agentPort}:${aliasPorts.last}`];
  await iptables(["-t", "mangle", "-N", chain]);
  await iptables(["-t", "mangle", "-A", "OUTPUT", ...opening, "-j", chain]);
  // The first NAT rule adds a kernel hook, which must not happen while a packet waits. This one changes nothing.
  await iptables(["-t", "nat", "-A", "OUTPUT", ...translation("127.0.0.1", agentPort)]);
  // A response from the proxy has the callee's address. Faults and counts have already met it on its way to the proxy.
  const proxied = ["-i", "lo", "-p", "tcp", "-m", "conntrack", "--ctstate", "DNAT", "-j", "ACCEPT"];
  await iptables(["-t", "mangle", "-I", "PREROUTING", ...proxied]);
  for (const table of ["mangle", "filter"])
    await iptables(["-t", table, "-I", "INPUT", ...proxied]);
}

/** Sends the first packet of each connection to these addresses to the queue, unless it has a route. */
export async function setQueued(hosts: readonly string[], isSet: boolean): Promise<void> {
  if (hosts.length === 0) return;
  const rule = [chain, "-d", hosts.join(","), ...queueTarget(queueNumber)];
  await iptables(["-t", "mangle", changeOf(isSet), ...rule]);
}

export async function setAlias(route: Omit<Route, "listenerPort">, isSet: boolean): Promise<void> {
  const rule = translation(route.host, route.aliasPort, route);
  await iptables(["-t", "nat", changeOf(isSet, "-I"), "OUTPUT", ...rule]);
}

/** The redirect comes last, so that a service mesh keeps the connections that it intercepts. */
export async function setRedirect(
  { host, port, listenerPort }: Route,
  isSet: boolean,
): Promise<void> {
  const rule = translation(host, port, { host: "127.0.0.1", port: listenerPort });
  await iptables(["-t", "nat", changeOf(isSet), "OUTPUT", ...rule]);
}

/** Spares the later connections of a route the queue. */
export async function setKnown({ host, port }: Address, isSet: boolean): Promise<void> {
  const known = [chain, ...matchOf(host, port), "-j", "RETURN"];
  await iptables(["-t", "mangle", changeOf(isSet, "-I"), ...known]);
}

function translation(host: string, port: number, to: Address = { host, port }): string[] {
  return [...matchOf(host, port), "-j", "DNAT", "--to-destination", `${to.host}:${to.port}`];
}
