import type { TraceLine } from "../result.ts";
import { isWithin, type TimeWindow } from "./anomaly-windows.ts";
import { behind, bytesOf, numberAt, parseJsonLine, type TakeLine } from "./byte-lines.ts";

// A trace has the protocol events that a node recorded. `mono` is a line's time in nanoseconds since the run began. The windows
// are the time ranges around the anomalies, in which the scan keeps every kind of line.

/** A value over time: `value[i]` holds from `at[i]` (nanoseconds, ascending) to the next one. */
export type Steps = { readonly at: readonly number[]; readonly value: readonly number[] };

/** The parts of one node's trace that the page shows. */
export type NodeTrace = {
  /**
   * The lines that lanes need and that describe the node as a whole: `role`, `start`, `status` and `snapshot`. For each term
   * that the node led, also the first `commit` that covers an entry of that term.
   */
  readonly lines: readonly TraceLine[];
  /** From the first to the last line of each of its incarnations, in order. */
  readonly lives: readonly TimeWindow[];
  readonly commitIndex: Steps;
  /** Where its log ends. */
  readonly lastLogIndex: Steps;
  /** The node's wall clock in milliseconds since 1970, minus the run time. It is constant unless the clock is skewed. */
  readonly wall: Steps;
  /** All its lines in the windows, in order, at most `windowLinesMax`. */
  readonly window: readonly TraceLine[];
  /** How many more there were in the windows. */
  readonly omitted: number;
  /** The numbers of lines that look intact and of invalid lines, such as torn lines. */
  readonly linesRead: number;
  readonly unreadable: number;
};

const linesMax = 20_000;
export const windowLinesMax = 3000;
/** The number of samples per run for frequently changing values. Within the windows, every value is kept. */
const samplesMax = 3000;
const wallSamplesMax = 1000;
/** A wall clock jump larger than this is sampled immediately. */
const wallJumpMs = 20;

const drawnKinds: ReadonlySet<string> = new Set(["role", "start", "status", "snapshot"]);
const logKinds: ReadonlySet<string> = new Set(["append", "truncate", "snapshot", "start"]);
/** All other kinds are read only within the windows. */
const readKinds = ["commit", ...new Set([...drawnKinds, ...logKinds])].map(
  (kind) => [kind, bytesOf(`${kind}"`)] as const,
);

const lineStart = bytesOf('{"mono":');
const wallStart = bytesOf(',"wall":');
const kindStart = bytesOf('"kind":"');
const comma = 0x2c;
const quote = 0x22;
const closing = 0x7d;

/** Reads `trace/NODE.jsonl`, receiving each line as bytes. Torn lines are left out. `endNs` is the run's last moment. */
export class TraceScan {
  readonly #windows: readonly TimeWindow[];
  readonly #lines: TraceLine[] = [];
  readonly #lives: TimeWindow[] = [];
  readonly #window: TraceLine[] = [];
  readonly #commitIndex: Sampler;
  readonly #lastLogIndex: Sampler;
  readonly #wall: Sampler;
  #omitted = 0;
  #life: TimeWindow | null = null;
  #linesRead = 0;
  #unreadable = 0;
  /** Set while the node leads and has committed nothing in its own term. `first` is the first entry of that term. */
  #fresh: { readonly term: unknown; readonly first: number } | null = null;

  constructor(windows: readonly TimeWindow[], endNs: number) {
    this.#windows = windows;
    this.#commitIndex = new Sampler(endNs / samplesMax);
    this.#lastLogIndex = new Sampler(endNs / samplesMax);
    this.#wall = new Sampler(endNs / wallSamplesMax, wallJumpMs);
  }

  /** Parses only the lines that it keeps, which are a small part of a long trace. */
  readonly take: TakeLine = (bytes, from, end) => {
    const mono = numberAt(bytes, behind(bytes, from, lineStart), end);
    if (Number.isNaN(mono) || bytes[end - 1] !== closing) {
      if (end > from) this.#unreadable += 1;
      return;
    }
    this.#linesRead += 1;
    let rest = from;
    while (bytes[rest] !== comma) rest++;
    const wallFrom = behind(bytes, rest, wallStart);
    const wall = numberAt(bytes, wallFrom, end);
    if (!Number.isNaN(wall)) this.#wall.add(mono, wall - mono / 1e6, false);
    const before = this.#life;
    this.#life = { from: before?.from ?? mono, to: mono };
    const isInWindow = isWithin(this.#windows, mono);
    if (!isInWindow && !this.#isWanted(kindIn(bytes, Math.max(rest, wallFrom), end), mono)) return;
    const line = parseLine(bytes.toString("utf8", from, end));
    if (line === null) {
      this.#linesRead -= 1;
      this.#unreadable += 1;
      return;
    }
    if (isInWindow && this.#window.length < windowLinesMax) this.#window.push(line);
    else if (isInWindow) this.#omitted += 1;
    const isKept = drawnKinds.has(line.kind) || this.#isFirstOfOwn(line);
    if (isKept && this.#lines.length < linesMax) this.#lines.push(line);
    if (line.kind === "start" && before !== null) {
      this.#lives.push(before);
      this.#life = { from: mono, to: mono };
    }
    this.#followRole(line);
    this.#sample(line, isInWindow);
  };

  #isWanted(kind: string, mono: number): boolean {
    if (drawnKinds.has(kind)) return true;
    if (this.#fresh !== null && (kind === "commit" || kind === "append")) return true;
    if (kind === "commit") return this.#commitIndex.isDue(mono);
    return logKinds.has(kind) && (kind !== "append" || this.#lastLogIndex.isDue(mono));
  }

  /** Whether this is the first commit by which a leader has committed an entry of its own term. */
  #isFirstOfOwn({ kind, index }: TraceLine): boolean {
    if (this.#fresh === null || kind !== "commit" || typeof index !== "number") return false;
    if (index < this.#fresh.first) return false;
    this.#fresh = null;
    return true;
  }

  #followRole({ kind, role, term, index, count }: TraceLine): void {
    if (kind === "start") this.#fresh = null;
    if (kind === "role") this.#fresh = role === "leader" ? { term, first: Infinity } : null;
    if (kind !== "append" || typeof index !== "number") return;
    const isOwn = this.#fresh?.term === term && this.#fresh?.first === Infinity;
    if (isOwn) this.#fresh = { term, first: index - (typeof count === "number" ? count : 1) + 1 };
  }

  #sample(line: TraceLine, isInWindow: boolean): void {
    const { mono, kind, commitIndex, index, lastLogIndex } = line;
    const committed = kind === "commit" ? index : commitIndex;
    if (typeof committed === "number") this.#commitIndex.add(mono, committed, isInWindow);
    if (!logKinds.has(kind)) return;
    const last = kind === "truncate" && typeof index === "number" ? index - 1 : index;
    const end = lastLogIndex ?? last;
    // A truncated log is short only briefly, so later appends must not hide the truncation.
    const isForced = isInWindow || kind !== "append";
    if (typeof end === "number") this.#lastLogIndex.add(mono, end, isForced);
  }

  result(): NodeTrace {
    return {
      lines: this.#lines,
      lives: this.#life === null ? [] : [...this.#lives, this.#life],
      commitIndex: this.#commitIndex.steps,
      lastLogIndex: this.#lastLogIndex.steps,
      wall: this.#wall.steps,
      window: this.#window,
      omitted: this.#omitted,
      linesRead: this.#linesRead,
      unreadable: this.#unreadable,
    };
  }
}

/** Keeps one value per interval, plus any forced values. */
class Sampler {
  readonly steps: { readonly at: number[]; readonly value: number[] } = { at: [], value: [] };
  readonly #everyNs: number;
  readonly #jump: number;

  constructor(everyNs: number, jump: number = Number.POSITIVE_INFINITY) {
    this.#everyNs = everyNs;
    this.#jump = jump;
  }

  isDue(mono: number): boolean {
    return mono - (this.steps.at.at(-1) ?? Number.NEGATIVE_INFINITY) >= this.#everyNs;
  }

  add(mono: number, value: number, isForced: boolean): void {
    const { at, value: values } = this.steps;
    const last = values.at(-1);
    const isJump = last !== undefined && Math.abs(value - last) >= this.#jump;
    if (!isForced && !isJump && !this.isDue(mono)) return;
    at.push(mono);
    values.push(Math.round(value * 1000) / 1000);
  }
}

/** Quotes inside JSON strings are escaped, so this can match only the field name. */
function kindIn(bytes: Buffer, from: number, end: number): string {
  for (let at = from; at < end; at++) {
    if (bytes[at] !== quote || bytes[at + 1] !== kindStart[1]) continue;
    const start = behind(bytes, at, kindStart);
    if (start >= 0) return kindAt(bytes, start);
  }
  return "";
}

function kindAt(bytes: Buffer, start: number): string {
  for (const [kind, name] of readKinds) {
    if (behind(bytes, start, name) >= 0) return kind;
  }
  return "";
}

function parseLine(text: string): TraceLine | null {
  const line = parseJsonLine<TraceLine>(text);
  return typeof line?.mono === "number" && typeof line.kind === "string" ? line : null;
}
