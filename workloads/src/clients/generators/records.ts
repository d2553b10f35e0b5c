import type { Draws, ModelGenerator } from "./model-generator.ts";

/** Write offsets cluster around a power of two, where a system may have a block boundary. */
const writtenAround = 256;
const letters = [..."abcdefghijklmnopqrstuwxyz"];

/**
 * The `records` model. A key maps to three files: one for appends, one for writes at offsets (`KEY-blocks`), and one that is
 * created and deleted (`KEY-name`). Records vary in length and mark their start and end.
 */
export function createRecords({ rng, uniqueValue }: Draws): ModelGenerator {
  const record = (): string => `<${uniqueValue()}${rng.pick(letters).repeat(rng.int(2, 12))}>`;
  const written = new Set<string>();
  return {
    build({ f }, key) {
      if (f === "append") return { f, key, value: record() };
      if (f.startsWith("read"))
        return { f, key: written.has(key) && rng.chance(1, 3) ? `${key}-blocks` : key };
      if (f !== "write") return { f, key: `${key}-name` };
      written.add(key);
      const value = { offset: writtenAround + rng.int(-24, 8), value: record() };
      return { f, key: `${key}-blocks`, value };
    },
    finalReads(key) {
      const files = written.has(key) ? [key, `${key}-blocks`] : [key];
      return files.map((file) => ({ f: "read", key: file }));
    },
  };
}
