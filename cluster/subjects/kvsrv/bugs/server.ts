import type { Bug } from "../../../interfaces/program.ts";
import type { KvsrvRules } from "../server.ts";

/** The server accepts a put with any version. */
export const K1: Bug<KvsrvRules> = {
  breaks: "a put is taken although its version is not the key's",
  clientMaySee: "two puts acknowledged at one version: an update is lost",
  shownBy: "clients that put onto the same key at once",
  plant: (rules) => ({
    ...rules,
    decidePut: (entry, version) => (entry === undefined && version > 0 ? "ErrNoKey" : "store"),
  }),
};

/** The version of a key starts counting at its second write. */
export const K2: Bug<KvsrvRules> = {
  breaks: "a put that creates a key leaves it at version 0 instead of 1",
  clientMaySee: "a key that has a value at version 0, and a second creation that succeeds",
  shownBy: "two clients that create one key, or a look at a key just created",
  plant: (rules) => ({
    ...rules,
    nextVersion: (entry) => (entry === undefined ? 0 : entry.version + 1),
  }),
};

/** Like any `await`, the store takes a nonzero time. */
const storeMs = 2;

/** The server handles other requests between checking a put's version and storing the value. */
export const K3: Bug<KvsrvRules> = {
  breaks: "check and store of a put are two steps, and others come between them",
  clientMaySee: "two puts acknowledged at one version: an update is lost",
  shownBy: "clients that put onto one key within the same few milliseconds",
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
  breaks: "a get returns the value of one write with the version of a later one",
  clientMaySee: "a value that never stood at the version it was read with",
  shownBy: "gets and puts of one key within the same few milliseconds",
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
