import type { Json } from "../../cluster/interfaces/node-env.ts";
import type { Rng } from "../../cluster/interfaces/utilities/rng.ts";
import type { Range } from "../plan/nemesis-spec.ts";
import { drawEntry, orListOf } from "./draw-words.ts";

/** JSON Schemas and random choice for numeric parameters. The schemas describe the YAML form. */

const number = "-?[0-9]+(\\.[0-9]+)?";

function drawn(title: string, pattern: string): object {
  return orListOf(title, { title, type: "string", pattern: `^${pattern}(\\.\\.${pattern})?$` });
}

export const signedDurationSchema: object = drawn(
  "a duration such as -90s, or a range such as -90s..90s",
  `${number}(ms|s|m|h)`,
);

export const durationSchema: object = drawn(
  "a duration such as 50ms, or a range such as 10ms..200ms",
  "[0-9]+(\\.[0-9]+)?(ms|s|m|h)",
);

export const shareSchema: object = drawn(
  "a percentage such as 5%, or a range such as 5%..20%",
  "(100|[0-9]{1,2}(\\.[0-9])?)%",
);

export const rateSchema: object = {
  title: "a factor such as 2, or a range such as 0.5..2",
  anyOf: [
    { type: "number", exclusiveMinimum: 0 },
    { type: "string", pattern: "^[0-9]+(\\.[0-9]+)?\\.\\.[0-9]+(\\.[0-9]+)?$" },
    { type: "array", minItems: 1, items: { type: "number", exclusiveMinimum: 0 } },
  ],
};

/** The schema of a resolved amount, such as milliseconds. */
export const amountSchema: object = { type: "number", minimum: 0 };
/** The schema of a resolved probability, in thousandths. */
export const permilleSchema: object = { type: "number", minimum: 0, maximum: 1000 };

/**
 * Resolves a parameter that is a number, an inclusive range `{ from, to }`, or a list of these. Random values are multiples of
 * 1 / `stepsPerUnit`, so that the choice does not depend on floating point.
 */
export function drawNumber(
  value: Json | undefined,
  rng: Rng,
  fallback: number,
  stepsPerUnit = 1,
): number {
  const entry = drawEntry(value, rng);
  if (typeof entry === "number") return entry;
  const { from, to } = rangeIn(entry) ?? { from: fallback, to: fallback };
  const steps = [from, to].map((bound) => Math.round(bound * stepsPerUnit));
  return rng.int(Math.min(...steps), Math.max(...steps)) / stepsPerUnit;
}

/** Returns the value if it is a numeric range. */
export function rangeIn(value: Json | undefined): Range | undefined {
  if (typeof value !== "object" || value === null || Array.isArray(value)) return undefined;
  const { from, to } = value as Partial<Range>;
  return typeof from === "number" && typeof to === "number" ? { from, to } : undefined;
}
