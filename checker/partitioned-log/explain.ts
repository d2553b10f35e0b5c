import { formatCount, plural } from "../base/plural.ts";
import type { Anomaly } from "../contracts/anomaly.ts";
import type { Story, StoryCell, StoryRow } from "../contracts/story.ts";
import type { Call } from "./calls.ts";
import { logClasses } from "./classes.ts";
import type { Batch, Partition, Scan } from "./log.ts";
import type { Entry } from "./messages.ts";
import { ascending, beginning, type Offset, written } from "./offsets.ts";
import { label, type Violation, who } from "./violations.ts";

/** Turns a violation of the `partitioned-log` checker into an anomaly, with a table of who saw which message at which offset. */
export function explain(violation: Violation): Anomaly {
  const { name, partition, reason, allowedBy, calls, offsets } = violation;
  const [culprit] = calls;
  const related = distinct(calls)
    .slice(1)
    .filter((call) => call !== null);
  const wrong = offsets.filter((offset) => offset !== null).sort(ascending);
  const [low, high] = [wrong[0], wrong.at(-1)].map((offset) => written(offset ?? 0));
  const range = low === high ? "" : ` at offsets ${low} to ${high}`;
  const count =
    offsets.length === 1 ? "" : ` (one of ${formatCount(offsets.length)} cases${range})`;
  return {
    kind: logClasses[name].kind,
    class: name,
    key: partition.key,
    ...(violation.nodes && { nodes: violation.nodes }),
    operation: culprit.index,
    related: related.map(({ index }) => index).sort((a, b) => a - b),
    reason: reason + count + (allowedBy ? ` (\`${allowedBy}\` would allow this)` : ""),
    ...(violation.drawn.length > 0 && { story: offsetTable(violation) }),
  };
}

function distinct(calls: readonly (Call | null)[]): (Call | null)[] {
  return [...new Map(calls.map((call) => [call?.id, call])).values()];
}

/** `text` describes the entries of one offset, and is empty if the column has nothing to say about them. */
type Column = {
  readonly title: string;
  readonly isCulprit?: boolean;
  readonly text: (entries: readonly Entry[], offset: Offset) => string;
};

/** Draws the first and the last affected offsets, with their neighbours, against the operations that saw them. */
function offsetTable(violation: Violation): Story {
  const wrong = violation.drawn.toSorted(ascending);
  const { key } = violation.partition;
  const entries = violation.partition.entries.toArray();
  const columns = columnsOf(violation);
  const blamed = columns.find(({ isCulprit }) => isCulprit) ?? columns[0];
  const focus = [...wrong.slice(0, 5), ...wrong.slice(-1), ...violation.drawn.slice(0, 1)];
  const listed = violation.listing?.offset ?? beginning;
  if (listed !== beginning) focus.push(listed);
  const at = (offset: Offset): Entry[] => entries.filter((entry) => entry.offset === offset);
  // A duplicate is shown with its original.
  focus.push(...focus.flatMap(at).flatMap(({ message }) => message.entry?.offset ?? []));
  const offsets = [...entries.map(({ offset }) => offset), ...focus]
    .sort(ascending)
    .filter((one, i, all) => one !== all[i - 1]);
  const places = focus.map((one) => offsets.indexOf(one)).flatMap((i) => [i - 1, i, i + 1]);
  const shown = [...new Set(places)].filter((i) => i in offsets).sort((a, b) => a - b);
  const rows = shown.flatMap((place, i): StoryRow[] => {
    const offset = offsets[place] as Offset;
    const own = at(offset);
    const cells = columns.map((column): StoryCell | null => {
      const text = column.text(own, offset);
      const isHeld = violation.reads !== undefined && text !== "";
      if (column === blamed && wrong.includes(offset) && !isHeld)
        return { text: text || "not received", mark: "wrong" };
      return text === "" ? null : { text };
    });
    const omitted = place - (shown[i - 1] ?? place) - 1;
    const gap = { at: `… ${plural(omitted, "offset")}`, cells: columns.map(() => null) };
    return [...(omitted > 0 ? [gap] : []), { at: String(written(offset)), cells }];
  });
  const title = `The offsets of partition ${key}, and the operations that saw them`;
  return { title, axis: "Offset", columns: columns.map((column) => column.title), rows };
}

function columnsOf({ partition, calls, name, listing, reads }: Violation): Column[] {
  const { batches, finalRead } = partition;
  const sent = ({ message, message: { send } }: Entry): string =>
    `${label(message)}: ${send === null ? "never sent" : `op ${send.index} (${send.type})`}`;
  const isFinal = ({ scan }: Batch): boolean => scan !== undefined && scan === finalRead;
  const polls = batches.filter((batch) => !isFinal(batch));
  const group = listing?.group;
  const polled = (here: readonly Entry[], isMember: boolean): string => {
    const own = polls.filter((one) => (one.group === group) === isMember);
    const pollsOf = (entry: Entry): Batch[] =>
      own.filter((batch) => holds(partition, batch, entry));
    return here.flatMap((entry) => firstOf(label(entry.message), pollsOf(entry))).join("; ");
  };
  const committed: Column["text"] = (_, at) => {
    const commits = group?.commits.filter(({ offset }) => offset === at) ?? [];
    const listings = listing?.offset === at ? [listing] : [];
    return [...firstOf("commit", commits), ...firstOf("found here", listings)].join("; ");
  };
  const isMiss = name === "missed-message";
  const ofGroup: Column[] | undefined = group && [
    { title: `Polls of group ${group.name}`, isCulprit: isMiss, text: (all) => polled(all, true) },
    { title: `Offset of group ${group.name}`, isCulprit: !isMiss, text: committed },
  ];
  const reader = (title: string, own: readonly Batch[], isCulprit: boolean): Column => ({
    title,
    isCulprit,
    text: (here) =>
      own
        .filter((batch) => here.some((entry) => holds(partition, batch, entry)))
        .flatMap((batch) => partition.entriesOf(batch))
        .filter((entry) => here.some(({ id }) => id === entry.id))
        .map(({ message }) => label(message))
        .join(", "),
  });
  const sends: Column = { title: "Sends", text: (here) => here.map(sent).join("; ") };
  const ofReplica = (read: Scan): Column =>
    reader(
      `Final read from ${read.node}`,
      batches.filter(({ scan }) => scan === read),
      read.end === calls[0],
    );
  if (reads !== undefined) return [sends, ...reads.map(ofReplica)];
  const ofCall = (call: Call | null): Column[] => {
    const own = polls.filter(({ by }) => by === call);
    return call === null || own.length === 0 ? [] : [reader(who(call), own, call === calls[0])];
  };
  const final = batches.filter(isFinal);
  const isFinalWrong = finalRead?.end === calls[0] || final.some(({ by }) => by === calls[0]);
  return [
    sends,
    { title: group ? "Other polls" : "Polls", text: (here) => polled(here, false) },
    ...(ofGroup ?? []),
    ...distinct(calls).slice(0, 3).reverse().flatMap(ofCall),
    ...(finalRead === undefined ? [] : [reader("Final read", final, isFinalWrong)]),
  ];
}

function holds({ receipts }: Partition, { start, end }: Batch, { id }: Entry): boolean {
  for (let row = start; row < end; row++) if (receipts.get(row) === id) return true;
  return false;
}

/** `v7: op 12 and 3 more`, or nothing. */
function firstOf(subject: string, all: readonly { readonly by: Call }[]): string[] {
  const more = all.length > 1 ? ` and ${formatCount(all.length - 1)} more` : "";
  return all.slice(0, 1).map(({ by }) => `${subject}: op ${by.index}${more}`);
}
