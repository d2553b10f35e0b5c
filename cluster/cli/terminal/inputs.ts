import { durationPattern, parseDurationMs } from "../../../workloads/src/yaml/units.ts";
import { InputError } from "../../interfaces/errors.ts";
import { formatCount } from "../../interfaces/utilities/format-count.ts";
import { seedMax } from "../../interfaces/utilities/rng.ts";

/** Parses a duration flag into milliseconds. */
export function parseTime(flag: string, text: string, example: string): number {
  if (new RegExp(durationPattern).test(text)) return parseDurationMs(text);
  throw new InputError(`${flag} takes a duration with a unit, such as ${example}, got ${text}`);
}

/** Parses an integer flag in `from..to`. */
export function parseInteger(flag: string, text: string, from: number, to: number): number {
  const value = /^-?\d+$/.test(text) ? Number(text) : Number.NaN;
  if (value >= from && value <= to) return value;
  throw new InputError(`${flag} takes a whole number in ${from}..${to}, got ${text}`);
}

/** Parses `--budget` into milliseconds. Without any time, a command would test nothing and still pass. */
export function parseBudget(text: string, example: string): number {
  const budgetMs = parseTime("--budget", text, example);
  if (budgetMs > 0) return budgetMs;
  throw new InputError(`--budget must be greater than zero, such as ${example}, got ${text}`);
}

export function parseJobs(text: string | undefined): number | undefined {
  return text === undefined ? undefined : parseInteger("--jobs", text, 1, 256);
}

export const variantFlag = [
  "--variant <values>",
  "values for the system file's `variants`, such as reads=serializable,nodes=5 (default: the first value of each dimension)",
] as const;

const seedsMax = 10_000_000;

export function parseSeeds(text: string): { readonly from: number; readonly to: number } {
  const [, first, last] = /^(\d+)\.\.(\d+)$/.exec(text) ?? [];
  const expected = `--seeds must be an ascending range such as 1..200, within 0..${seedMax}`;
  const [from, to] = [Number(first), Number(last)];
  if (first === undefined || from > to || to > seedMax)
    throw new InputError(`${expected}, got ${text}`);
  if (to - from >= seedsMax)
    throw new InputError(`--seeds must cover at most ${formatCount(seedsMax)} seeds, got ${text}`);
  return { from, to };
}
