import { isDeepStrictEqual } from "node:util";
import type { Json } from "../../interfaces/node-env.ts";
import type { Rng } from "../../interfaces/utilities/rng.ts";
import { type Body, formatExactly } from "./protocol.ts";

/** Returns the response to a node's request. Calls `onStale` if the key's latest value would have given another one. */
export type Service = (request: Body, from: string, onStale?: () => void) => Body;

type Version = { readonly time: number; readonly value: Json };

/** How many of its latest states `seq-kv` may use. */
const statesMax = 32;

/**
 * Maelstrom's built-in services, by the name that nodes send to: a linearizable, a sequentially consistent and a
 * last-write-wins key-value store, and a timestamp oracle. Faults do not affect them.
 */
export function createServices(rng: Rng): ReadonlyMap<string, Service> {
  return new Map([
    ["lin-kv", orderedStore(rng.fork("lin-kv"), 1)],
    ["seq-kv", orderedStore(rng.fork("seq-kv"), statesMax)],
    ["lww-kv", lastWriteWins(rng.fork("lww-kv"))],
    ["lin-tso", timestamps()],
  ]);
}

/** Applies a request to a key's value, which is undefined if the key is missing. */
function apply(request: Body, current: Json | undefined): { response: Body; written?: Json } {
  const { type, value = null, from = null, to = null, create_if_not_exists: mayCreate } = request;
  if (type === "write") return { response: { type: "write_ok" }, written: value };
  if (type !== "read" && type !== "cas") return { response: unsupported(request) };
  if (current === undefined && !(type === "cas" && mayCreate))
    return { response: { type: "error", code: 20, text: "key does not exist" } };
  if (type === "read") return { response: { type: "read_ok", value: current } };
  if (current === undefined || isDeepStrictEqual(current, from))
    return { response: { type: "cas_ok" }, written: to };
  const text = `current value ${formatExactly(current)} is not ${formatExactly(from)}`;
  return { response: { type: "error", code: 22, text } };
}

function unsupported({ type }: Body): Body {
  return { type: "error", code: 10, text: `this service has no request ${formatExactly(type)}` };
}

/** A request that changes nothing may use any of the latest `states` states, but none older than its sender has seen. */
function orderedStore(rng: Rng, states: number): Service {
  const versions = new Map<string, Version[]>();
  const seen = new Map<string, number>();
  let latest = 0;
  return (request, from, onStale) => {
    const key = formatExactly(request["key"]);
    const history = versions.get(key) ?? [];
    const chosen = rng.int(Math.max(seen.get(from) ?? 0, latest - states + 1), latest);
    const old = history.findLast(({ time }) => time <= chosen)?.value;
    const stale = apply(request, old);
    const { response, written } = apply(request, history.at(-1)?.value);
    if (stale.written === undefined || isDeepStrictEqual(stale.written, old)) {
      seen.set(from, chosen);
      if (onStale && !isDeepStrictEqual(stale.response, response)) onStale();
      return stale.response;
    }
    seen.set(from, ++latest);
    if (written !== undefined)
      versions.set(key, [...history, { time: latest, value: written }].slice(-states));
    return response;
  };
}

/** Two replicas with Lamport clocks. Each request goes to one of them, and they sometimes merge. */
function lastWriteWins(rng: Rng): Service {
  const replicas = [0, 1].map(() => ({
    clock: 0,
    values: new Map<string, Version>(),
    unsent: new Map<string, Version>(),
  }));
  const latest = new Map<string, Json>();
  return (given, _from, onStale) => {
    const request: Body = { ...given, create_if_not_exists: false };
    const [source, target] = [rng.pick(replicas), rng.pick(replicas)];
    if (source !== target) {
      target.clock = Math.max(target.clock, source.clock);
      for (const [key, version] of source.unsent)
        if (version.time > (target.values.get(key)?.time ?? 0)) target.values.set(key, version);
      source.unsent.clear();
    }
    const replica = rng.pick(replicas);
    const key = formatExactly(request["key"]);
    const current = replica.values.get(key)?.value;
    const { response, written } = apply(request, current);
    if (onStale && !isDeepStrictEqual(response, apply(request, latest.get(key)).response))
      onStale();
    if (written !== undefined) {
      latest.set(key, written);
      // The fraction breaks ties, so that the replicas converge.
      const version = { time: ++replica.clock + replicas.indexOf(replica) / 2, value: written };
      replica.values.set(key, version);
      replica.unsent.set(key, version);
    }
    return response;
  };
}

function timestamps(): Service {
  let next = 0;
  return (request) =>
    request["type"] === "ts" ? { type: "ts_ok", ts: next++ } : unsupported(request);
}
