import type { Draws, ModelGenerator } from "./model-generator.ts";

/** Each element gets a few writes from different clients, and then rests, so that the final reads show which of them won. */
const contendedMax = 3;

/** The `removable-set` model. */
export function createRemovableSet({ rng, uniqueValue }: Draws): ModelGenerator {
  const recent = new Map<string, string[]>();
  return {
    build({ f }, key) {
      if (f === "read") return { f, key };
      const elements = recent.get(key) ?? [];
      if (elements.length > 0 && (f === "remove" || rng.chance(1, 3)))
        return { f, key, value: rng.pick(elements) };
      const value = uniqueValue();
      recent.set(key, [...elements, value].slice(-contendedMax));
      return { f, key, value };
    },
    forgetKey: (key) => recent.delete(key),
  };
}
