import { plural } from "../base/plural.ts";
import type { Anomaly } from "../contracts/anomaly.ts";
import type { Story, StoryCell, StoryRow } from "../contracts/story.ts";
import type { Change, Entry, Feed, Watch } from "./feed.ts";
import { changeText, entryText, feedClasses, type Violation, watcherOf } from "./violations.ts";

/** Turns a violation of the `change-feed` checker into an anomaly. An entry is an event or a progress notification of a watch. */
export function explain(violation: Violation, feed: Feed): Anomaly {
  const { name, key, reason, blamed, related, entries } = violation;
  const others = new Set(related.map(({ index }) => index));
  others.delete(blamed.index);
  return {
    kind: feedClasses[name].kind,
    class: name,
    ...(key && { key: key.name }),
    operation: blamed.index,
    related: [...others].sort((a, b) => a - b),
    reason,
    ...(entries && { story: storyOf(violation, entries, feed) }),
  };
}

type Places = NonNullable<Violation["entries"]>;

/** One row: what a write did, and what one of the watches received. */
type Line = {
  readonly change?: Change | undefined;
  readonly revision?: number;
  readonly watch: Watch;
  readonly cell: StoryCell;
};

const [entriesBefore, entriesAfter, missingMax] = [3, 2, 5];

/** Draws the writes next to the entries around each place. */
function storyOf({ missing = [] }: Violation, places: Places, feed: Feed): Story {
  const watches = [...new Set(places.map(({ watch }) => watch))];
  const wrong = places.at(-1) as Places[number];
  const lines = watches.flatMap((watch) => {
    const own = places.filter((place) => place.watch === watch);
    const shown = own.flatMap(({ at }) =>
      Array.from({ length: entriesBefore + 1 + entriesAfter }, (_, i) => at - entriesBefore + i),
    );
    const ats = [...new Set(shown)].filter((at) => at >= 0 && at <= watch.entries.length);
    const opening: Line = { watch, cell: { text: `op ${watch.call.index}: ${startOf(watch)}` } };
    const rest = ats
      .sort((a, b) => a - b)
      .flatMap((at, i): Line[] => {
        const isWrong = watch === wrong.watch && at === wrong.at;
        const entry = watch.entries[at];
        const omitted = at - (ats[i - 1] ?? -1) - 1;
        return [
          ...(omitted > 0 ? [{ watch, cell: { text: `… ${plural(omitted, "event")}` } }] : []),
          ...(isWrong ? gapLines(missing, watch) : []),
          ...(entry ? [lineOf(entry, isWrong && missing.length === 0)] : []),
        ];
      });
    return [opening, ...rest];
  });
  const rows = lines.map(({ change, revision = NaN, watch, cell }): StoryRow => {
    const cells = watches.map((one) => (one === watch ? cell : null));
    return {
      at: Number.isNaN(revision) ? "" : String(revision),
      cells: [change ? { text: writeText(change, feed) } : null, ...cells],
    };
  });
  const title = "The writes, and the events in the order of their arrival";
  return { title, axis: "Revision", columns: ["Writes", ...watches.map(columnOf)], rows };
}

function startOf({ after, parent }: Watch): string {
  if (after === undefined) return "watch from now";
  if (typeof after === "number") return `watch after revision ${after}`;
  return `watch after ${parent ? entryText(parent) : "a token"}`;
}

function columnOf(watch: Watch): string {
  const { node } = watch.end;
  return `Received by ${watcherOf(watch)}${node === undefined ? "" : ` on ${node}`}`;
}

function lineOf(entry: Entry, isWrong: boolean): Line {
  const { change, revision, watch, poll } = entry;
  const what = change ? changeText({ ...change, revision: NaN }) : "a new position";
  const cell = {
    text: `op ${poll.call.index}: ${what}`,
    ...(isWrong && { mark: "wrong" as const }),
  };
  return { change, revision, watch, cell };
}

function gapLines(missing: readonly Change[], watch: Watch): Line[] {
  const lineWith = (text: string, change?: Change): Line => ({
    ...(change && { change, revision: change.revision }),
    watch,
    cell: { text, mark: "wrong" },
  });
  const more = missing.length - missingMax;
  return [
    ...missing.slice(0, missingMax).map((change) => lineWith("not received", change)),
    ...(more > 0 ? [lineWith(`… ${plural(more, "more change")} not received`)] : []),
  ];
}

function writeText(
  { key, value, write, outcome, revision }: Change,
  { compactions }: Feed,
): string {
  const what =
    value === null ? `delete ${key.name}` : `put ${changeText({ key, value, revision: NaN })}`;
  const compaction = compactions.get(revision);
  const compacted = compaction ? `; op ${compaction.index} compacted the history up to here` : "";
  return `op ${write.call.index}: ${what} (${outcome === "changed" ? "ok" : "unknown"})${compacted}`;
}
