import { isMapping, listIn, mappingIn } from "../../../workloads/src/yaml/yaml-source.ts";
import type { Client } from "../../interfaces/system.ts";

type Rename = (key: unknown) => string;

/** Wraps a client to prefix its keys and consumer groups in the store, wherever they appear. The history omits the prefix. */
export function withKeyPrefix(client: Client, prefix: string): Client {
  const add: Rename = (key) => prefix + key;
  const remove: Rename = (key) => String(key).replace(prefix, "");
  return {
    ...client,
    invoke(invocation, done) {
      const { f, key, custom } = invocation;
      const within = <Line extends { value?: unknown }>(line: Line, rename: Rename): Line =>
        custom || !line.value ? line : { ...line, value: renamed(f, line.value, rename) };
      // Only the response to a poll has keys.
      const request = f === "poll" ? invocation : within(invocation, add);
      const sent = { ...request, ...(key !== undefined && { key: add(key) }) };
      client.invoke(sent, (completion) => {
        const { value } = completion;
        const isOfFeed = !custom && f === "poll" && Array.isArray(value);
        done(
          isOfFeed
            ? { ...completion, value: ownEvents(value, prefix) }
            : within(completion, remove),
        );
      });
    },
  };
}

/** A watch also receives the changes of other people's keys. */
function ownEvents(events: readonly unknown[], prefix: string): unknown[] {
  return events.flatMap((event) => {
    const { key } = mappingIn(event);
    if (typeof key !== "string") return [event];
    return key.startsWith(prefix) ? { ...mappingIn(event), key: key.slice(prefix.length) } : [];
  });
}

/** A malformed value is left unchanged, for the checker to reject. */
function renamed(f: string, value: unknown, rename: Rename): unknown {
  if (f === "poll") return withKeys(value, rename);
  if (f === "txn" && Array.isArray(value)) {
    return value.map((step) =>
      listIn(step).length < 2
        ? step
        : step.with(1, step[0] === "poll" ? withKeys(step[1], rename) : rename(step[1])),
    );
  }
  if (!isMapping(value) || !["assign", "subscribe", "commit", "committed"].includes(f))
    return value;
  const { keys, group, offsets } = value;
  return {
    ...value,
    ...(Array.isArray(keys) && { keys: keys.map(rename) }),
    ...(group !== undefined && { group: rename(group) }),
    ...(offsets !== undefined && { offsets: withKeys(offsets, rename) }),
  };
}

function withKeys(value: unknown, rename: Rename): unknown {
  if (!isMapping(value)) return value;
  return Object.fromEntries(Object.entries(value).map(([key, one]) => [rename(key), one]));
}
