/** Versions count the writes of a key, from 1. */
export type Stored = { readonly value: string; readonly version: number };

/** The result of a conditional put. */
export type PutDecision = "store" | "ErrVersion" | "ErrNoKey";

/** A put with version 0 creates an absent key. For an existing key, the put must name the current version. */
export function decidePut(stored: Stored | undefined, version: number): PutDecision {
  if (stored === undefined) return version === 0 ? "store" : "ErrNoKey";
  return stored.version === version ? "store" : "ErrVersion";
}
