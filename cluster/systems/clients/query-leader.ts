import type { Address, NodeName } from "../../interfaces/node-env.ts";
import type { StatusProbe } from "../../interfaces/system.ts";
import { plainText } from "../../interfaces/utilities/plain-text.ts";
import type { RequestText, SystemFile } from "../system-file.ts";
import type { Connections } from "./connections.ts";
import { fillRequest, responseValues, type Values } from "./http-messages.ts";
import { probePort } from "./probe-port.ts";
import { readShards, readTerm, ShardsError } from "./read-shards.ts";
import { expired } from "./tls.ts";

/** No client writes this key. */
const probeKey = "whitewater-probe";
const unreadCharsMax = 100;

/** Requests a node's status. Without a `leader` request, a read shows whether the node responds; any response counts. */
export async function queryLeader(
  system: SystemFile,
  place: {
    readonly connections: Connections;
    readonly node: NodeName;
    readonly address: Address;
    readonly timeoutMs: number;
    /** The node's values for templates. */
    readonly values?: Values;
  },
): Promise<StatusProbe> {
  const { connections, node, address, timeoutMs } = place;
  const { leader } = system;
  const question = leader ?? readOf(system);
  if (question === null) {
    const kind = await probePort(address, timeoutMs);
    return kind === "answers" ? { kind, status: {} } : { kind };
  }
  const values = { ...place.values, node, key: probeKey };
  const request = fillRequest(question, {}, values);
  const outcome = await connections.exchange(node, address, request, timeoutMs);
  if (outcome.kind !== "answer") {
    // A response of any length counts.
    if (leader === null && outcome.hasBegun === true) return { kind: "answers", status: {} };
    const { error } = outcome;
    const why = (system.tls === null && !outcome.isMistake) || error === "timeout" ? {} : { error };
    // A frozen node accepts a connection but never completes the TLS handshake.
    const isSilent = outcome.kind === "lost" || error === "timeout";
    if (isSilent) return { kind: "silent", ...why };
    if (error !== expired) return { kind: "refused", ...why };
    return { kind: "refused", ...why, isFinal: true, place: system.placeOf(["tls"]) };
  }
  if (leader === null) return { kind: "answers", status: {} };
  const { status, text } = outcome;
  const seen = responseValues(values, outcome);
  try {
    if (outcome.reply?.error) throw new Error(text);
    if (leader.shards !== null)
      return { kind: "answers", status: { shards: readShards(leader.shards(seen)) } };
    const role = leader.isLeader?.(seen) === true ? "leader" : "follower";
    const group = leader.group === undefined ? {} : { group: leader.group };
    return { kind: "answers", status: { role, ...group, ...readTerm(leader.term?.(seen)) } };
  } catch (error) {
    const start = `${status ?? ""} ${plainText(text).slice(0, unreadCharsMax)}`.trim();
    const unread = error instanceof ShardsError ? error.message : start;
    return { kind: "silent", unread, place: leader.place };
  }
}

/**
 * The read request to probe with. Null if every operation changes state, as in a queue or a lock. Also null for line
 * protocols: a server that accepts one connection at a time would block clients while the probe's stays open.
 */
function readOf({ client, logIn, customOperations }: SystemFile): RequestText | null {
  // Such a read may need the values of a session or of earlier steps.
  if (logIn?.hasUsers || ["get", "read"].some((f) => customOperations.get(f)?.journey)) return null;
  const operations = client.kind === "http" ? client.operations : {};
  const read = operations["get"] ?? operations["read"];
  return read && "path" in read && !read.several ? read : null;
}
