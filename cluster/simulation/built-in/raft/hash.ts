import type { Json } from "../../../interfaces/node-env.ts";

/**
 * Hashes a string (MurmurHash3's mixing over UTF-16 units), only for comparing traces. The hash has 31 bits, because the
 * JavaScript engine stores a small integer without allocating.
 */
export function hashText(text: string, seed: number): number {
  let hash = seed ^ text.length;
  for (let at = 0; at < text.length; at++) {
    hash = Math.imul(hash ^ text.charCodeAt(at), 0xcc9e2d51);
    hash = (hash << 13) | (hash >>> 19);
  }
  hash = Math.imul(hash ^ (hash >>> 16), 0x85ebca6b);
  hash = Math.imul(hash ^ (hash >>> 13), 0xc2b2ae35);
  return (hash ^ (hash >>> 16)) >>> 1;
}

/** Hashes a JSON value. Equal values have equal hashes if their fields are in the same order. */
export function hashJson(value: Json, seed: number): number {
  if (typeof value !== "object" || value === null) return hashText(String(value), seed);
  let hash = seed;
  if (Array.isArray(value)) {
    for (let at = 0; at < value.length; at++)
      hash = hashJson(value[at], hashText(String(at), hash));
    return hashText("", hash);
  }
  const fields = value as { readonly [key: string]: Json | undefined };
  for (const key in fields) {
    const field = fields[key];
    if (field !== undefined) hash = hashJson(field, hashText(key, hash));
  }
  // Hash an end marker. Otherwise, an inner object's fields would be indistinguishable from the outer object's.
  return hashText("", hash);
}
