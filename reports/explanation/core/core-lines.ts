import { groupBy } from "../../group-by.ts";
import { compareNodes } from "../../nodes/node-order.ts";
import { isRedirect, type RecordedAttempt } from "../../operations/request-attempts.ts";
import { formatMoment } from "../../wording/describe.ts";
import type { Holding } from "../locks/lock-holding.ts";

// The detail lines of one operation in the drawing of an anomaly. A "copy" is one attempt of the operation's request.

/** A line of text below an operation's bar, with its marks on the time axis. */
export type CoreLine = {
  readonly text: string;
  /** This attempt contradicts the client's report. */
  readonly isDecisive: boolean;
  readonly marks: readonly CoreMark[];
};

type CoreMark = {
  readonly from: number;
  /** Null if it extends past the visible range. */
  readonly to: number | null;
  readonly kind: RecordedAttempt["outcome"] | "held" | "believed";
  readonly title: string;
};

type Sent = {
  readonly copies: readonly RecordedAttempt[];
  /** The attempt that contradicts the client's report. */
  readonly decisive: RecordedAttempt | undefined;
  readonly held: Holding | null;
};

/** If a client retries for long, this many responses at each end of the list get their own line. */
const endsMax = 4;
/** An idle attempt changed nothing and gave its client no information. */
const isIdle = (copy: RecordedAttempt): boolean =>
  isRedirect(copy) || (copy.request?.f === "get" && copy.outcome === "unknown");

/**
 * Returns a line for the time a lock was held, then a line per attempt with its time, target and response. Idle attempts are
 * collapsed into a count, as is the middle of a long list, but never the decisive attempt. Every attempt appears on some line.
 */
export function coreLines({ copies, held, decisive }: Sent): CoreLine[] {
  const idle = copies.filter(isIdle);
  const folded = idle.filter(
    ({ answer }) => idle.filter((one) => one.answer === answer).length > 1,
  );
  const listed = copies.filter((copy) => !folded.includes(copy));
  const own = listed.filter(
    (copy, place) => place < endsMax || place >= listed.length - endsMax || copy === decisive,
  );
  return [
    ...(held === null ? [] : holdingLines(held)),
    ...own.map((copy) => ({
      text: `${formatMoment(copy.sent, 3)} ${copy.to}: ${copy.answer}${versionOf(copy)}`,
      isDecisive: copy === decisive,
      marks: [markOf(copy)],
    })),
    ...together(listed.filter((copy) => !own.includes(copy))),
    ...together(folded),
  ];
}

/** The key's version according to the response. Omitted for a lock request, whose text already includes it. */
function versionOf({ version, request, outcome }: RecordedAttempt): string {
  if (version === undefined || request !== undefined) return "";
  return outcome === "refused" ? ` (now ${version})` : `, version ${version}`;
}

function holdingLines({ from, to, refusedAt, endedBy, isMistaken }: Holding): CoreLine[] {
  const since = moment(from);
  const until = to === null ? "onward" : `to ${moment(to)}`;
  const holding: CoreLine = {
    text: `${isMistaken ? "assumes it holds" : "holds"} the lock from ${since} ${until}`,
    isDecisive: false,
    marks: [{ from, to, kind: isMistaken ? "believed" : "held", title: `from ${since} ${until}` }],
  };
  const note = (text: string): CoreLine => ({ text, isDecisive: true, marks: [] });
  const ended = endedBy?.f === "release" ? "released it" : "took it over";
  return [
    holding,
    ...(endedBy === null ? [] : [note(`until client ${endedBy.process} ${ended}`)]),
    ...(refusedAt === null ? [] : [note(`its release at ${moment(refusedAt)} was rejected`)]),
  ];
}

/** Returns one line per distinct response. */
function together(copies: readonly RecordedAttempt[]): CoreLine[] {
  return groupBy(copies, ({ answer }) => answer).map((group) => {
    const nodes = [...new Set(group.map(({ to }) => to))].sort(compareNodes).join(", ");
    return {
      text: `${group.length} × ${group[0].answer} (${nodes})`,
      isDecisive: false,
      marks: group.map(markOf),
    };
  });
}

function markOf({ to, sent, back, answer, outcome }: RecordedAttempt): CoreMark {
  const title = `to ${to}, ${moment(sent)} to ${moment(back)}: ${answer}`;
  return { from: sent, to: back, kind: outcome, title };
}

function moment(ns: number): string {
  return formatMoment(ns, 3);
}
