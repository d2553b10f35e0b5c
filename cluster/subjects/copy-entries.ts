/** The entries that a map has now, for later; its values must never change. Many times as fast as a copy of the map. */
export function copyEntries<Key, Value>(map: ReadonlyMap<Key, Value>): () => [Key, Value][] {
  const keys = [...map.keys()];
  const values = [...map.values()];
  return () => keys.map((key, at) => [key, values[at] as Value]);
}
