import type { Json } from "../../cluster/interfaces/node-env.ts";
import type { Rng } from "../../cluster/interfaces/utilities/rng.ts";

/** Picks one entry if the parameter is a list. Other values are returned unchanged. */
export function drawEntry(value: Json | undefined, rng: Rng): Json | undefined {
  return Array.isArray(value) && value.length > 0 ? rng.pick(value as readonly Json[]) : value;
}

/** Resolves a parameter that is one of `words` or a list of them. If it is absent, picks any of `words`. */
export function drawWord<Word extends string>(
  value: Json | undefined,
  words: readonly Word[],
  rng: Rng,
): Word {
  const entry = drawEntry(value ?? words, rng);
  return words.find((word) => word === entry) ?? rng.pick(words);
}

/** JSON Schema of a parameter for `drawWord`. */
export function wordsSchema(words: readonly string[]): object {
  return orListOf(`${words.join(", ")}, or a list of these to choose from`, { enum: words });
}

/** JSON Schema of a parameter for `drawEntry`. */
export function orListOf(title: string, one: object, entry: object = one): object {
  return { title, anyOf: [one, { type: "array", minItems: 1, items: entry }] };
}
