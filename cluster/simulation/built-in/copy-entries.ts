/** Captures a map's current entries for later use, much faster than copying the map. The values must be immutable. */
export function copyEntries<Key, Value>(map: ReadonlyMap<Key, Value>): () => [Key, Value][] {
  const keys = [...map.keys()];
  const values = [...map.values()];
  return () => keys.map((key, at) => [key, values[at] as Value]);
}
