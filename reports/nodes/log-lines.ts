import { isWithin, type TimeWindow } from "./anomaly-windows.ts";
import { scanText, type TakeLine } from "./byte-lines.ts";
import type { Steps } from "./trace-scan.ts";

/** A line of a node's log, or several lines that share one timestamp. */
export type LogLine = { readonly at: number; readonly text: string };

/** The part of a log within the windows, and how its lines were aligned in time. */
export type NodeLog = {
  readonly lines: readonly LogLine[];
  /** One of `alignments`. */
  readonly alignment: keyof typeof alignments;
  readonly omitted: number;
};

/** Explains to the reader how a log's times were aligned. */
export const alignments = {
  run: "timed by the run's clock",
  wall: "aligned through the node's trace, to about a millisecond",
  start: "aligned by the start of the run, to within a second (less accurate under clock skew)",
  absent: "none",
  none: "not merged, because they have no readable timestamps. See the whole log below",
} as const;

const logLinesMax = 3000;

const runStamp = /^(-?\d{1,9}\.\d{3,9}) /;
/** Go's `log` separates the parts of a date with slashes. */
const wallStamp =
  /(\d{4})[-/](\d\d)[-/](\d\d)[T ](\d\d:\d\d:\d\d)(?:[.,](\d{1,9}))?\s?(Z|[+-]\d\d:?\d\d)?/;
/** `26 Dec 2026 17:14:03.123`. */
const redisDate = /\b(\d\d) (Jan|Feb|Mar|Apr|May|Jun|Jul|Aug|Sep|Oct|Nov|Dec) (\d{4})\b/;
/** `Dec 26 17:14:03`, without a year. */
const syslogDate = /^([A-Z][a-z]{2}) ([ \d]\d)(?= \d\d:)/;
/** How far into a line a timestamp may start, as in JSON logs. */
const stampWithinChars = 80;

/** The wall clock of its node (`NodeTrace.wall`), and when the run began. */
export type LogClock = { readonly wall: Steps; readonly startedMs: number };

/** Runs `LogScan` on the text of a log. */
export function logLines(text: string, windows: readonly TimeWindow[], clock: LogClock): NodeLog {
  return scanText(text, new LogScan(windows, clock));
}

/**
 * Collects the log lines within the windows, on the run's clock. It receives each line as bytes.
 *
 * A timestamp is either seconds since the run began (built-in nodes), or a date and time near the start of the line (UTC by
 * default). A line without a timestamp belongs to the previous line.
 */
export class LogScan {
  readonly #windows: readonly TimeWindow[];
  readonly #clock: LogClock;
  readonly #linesMax: number;
  readonly #lines: LogLine[] = [];
  #alignment: NodeLog["alignment"] = "absent";
  #omitted = 0;
  #isShown = false;

  constructor(windows: readonly TimeWindow[], clock: LogClock, linesMax: number = logLinesMax) {
    this.#linesMax = linesMax;
    this.#windows = windows;
    this.#clock = clock;
  }

  readonly take: TakeLine = (bytes, from, end) => this.add(bytes.toString("utf8", from, end));

  add(line: string): void {
    if (line === "") return;
    const stamp = stampOf(line, this.#clock);
    if (stamp === null) {
      if (this.#alignment === "absent") this.#alignment = "none";
      this.#continueLast(line);
      return;
    }
    this.#alignment = stamp.alignment;
    const isInside = isWithin(this.#windows, stamp.at);
    this.#isShown = isInside && this.#lines.length < this.#linesMax;
    if (this.#isShown) this.#lines.push({ at: stamp.at, text: stamp.rest });
    else if (isInside) this.#omitted += 1;
  }

  #continueLast(line: string): void {
    const last = this.#isShown ? this.#lines.pop() : undefined;
    if (last !== undefined) this.#lines.push({ at: last.at, text: `${last.text}\n${line}` });
  }

  result(): NodeLog {
    return { lines: this.#lines, alignment: this.#alignment, omitted: this.#omitted };
  }
}

type Stamp = {
  readonly at: number;
  readonly rest: string;
  readonly alignment: NodeLog["alignment"];
};

/** The time of a line on the run's clock, or null if it has no timestamp. */
export function stampOf(line: string, { wall, startedMs }: LogClock): Stamp | null {
  const own = runStamp.exec(line);
  if (own !== null) {
    const at = Math.round(Number(own[1]) * 1e9);
    return { at, rest: line.slice(own[0].length), alignment: "run" };
  }
  const head = line.slice(0, stampWithinChars).replace(redisDate, isoDate);
  const withYear = (all: string, month: string, day: string) =>
    isoDate(all, day.replace(" ", "0"), month, String(new Date(startedMs).getUTCFullYear()));
  const found = wallStamp.exec(head) ?? wallStamp.exec(head.replace(syslogDate, withYear));
  if (found === null) return null;
  const [, year, month, day, time, fraction = "0", zone = "Z"] = found;
  const wallMs =
    Date.parse(`${year}-${month}-${day}T${time}${zone}`) + Number(`0.${fraction}`) * 1000;
  if (Number.isNaN(wallMs)) return null;
  if (wall.at.length === 0) {
    return { at: (wallMs - startedMs) * 1e6, rest: line, alignment: "start" };
  }
  return { at: runTimeOf(wallMs, wall), rest: line, alignment: "wall" };
}

function isoDate(_: string, day: string, month: string, year: string): string {
  const number = "JanFebMarAprMayJunJulAugSepOctNovDec".indexOf(month) / 3 + 1;
  return `${year}-${String(number).padStart(2, "0")}-${day}`;
}

/** The run time at which the wall clock was closest to `wallMs`. A skewed clock may show a time twice. */
function runTimeOf(wallMs: number, { at, value }: Steps): number {
  let best = 0;
  let bestDistance = Number.POSITIVE_INFINITY;
  for (const [position, from] of at.entries()) {
    const ns = (wallMs - (value[position] as number)) * 1e6;
    const to = at[position + 1] ?? Number.POSITIVE_INFINITY;
    const start = position === 0 ? Math.min(0, from) : from;
    const distance = Math.max(0, start - ns, ns - to);
    if (distance < bestDistance) [best, bestDistance] = [ns, distance];
    if (distance === 0) break;
  }
  return Math.round(best);
}
