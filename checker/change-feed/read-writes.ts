import { fieldsOf, isObject } from "../base/json.ts";
import { transactionFunction } from "../contracts/refuse-foreign.ts";
import type { Exchange } from "../history/exchanges.ts";
import type { Op } from "../history/history.ts";
import {
  type Change,
  type Feed,
  type Key,
  type Promises,
  refuseLine,
  revisionIn,
  type Value,
  valueIn,
  type Write,
} from "./feed.ts";

/**
 * Reads everything except the watches from the history of a change feed. A sighting is a revision in a response that changed
 * nothing. Keys whose changes must arrive in one order share a `lane`.
 */
export function readWrites(exchanges: readonly Exchange[], promises: Promises): Feed {
  const feed: Feed = {
    promises,
    keys: new Map(),
    changes: [],
    reads: [],
    sightings: [],
    watches: [],
    compactions: new Map(),
  };
  for (const { call, end } of exchanges) {
    refuseOtherKeys(call);
    if (call.f === "put" || call.f === "delete" || call.f === transactionFunction)
      addWrite(feed, { call, end, settled: Infinity });
    else if (end?.type !== "ok") continue;
    else if (call.f === "get") addRead(feed, call, end);
    else if (call.f === "compact") feed.compactions.set(fieldsOf(call.value)["before"], call);
  }
  if (!promises.isLinearizable) return feed;
  for (const { key, value, end } of feed.reads) {
    const put = key.puts.get(value);
    if (put?.outcome === "unknown") settle(put.write, end);
  }
  return feed;
}

/** The checks would take a range for a single key, and mix the transactions of different groups. */
function refuseOtherKeys(call: Op): void {
  const { f, key, value } = call;
  if (f === transactionFunction && key !== undefined)
    refuseLine(call, 'no "key", because the steps name theirs', key);
  if (f !== "get" && f !== "delete") return;
  if (Object.entries(fieldsOf(value)).some(([name, one]) => one && /prefix|range/i.test(name)))
    refuseLine(call, "a single key", value);
}

/** Notes a line that shows that the write has happened. */
export function settle(write: Write, line: Op): void {
  if (line.index > write.call.index) write.settled = Math.min(write.settled, line.index);
}

function keyOf({ keys, promises }: Feed, line: Op, name: unknown): Key {
  if (typeof name !== "string") refuseLine(line, 'a string as "key"', name);
  const known = keys.get(name);
  if (known !== undefined) return known;
  const id = keys.size;
  const lane = promises.isOrderedPerKey ? id : 0;
  const key = {
    id,
    name,
    lane,
    puts: new Map(),
    deletions: [],
    lastWrite: -1,
    lastRead: undefined,
  };
  keys.set(name, key);
  return key;
}

function addRead(feed: Feed, call: Op, end: Op): void {
  const key = keyOf(feed, call, call.key);
  if (!isObject(end.value)) refuseLine(end, '{"value": ...}', end.value);
  const read = { key, value: valueIn(end, end.value), call, end };
  const revision = revisionIn(end, end.value["revision"]);
  feed.reads.push(read);
  key.lastRead = read;
  if (!Number.isNaN(revision)) feed.sightings.push({ key, call, end, revision });
}

function addWrite(feed: Feed, write: Write): void {
  const { call, end } = write;
  const isTransaction = call.f === transactionFunction;
  const steps = isTransaction ? call.value : [[call.f, call.key, call.value]];
  if (!Array.isArray(steps) || !steps.every(Array.isArray))
    refuseLine(call, 'a list of ["put", key, value] and ["delete", key]', steps);
  const response = end?.type === "ok" ? fieldsOf(end.value) : {};
  const revision = revisionIn(end ?? call, response["revision"]);
  const from = feed.changes.length;
  for (const [at, [f, name, given]] of steps.entries()) {
    const key = keyOf(feed, call, name);
    if (at > 0 && steps.findIndex((step) => step[1] === name) < at)
      refuseLine(call, "each key once", steps);
    const value = f === "delete" ? null : uniqueValueOf(call, key, f, given);
    const changed = isTransaction ? Object(response["changed"])[at] : response["changed"];
    const outcome = outcomeOf(end, value === null ? changed : true);
    const id = feed.changes.length;
    const own = outcome === "changed" ? revision : NaN;
    const change = { id, key, value, write, outcome, revision: own, first: undefined };
    feed.changes.push(change);
    if (outcome !== "none") key.lastWrite = call.index;
    if (value !== null) key.puts.set(value, change);
    else if (outcome !== "none") key.deletions.push(change);
  }
  if (end?.type !== "ok") return;
  if (feed.promises.isLinearizable) settle(write, end);
  const own = feed.changes.slice(from);
  if (own[0] && !Number.isNaN(revision) && own.every(({ outcome }) => outcome === "none"))
    feed.sightings.push({ key: own[0].key, call, end, revision });
}

function uniqueValueOf(call: Op, key: Key, f: unknown, value: unknown): Value {
  if (f !== "put") refuseLine(call, '"put" or "delete" as a step', f);
  if ((typeof value === "string" || typeof value === "number") && !key.puts.has(value))
    return value;
  return refuseLine(call, `a string or a number that no other put of ${key.name} has`, value);
}

function outcomeOf(end: Op | null, changed: unknown): Change["outcome"] {
  if (end === null || end.type === "info") return "unknown";
  if (end.type === "fail") return "none";
  if (typeof changed === "boolean") return changed ? "changed" : "none";
  const expected = end.f === "delete" ? "true or false" : "a list with true or false for each step";
  return refuseLine(end, `"changed", which is ${expected}`, end.value);
}
