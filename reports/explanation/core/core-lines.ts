import { compareNodes } from "../../nodes/node-order.ts";
import { type Copy, isElsewhere } from "../../operations/request-copies.ts";
import { formatMoment } from "../../wording/describe.ts";
import type { Holding } from "../locks/lock-holding.ts";

/** What stands below the bar of an operation: one line of words, with its marks on the time axis beside it. */
export type CoreLine = {
  readonly text: string;
  /** The client's answer does not fit this one. */
  readonly isDecisive: boolean;
  readonly marks: readonly CoreMark[];
};

export type CoreMark = {
  readonly from: number;
  /** Null: beyond what is drawn. */
  readonly to: number | null;
  readonly kind: Copy["outcome"] | "held" | "believed";
  readonly title: string;
};

type Sent = {
  readonly copies: readonly Copy[];
  /** The one that the client's answer does not fit. */
  readonly decisive: Copy | undefined;
  readonly held: Holding | null;
};

/** Of a client that resends for long, so many answers have a line of their own at each end. */
const endsMax = 4;
/** Its client knows no more than before, and nothing has changed. */
const isIdle = (copy: Copy): boolean =>
  isElsewhere(copy) || (copy.request?.f === "get" && copy.outcome === "unknown");

/**
 * A line for the time a lock was held, then one for each copy of a request with when it was sent, to whom
 * and what came back. Copies that told nothing share a line with their count; so does the middle of a long
 * list, but never the decisive one. The copies on all lines are all there are.
 */
export function coreLines({ copies, held, decisive }: Sent): CoreLine[] {
  const idle = copies.filter(isIdle);
  const folded = idle.filter(
    ({ answer }) => idle.filter((one) => one.answer === answer).length > 1,
  );
  const told = copies.filter((copy) => !folded.includes(copy));
  const own = told.filter(
    (copy, place) => place < endsMax || place >= told.length - endsMax || copy === decisive,
  );
  return [
    ...(held === null ? [] : holdingLines(held)),
    ...own.map((copy) => ({
      text: `${formatMoment(copy.sent, 3)} ${copy.to}: ${copy.answer}${versionOf(copy)}`,
      isDecisive: copy === decisive,
      marks: [markOf(copy)],
    })),
    ...together(told.filter((copy) => !own.includes(copy))),
    ...together(folded),
  ];
}

/** Of the key, as the answer states it; the words of a lock's request have it already. */
function versionOf({ version, request, outcome }: Copy): string {
  if (version === undefined || request !== undefined) return "";
  return outcome === "refused" ? ` (now ${version})` : `, version ${version}`;
}

function holdingLines({ from, to, refusedAt, endedBy, isMistaken }: Holding): CoreLine[] {
  const since = moment(from);
  const until = to === null ? "on" : `to ${moment(to)}`;
  const holding: CoreLine = {
    text: `${isMistaken ? "believes to hold it" : "holds the lock"} from ${since} ${until}`,
    isDecisive: false,
    marks: [{ from, to, kind: isMistaken ? "believed" : "held", title: `from ${since} ${until}` }],
  };
  const told = (text: string): CoreLine => ({ text, isDecisive: true, marks: [] });
  const ended = endedBy?.f === "release" ? "freed it" : "took it over";
  return [
    holding,
    ...(endedBy === null ? [] : [told(`until client ${endedBy.process} ${ended}`)]),
    ...(refusedAt === null ? [] : [told(`its release at ${moment(refusedAt)} was refused`)]),
  ];
}

/** One line for each answer that they had. */
function together(copies: readonly Copy[]): CoreLine[] {
  const answers = [...new Set(copies.map(({ answer }) => answer))];
  return answers.map((answer) => {
    const group = copies.filter((copy) => copy.answer === answer);
    const nodes = [...new Set(group.map(({ to }) => to))].sort(compareNodes).join(", ");
    return {
      text: `${group.length} × ${answer} (${nodes})`,
      isDecisive: false,
      marks: group.map(markOf),
    };
  });
}

function markOf({ to, sent, back, answer, outcome }: Copy): CoreMark {
  const title = `to ${to}, ${moment(sent)} to ${moment(back)}: ${answer}`;
  return { from: sent, to: back, kind: outcome, title };
}

function moment(ns: number): string {
  return formatMoment(ns, 3);
}
