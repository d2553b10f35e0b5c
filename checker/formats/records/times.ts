import { refuse } from "../../base/errors.ts";
import { shown } from "../op-fields.ts";

type Unit = "nanoseconds" | "microseconds" | "milliseconds" | "seconds";
const units: Readonly<Record<Unit, { readonly ns: bigint; readonly pattern: RegExp }>> = {
  nanoseconds: { ns: 1n, pattern: /^(?:ns|nanos)$/ },
  microseconds: { ns: 10n ** 3n, pattern: /^(?:[uµμ]s|micros)$/ },
  milliseconds: { ns: 10n ** 6n, pattern: /^(?:ms|millis)$/ },
  seconds: { ns: 10n ** 9n, pattern: /^(?:s|secs?|seconds)$/ },
};
const unitNames = Object.keys(units) as Unit[];

/** A time as it was written. `billionths` of its unit keep both 19-digit integers and fractions exact. */
export type Time = {
  readonly billionths: bigint;
  readonly unit: Unit | "date" | "local date" | null;
  readonly text: string;
  readonly line: number;
};
export type Interval = { readonly call: Time; readonly return: Time | null };

const billion = 10n ** 9n;
const number = /^([+-]?)(\d*)(?:\.(\d*))?(?:e([+-]?\d{1,2}))?\s*([a-zµμ]*)$/;
const date = /^(\d{4}-\d\d-\d\d)[t ](\d\d:\d\d:\d\d)(?:[.,](\d+))? ?(z|utc|[+-]\d\d(?::?\d\d)?)?$/;
/** How recorders write "never". The long numbers are the largest 64-bit integers. */
const noReturn =
  /^(?:|-|-1|null|nil|none|nan|n\/?a|\+?inf(?:inity)?|9223372036854775807|18446744073709551615)$/i;

export function isNoReturn(cell: unknown): boolean {
  return noReturn.test(String(cell ?? ""));
}

/** The unit at the end of a column's name, as in `start_ms`, `startMs` or `Start (ms)`. */
export function unitOfColumn(name: string): Unit | null {
  const words = name.replace(/(?<=[a-z])(?=[A-Z])/g, " ").match(/\p{L}+/gu) ?? [];
  return unitOf(words.at(-1)?.toLowerCase() ?? "");
}

function unitOf(word: string): Unit | null {
  return unitNames.find((name) => name === word || units[name].pattern.test(word)) ?? null;
}

/** Parses a number, a number with a unit, or an ISO 8601 date. Throws `HistoryError`. */
export function parseTime(cell: unknown, columnUnit: Unit | null, line: number): Time {
  const text = typeof cell === "string" || typeof cell === "number" ? String(cell).trim() : "";
  const [, day, clock, part = "", zone] = date.exec(text.toLowerCase()) ?? [];
  const offset = /\d/.test(zone ?? "") ? zone?.replace(":", "").padEnd(5, "0") : "Z";
  const ms = day === undefined ? NaN : Date.parse(`${day}T${clock}${offset}`);
  if (!Number.isNaN(ms)) {
    const billionths = BigInt(ms) * 10n ** 6n + BigInt(part.padEnd(9, "0").slice(0, 9));
    return { billionths, unit: zone === undefined ? "local date" : "date", text, line };
  }
  const [, sign, whole = "", fraction = "", exponent = 0, word = ""] =
    number.exec(text.toLowerCase()) ?? [];
  const unit = word === "" ? columnUnit : unitOf(word);
  if (whole + fraction === "" || (word !== "" && unit === null)) {
    const expected = "a time such as 1250, 1.25s or 2024-05-01T12:00:01.250Z";
    refuse(line, `expected ${expected}, got ${shown(cell ?? undefined)}`);
  }
  const shift = 9 + Number(exponent) - fraction.length;
  const [digits, scale] = [BigInt(sign + whole + fraction), 10n ** BigInt(Math.abs(shift))];
  return { billionths: shift < 0 ? digits / scale : digits * scale, unit, text, line };
}

/** The unit in which a number is a date from 2001 to 2039, if there is one. */
function epochUnit({ billionths }: Time): Unit | undefined {
  return unitNames.find((name) => {
    const seconds = (Number(billionths) * Number(units[name].ns)) / 1e18;
    return seconds >= 1e9 && seconds < 2.2e9;
  });
}

/** The clock of a whole file. */
export type Clock = {
  /** Says how the times were read. */
  readonly description: string;
  /** Nanoseconds since the first call. */
  readonly nsOf: (time: Time) => number;
};

/** Finds the unit of a file's times. Throws `HistoryError` if they are not comparable, or a return precedes its call. */
export function clockOf(intervals: readonly Interval[]): Clock {
  const times = intervals.flatMap(({ call, return: end }) => (end === null ? [call] : [call, end]));
  const kindOf = ({ unit }: Time): string =>
    unit === null ? "a number without a unit" : (kinds[unit] ?? "a number with a unit");
  refuseMixed(times, kindOf);
  const isBare = times[0]?.unit === null;
  const isEpoch = isBare && times.every((time) => epochUnit(time) !== undefined);
  if (isEpoch) refuseMixed(times, (time) => `in ${epochUnit(time)} since 1970`);
  else if (isBare) refuseScaledReturns(intervals);
  const hasFraction = times.some(({ billionths }) => billionths % billion !== 0n);
  const guess = hasFraction ? "seconds" : "nanoseconds";
  const bare = (isEpoch && times[0] !== undefined && epochUnit(times[0])) || guess;
  const exact = ({ billionths, unit }: Time): bigint =>
    billionths * (unit === "date" || unit === "local date" ? billion : units[unit ?? bare].ns);
  for (const { call, return: end } of intervals) {
    if (end === null || exact(end) >= exact(call)) continue;
    const advice = "Use one clock and one unit for both, and no return time if there was none.";
    refuse(call.line, `the return (${end.text}) is before the call (${call.text}). ${advice}`);
  }
  const earliest = times.reduce((a, b) => (exact(b) < exact(a) ? b : a));
  const first = exact(earliest);
  const assumed = `times have no unit and count as ${bare}, which affects no order`;
  const used = new Set(times.map(({ unit }) => unit));
  const written = [...used].map((unit) => kinds[unit ?? ""] ?? `in ${unit ?? bare}`);
  return {
    description: isBare && !isEpoch ? assumed : `each time is ${written.join(" or ")}`,
    nsOf: (time) => {
      const since = exact(time) - first;
      return Number(since / billion) + Number(since % billion) / 1e9;
    },
  };
}

const kinds: Readonly<Record<string, string>> = {
  date: "a date with a time zone",
  "local date": "a date without a time zone",
};
const oneUnit = "Write all times in one unit, or give each its unit, as in 1250ms.";

/** Blames the first time that differs from the majority. */
function refuseMixed(times: readonly Time[], kindOf: (time: Time) => string): void {
  const groups = [...Map.groupBy(times, kindOf).values()];
  const [usual, odd] = groups.sort((a, b) => b.length - a.length).map(([first]) => first);
  if (usual === undefined || odd === undefined) return;
  const other = `${usual.text} on line ${usual.line} is ${kindOf(usual)}`;
  refuse(odd.line, `mixed time units: ${odd.text} is ${kindOf(odd)}, but ${other}. ${oneUnit}`);
}

/** With returns in a finer unit than calls, all operations overlap, and almost any history would be valid. */
function refuseScaledReturns(intervals: readonly Interval[]): void {
  const scaled: { readonly call: Time; readonly end: Time }[] = [];
  for (const { call, return: end } of intervals) {
    if (end === null || call.billionths <= 0n) continue;
    const ratio = Number(end.billionths) / Number(call.billionths);
    if (ratio < 1e3) return;
    if ([1e3, 1e6, 1e9].some((by) => ratio >= by && ratio < 3 * by)) scaled.push({ call, end });
  }
  const [first] = scaled;
  if (first === undefined || scaled.length < 2) return;
  const problem = `every return is at least 1,000 times its call, here ${first.end.text} and ${first.call.text}`;
  refuse(first.call.line, `mixed time units: ${problem}. ${oneUnit}`);
}
