import type { Clock, Request, Response } from "../../../interfaces/node-env.ts";
import { fieldsOf, isCount } from "../body-fields.ts";
import { decidePut, type PutDecision, type Stored } from "../clients/conditional-put.ts";
import { placeOf } from "../key-path.ts";

/** The server's rules. A planted bug replaces one of them. */
export type KvsrvRules = {
  /** Decides whether a put succeeds. */
  decidePut(entry: Stored | undefined, version: number): PutDecision;
  /** The version of a key after a successful put, which is the number of successful puts. */
  nextVersion(entry: Stored | undefined): number;
  /** Reads the value and version for a get. Both must come from the same write. */
  readEntry(
    entries: ReadonlyMap<string, Stored>,
    key: string,
    clock: Clock,
    done: (entry: Stored | undefined) => void,
  ): void;
  /** Stores a put that passed the version check. Nothing else may happen between the check and the store. */
  storeChecked(store: () => void, clock: Clock): void;
};

export const rules: KvsrvRules = {
  decidePut,
  nextVersion: (entry) => (entry?.version ?? 0) + 1,
  readEntry: (entries, key, _clock, done) => done(entries.get(key)),
  storeChecked: (store) => store(),
};

type Respond = (response: Response) => void;

export type KvServer = {
  /** Responds to every request, valid or not, before it returns. */
  answer(request: Request, respond: Respond): void;
  /** The number of successful puts since the start. */
  putCount(): number;
};

/**
 * A map of versioned values. A successful put increases the key's version, so a duplicate of the put is rejected. At-most-once
 * semantics therefore need no per-client state, and memory is O(keys).
 */
export function createServer(rules: KvsrvRules, clock: Clock): KvServer {
  const entries = new Map<string, Stored>();
  let putCount = 0;

  function get(key: string, respond: Respond): void {
    rules.readEntry(entries, key, clock, (entry) => {
      if (entry === undefined) return respond({ status: 404, body: { error: "ErrNoKey" } });
      respond({ status: 200, body: { value: entry.value, version: entry.version } });
    });
  }

  function put(key: string, { value, version }: Stored, respond: Respond): void {
    const entry = entries.get(key);
    const decision = rules.decidePut(entry, version);
    switch (decision) {
      case "ErrNoKey":
        respond({ status: 404, body: { error: decision } });
        return;
      case "ErrVersion":
        // The clerk uses the version to decide whether an earlier attempt of its put can still take effect.
        respond({ status: 409, body: { error: decision, version: entry?.version } });
        return;
      case "store": {
        const next = rules.nextVersion(entry);
        rules.storeChecked(() => {
          entries.set(key, { value, version: next });
          putCount += 1;
          respond({ status: 200, body: { version: next } });
        }, clock);
      }
    }
  }

  return {
    answer: (request, respond) => {
      const { key, action } = placeOf(request.path);
      if (key === null || action !== undefined) {
        return respond(badRequest("expected the path /kv/KEY, percent-encoded"));
      }
      if (request.method === "GET") return get(key, respond);
      if (request.method !== "PUT") return respond(badRequest("expected GET or PUT"));
      const { value, version } = fieldsOf(request.body);
      if (typeof value !== "string" || !isCount(version)) {
        const expected = 'expected {"value": a string, "version": an integer from 0}';
        return respond(badRequest(expected));
      }
      put(key, { value, version }, respond);
    },
    putCount: () => putCount,
  };
}

function badRequest(message: string): Response {
  return { status: 400, body: { error: "bad-request", message } };
}
