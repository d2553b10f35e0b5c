import type { Bug } from "../../../../interfaces/program.ts";
import type { KvsrvRules } from "../server.ts";

/** The server accepts a put with any version. */
export const K1: Bug<KvsrvRules> = {
  breaks: "a put is accepted even if its version does not match",
  clientMaySee: "a lost update",
  shownBy: "put to the same key from several clients concurrently",
  plant: (rules) => ({
    ...rules,
    decidePut: (entry, version) => (entry === undefined && version > 0 ? "ErrNoKey" : "store"),
  }),
};

/** The version of a key starts counting at its second write. */
export const K2: Bug<KvsrvRules> = {
  breaks: "a put that creates a key leaves it at version 0",
  clientMaySee: "a value at version 0, or a key created twice",
  shownBy: "create one key from two clients, or read a key that was just created",
  plant: (rules) => ({
    ...rules,
    nextVersion: (entry) => (entry === undefined ? 0 : entry.version + 1),
  }),
};

/** Like any `await`, the store takes a nonzero time. */
const storeMs = 2;

/** The server handles other requests between checking a put's version and storing the value. */
export const K3: Bug<KvsrvRules> = {
  breaks: "a put's version check and write are not atomic",
  clientMaySee: "a lost update",
  shownBy: "put to one key from several clients within a few milliseconds",
  plant: (rules) => ({
    ...rules,
    storeChecked: (store, clock) => {
      clock.setTimer(storeMs, store);
    },
  }),
};

/** Like any `await`, the read takes a nonzero time. */
const lookMs = 2;

/** A get reads the value, then the version, and a put may come between. */
export const K5: Bug<KvsrvRules> = {
  breaks: "a get returns one write's value with a later write's version",
  clientMaySee: "a value with the wrong version",
  shownBy: "get and put one key within a few milliseconds",
  plant: (rules) => ({
    ...rules,
    readEntry: (entries, key, clock, done) => {
      const value = entries.get(key)?.value;
      clock.setTimer(lookMs, () => {
        const entry = entries.get(key);
        done(entry && value !== undefined ? { ...entry, value } : entry);
      });
    },
  }),
};
