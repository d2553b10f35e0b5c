import type { Json } from "../../../cluster/interfaces/node-env.ts";
import { durationText } from "../../../cluster/interfaces/timeouts.ts";
import { mapValues } from "../../../cluster/interfaces/utilities/callbacks.ts";
import type { Observation } from "../../../nemesis/fault.ts";
import type { Range } from "../../../nemesis/plan/nemesis-spec.ts";
import { isSubset } from "../../../nemesis/targets/subsets.ts";

/**
 * Parses values with units, as written in YAML files: `500ms`, `2s..8s`, `400/s`, `10%`, `0.5..2`.
 *
 * Durations become milliseconds, rates become operations per second, and percentages become thousandths (`permille`).
 */
const number = "[0-9]+(\\.[0-9]+)?";
const duration = `${number}(ms|s|m|h)`;
export const durationPattern: string = `^${duration}$`;
export const durationRangePattern: string = `^${duration}(\\.\\.${duration})?$`;
/** Above zero. With more decimals, the time between two operations could exceed what a timer can wait. */
export const positiveRate: string = "(?=[0-9.]*[1-9])(0|[1-9][0-9]*)(\\.[0-9]{1,4})?/s";
export const ratePattern: string = `^${positiveRate}$`;

const msPerUnit = { ms: 1, s: 1000, m: 60_000, h: 3_600_000 } as const;
const scalarPattern = /^(-?[0-9]+(?:\.[0-9]+)?)(ms|s|m|h|%)?$/;

/** `text` matches `durationPattern`. Rounded to whole milliseconds. */
export function parseDurationMs(text: string): number {
  return parseScalar(text)?.value ?? Number.NaN;
}

/** Like `parseDurationMs`, but without rounding, because script times have nanosecond precision. */
export function parseExactMs(text: string): number {
  const [, digits, unit] = scalarPattern.exec(text) ?? [];
  return Number(digits) * msPerUnit[unit as keyof typeof msPerUnit];
}

/** `text` matches `durationRangePattern`. A single duration gives a range with equal ends. */
export function parseDurationRange(text: string): Range {
  const [from = "", to = from] = text.split("..");
  return { from: parseDurationMs(from), to: parseDurationMs(to) };
}

/** `text` matches `ratePattern`. */
export function parseRate(text: string): number {
  return Number.parseFloat(text);
}

/** Parses an unvalidated value. Returns undefined unless it is a string that matches the pattern. */
function ifValid<Result>(pattern: string, parse: (text: string) => Result) {
  const valid = new RegExp(pattern);
  return (value: unknown) =>
    typeof value === "string" && valid.test(value) ? parse(value) : undefined;
}

type Parser<Result> = (value: unknown) => Result | undefined;
export const durationIn: Parser<number> = ifValid(durationPattern, parseDurationMs);
export const durationRangeIn: Parser<Range> = ifValid(durationRangePattern, parseDurationRange);
export const rateIn: Parser<number> = ifValid(ratePattern, parseRate);

/**
 * Converts a fault parameter for the fault's code. Strings with a unit become numbers, `a..b` becomes a `Range`, and lists and
 * mappings are converted recursively. Other values are unchanged.
 */
export function parseParameter(value: Json): Json {
  if (typeof value === "string") return parseQuantity(value) ?? value;
  if (Array.isArray(value)) return value.map(parseParameter);
  // A zone may be called `1h`, and a shard `0..5460`.
  if (value === null || typeof value !== "object" || isSubset(value)) return value;
  return mapValues(value as Observation, (part) => parseParameter(part ?? null));
}

function parseQuantity(text: string): number | Range | undefined {
  const [first = "", second, ...rest] = text.split("..");
  const from = parseScalar(first);
  if (second === undefined) return from?.unit === undefined ? undefined : from.value;
  const to = parseScalar(second);
  if (rest.length > 0 || from === undefined || to === undefined) return undefined;
  return { from: from.value, to: to.value };
}

type Scalar = { readonly value: number; readonly unit: string | undefined };

function parseScalar(text: string): Scalar | undefined {
  const [, digits, unit] = scalarPattern.exec(text) ?? [];
  if (digits === undefined) return undefined;
  const value = Number(digits);
  if (unit === undefined) return { value, unit };
  if (unit === "%") return { value: Math.round(value * 10), unit };
  return { value: Math.round(value * msPerUnit[unit as keyof typeof msPerUnit]), unit };
}

export const formatDuration: (ms: number) => string = durationText;

export function formatDurationRange({ from, to }: Range): string {
  return from === to ? formatDuration(from) : `${formatDuration(from)}..${formatDuration(to)}`;
}
