import { Resolver } from "node:dns/promises";
import type { LookupFailure } from "../../interfaces/names.ts";
import { scaled } from "../../interfaces/utilities/timeout-scale.ts";
import type { AgentCalls } from "./agent-protocol.ts";
import { asNxdomain, withTtl } from "./dns-response.ts";
import { iptables } from "./drop-packets.ts";
import { openPacketQueue, type Packet, type PacketQueue, queueTarget } from "./packet-queue.ts";

// The `dns` fault drops or rewrites the responses to a node's lookups. A redirect of the queries would miss a resolver that
// keeps its socket, as nginx does.

const queueNumber = 4;
const responseBytesMax = 4096;
/** The default of CoreDNS for Kubernetes. */
const ttlSeconds = 5;
/** Docker translates port 53 to a random one. */
const responses = ["-m", "conntrack", "--ctorigdstport", "53", "--ctdir", "REPLY"];
const results: Readonly<Record<string, LookupFailure>> = {
  ENOTFOUND: "nxdomain",
  ETIMEOUT: "timeout",
  ECANCELLED: "timeout",
};

let queue: PacketQueue | undefined;
let failure: LookupFailure | null = null;
let [shortensTtls, hasRule] = [false, false];
let failed = 0;
/** Only the probe looks this name up. */
let probedName: string | undefined;

export function failLookups(next: LookupFailure | null): Promise<void> {
  failure = next;
  return updateRule();
}

/** Docker's records last 600 s, so a correct resolver would keep an old address for that long. */
export function shortenTtls(): Promise<void> {
  shortensTtls = true;
  return updateRule();
}

async function updateRule(): Promise<void> {
  queue ??= await openPacketQueue(queueNumber, receive, responseBytesMax);
  const rule = ["PREROUTING", ...responses, ...queueTarget(queueNumber)];
  const needsRule = shortensTtls || failure !== null;
  if (needsRule !== hasRule) await iptables(["-t", "mangle", hasRule ? "-D" : "-I", ...rule]);
  hasRule = needsRule;
}

/** A lookup over TCP always times out. */
function receive({ id, head }: Packet): void {
  const isProbe = probedName && head.toString("latin1").toLowerCase().includes(probedName);
  if (failure !== null && !isProbe) failed += 1;
  // Byte 9 of the IP header is the protocol, and 17 is UDP.
  if (head[9] !== 17 || failure === "timeout") queue?.decide(id, failure === null);
  else queue?.decide(id, true, failure ? asNxdomain(head) : withTtl(head, ttlSeconds));
}

export const probeLookups: AgentCalls["probeLookups"] = async ({ name }) => {
  probedName = name;
  const result = await lookUp({ name }).then(
    () => "resolved",
    ({ code }) => results[code] ?? String(code),
  );
  return { result, isSet: failure !== null, failed };
};

export const lookUp: AgentCalls["lookUp"] = ({ name }) => {
  // A new resolver has no cache. Node checks its own timeout only once a second.
  const resolver = new Resolver({ tries: 1 });
  const timer = setTimeout(() => resolver.cancel(), scaled(500));
  return resolver.resolve4(name).finally(() => clearTimeout(timer));
};
