import type { Anomaly } from "porcupine-ts";
import type { PairedOperation } from "../../operations/operation.ts";
import {
  asVersioned,
  describeResult,
  describeState,
  formatMoment,
  formatValue,
  isRead,
} from "../../wording/describe.ts";
import {
  type AnomalyAnalysis,
  endOf,
  isBefore,
  type LockMistake,
  nodeOf,
} from "../anomaly-analysis.ts";
import { detailOf } from "../older-results.ts";
import { valueWritten } from "../values/value-written.ts";
import { knownOf } from "../values/versions.ts";

// Builds the "Expected" and "Observed" boxes of an anomaly. The culprit is the operation that cannot be ordered, and the rival is
// the one that contradicts it most directly. A `mistake` is what the client of a lock got wrong.

/** A piece of a result. `isDifferent` means that the other side lacks it at that position. */
export type Piece = { readonly text: string; readonly isDifferent: boolean };

/** A side-by-side view of an expected and an observed value, or of two conflicting responses. */
export type Comparison = {
  readonly expected: Side;
  readonly observed: Side;
};

export type Side = {
  /** `Expected`, `n3 acknowledged`. */
  readonly title: string;
  readonly pieces: readonly Piece[];
  /** The source of the expectation or the observation. */
  readonly by: string;
};

type Pieces = Readonly<Record<keyof Comparison, readonly Piece[]>>;

/** Elements shown on each side of the difference between two lists. */
const around = 3;

/**
 * Compares the result of the operation that cannot be ordered with what the rival operation established, and marks the
 * difference. Returns null if the two are not comparable.
 */
export function comparisonOf(finding: AnomalyAnalysis): Comparison | null {
  const { class: kind, culprit, rival, mistake } = finding;
  if (culprit !== null && mistake !== undefined) return mistaken(culprit, rival, mistake);
  if (culprit === null || rival === null || kind === "stuck") return null;
  const sides = (pieces: Pieces, by: string = knownBy(rival)): Comparison => ({
    expected: { title: "Expected", pieces: pieces.expected, by },
    observed: {
      title: "Observed",
      pieces: pieces.observed,
      by: `returned to client ${culprit.process}`,
    },
  });
  const list = listOf(culprit);
  if (kind === "dirty-read") {
    const value = formatValue(valueWritten(rival));
    const observed =
      list === null
        ? differing(value)
        : windows(list, [list.indexOf(value)], (place) => list[place] === value);
    const by = `client ${rival.process}'s ${rival.f} was recorded as failed`;
    return sides({ expected: differing(`not ${value}`), observed }, by);
  }
  if (list !== null) {
    const pieces = lists(list, rival, kind);
    if (kind === "split-brain") return twoSides(culprit, rival, pieces);
    if (kind === "duplicate") return sides(pieces, `client ${rival.process} appended it once`);
    return sides(pieces);
  }
  const observed = stateAfter(culprit);
  const left = versionLeft(rival);
  if (observed !== null && left !== null && kind === "stale-read") {
    const expected = mark(`version ${left + 1} or later`, observed);
    const by = `according to client ${rival.process}'s ${rival.error}`;
    return sides({ expected, observed: mark(observed, "") }, by);
  }
  if (kind === "stale-write" && !isRead(culprit)) {
    const pieces = { expected: differing("rejected"), observed: differing("accepted") };
    return sides(pieces, knownOf(rival, culprit));
  }
  if (culprit.f === "acquire" && culprit.outcome === "ok") return holders(culprit, rival);
  const expected = stateAfter(rival);
  if (kind === "wrong-error" && culprit.outcome === "fail" && expected !== null) {
    return sides({
      expected: mark(`accepted, because the key was ${expected}`, "because the key was"),
      observed: mark(`rejected with ${culprit.error}`, ""),
    });
  }
  if (observed === null || expected === null) return null;
  const pieces = { expected: mark(expected, observed), observed: mark(observed, expected) };
  if (kind === "split-brain" || kind === "duplicate-version") {
    return twoSides(culprit, rival, pieces);
  }
  const isOld = kind === "stale-read" || kind === "non-monotonic-read";
  const later = isOld ? [{ text: "or later", isDifferent: false }] : [];
  return sides({ ...pieces, expected: [...pieces.expected, ...later] });
}

/** Compares a client's report with what the responses to its attempts allow. Null for other anomalies. */
export function answerComparison(anomaly: Anomaly, culprit: PairedOperation): Comparison | null {
  const detail = detailOf(anomaly);
  if (detail?.kind !== "answer") return null;
  return {
    expected: {
      title: "The responses imply",
      pieces: differing(dueLabels[detail.due]),
      by: detail.why,
    },
    observed: {
      title: `Client ${culprit.process} reported`,
      pieces: differing(describeResult(culprit)),
      by: atEnd(culprit),
    },
  };
}

const dueLabels = {
  ok: "ok",
  "no ok": "not ok",
  fail: "rejected",
  info: "outcome unknown",
  "no ErrMaybe": "not ErrMaybe",
} as const;

/** Neither side is the expected value, so each shows who responded with what. The earlier response comes first. */
function twoSides(culprit: PairedOperation, rival: PairedOperation, pieces: Pieces): Comparison {
  const side = (operation: PairedOperation, shown: readonly Piece[]): Side => ({
    title: `${nodeOf(operation)} ${isRead(operation) ? "returned" : "acknowledged"}`,
    pieces: shown,
    by: `to client ${operation.process}'s ${operation.f} at ${formatMoment(endOf(operation), 3)}`,
  });
  return { expected: side(rival, pieces.expected), observed: side(culprit, pieces.observed) };
}

function knownBy(rival: PairedOperation): string {
  const client = `client ${rival.process}`;
  return isRead(rival) ? `already read by ${client}` : `acknowledged to ${client}`;
}

function listOf(read: PairedOperation): readonly string[] | null {
  if (read.outcome !== "ok" || !isRead(read) || !Array.isArray(read.output)) return null;
  return read.output.map((element: unknown) => formatValue(element));
}

function holders(culprit: PairedOperation, rival: PairedOperation): Comparison {
  return {
    expected: isBefore(rival, culprit)
      ? clientSide("Held by", rival, `since ${formatMoment(endOf(rival), 3)}`)
      : clientSide("Granted to", rival, atEnd(rival)),
    observed: clientSide("Granted to", culprit, atEnd(culprit)),
  };
}

/** Compares the real holder of a lock with what the mistaken client believed. */
function mistaken(
  culprit: PairedOperation,
  rival: PairedOperation | null,
  { kind, copy, heldSince }: LockMistake,
): Comparison | null {
  if (kind === "ignored-token") return rival === null ? null : tokens(culprit, rival);
  if (kind === "denied-own") {
    const pieces = differing(describeResult(culprit));
    return {
      expected:
        heldSince === null
          ? clientSide("Released by", culprit, `sent at ${formatMoment(copy.sent, 3)}`)
          : clientSide("Held by", culprit, `since ${formatMoment(heldSince, 3)}`),
      observed: { title: `Client ${culprit.process} reported`, pieces, by: atEnd(culprit) },
    };
  }
  if (rival === null) return null;
  const expected =
    heldSince === null
      ? clientSide("Granted to", rival, atEnd(rival))
      : clientSide("Held by", rival, `since ${formatMoment(heldSince, 3)}`);
  const title = kind === "freed-others" ? "Released by" : "Taken without a grant by";
  return { expected, observed: clientSide(title, culprit, atEnd(culprit)) };
}

function tokens(culprit: PairedOperation, rival: PairedOperation): Comparison {
  const side = (title: string, write: PairedOperation): Side => ({
    title,
    pieces: differing(formatValue(write.input)),
    by: `by client ${write.process} at ${formatMoment(endOf(write), 3)}`,
  });
  return { expected: side("Written", rival), observed: side("Written after it", culprit) };
}

function clientSide(title: string, { process }: PairedOperation, by: string): Side {
  return { title, pieces: differing(`client ${process}`), by };
}

/** The version that the key no longer had when a put ended with ErrVersion or ErrMaybe. */
function versionLeft({ outcome, error, input }: PairedOperation): number | null {
  const isGone = outcome !== "ok" && (error === "ErrVersion" || error === "ErrMaybe");
  return isGone ? (asVersioned(input)?.version ?? null) : null;
}

/** The key's state after the operation, as far as its result reveals it. */
function stateAfter(operation: PairedOperation): string | null {
  if (operation.outcome !== "ok") return null;
  if (isRead(operation)) return describeState(operation.output);
  const put = asVersioned(operation.input);
  if (put !== null) return describeState({ value: put.value, version: put.version + 1 });
  return operation.f === "write" ? formatValue(operation.input) : null;
}

function lists(
  list: readonly string[],
  rival: PairedOperation,
  kind: AnomalyAnalysis["class"],
): Pieces {
  const known = listOf(rival);
  const element = formatValue(rival.input);
  if (known === null && kind === "duplicate") return repeated(list, element);
  if (known === null) {
    const observed = windows(list, [list.length - 1], () => false);
    return { expected: differing(`… ${element} …`), observed };
  }
  const at = known.findIndex((each, place) => each !== list[place]);
  const places = [at < 0 ? known.length : at];
  const isOther = (place: number) => known[place] !== list[place];
  return { expected: windows(known, places, isOther), observed: windows(list, places, isOther) };
}

/** The same positions of a list with a repeated element, as expected and as observed. */
function repeated(list: readonly string[], element: string): Pieces {
  const places = list.flatMap((each, place) => (each === element ? [place] : [])).slice(0, 3);
  const isOne = (place: number) => places.includes(place);
  const seen = new Set<string>();
  const once = list.map((each) => {
    if (seen.has(each)) return "(not repeated)";
    seen.add(each);
    return each;
  });
  return { expected: windows(once, places, isOne), observed: windows(list, places, isOne) };
}

/** The elements around some positions, in ascending order, with markers for the omitted parts. */
function windows(
  list: readonly string[],
  places: readonly number[],
  isDifferent: (place: number) => boolean,
): Piece[] {
  if (list.length === 0) return differing("the empty list");
  const pieces: Piece[] = [];
  let next = 0;
  const leaveOut = (until: number): void => {
    if (until > next) pieces.push({ text: `(${until - next} more)`, isDifferent: false });
  };
  for (const place of places) {
    const from = Math.max(next, Math.min(place, list.length - 1) - around);
    const to = Math.min(list.length, place + around + 1);
    leaveOut(from);
    for (const [offset, text] of list.slice(from, to).entries()) {
      pieces.push({ text, isDifferent: isDifferent(from + offset) });
    }
    next = Math.max(next, to);
  }
  leaveOut(list.length);
  return pieces;
}

/** Splits `text` into words and marks those that `other` lacks. */
function mark(text: string, other: string): Piece[] {
  const words = new Set(other.split(" "));
  const pieces: Piece[] = [];
  for (const word of text.split(" ")) {
    const isDifferent = !words.has(word);
    const last = pieces.at(-1);
    // Adjacent differing words form one difference.
    if (last?.isDifferent === isDifferent)
      pieces[pieces.length - 1] = { ...last, text: `${last.text} ${word}` };
    else pieces.push({ text: word, isDifferent });
  }
  return pieces;
}

function differing(text: string): Piece[] {
  return [{ text, isDifferent: true }];
}

function atEnd(operation: PairedOperation): string {
  return `at ${formatMoment(endOf(operation), 3)}`;
}
