import type { Damage } from "./damage.ts";
import { covers, type FileHistory, type Mutation, padding, type Region, textAt } from "./files.ts";

// The rules of the `records` checker for appends. A region is the data that one replica returned for a range of a file, and
// `placed` has the acknowledged appends by offset. A stray is data that no append explains. Padding is written as dots.

type Place = Pick<Damage, "file" | "read" | "region"> & {
  /** The file's appends by their text, and the lengths of these texts. */
  readonly records: ReadonlyMap<string, readonly Mutation[]>;
  readonly lengths: readonly number[];
  readonly duplicates: Set<Mutation>;
};

/** The start of a region that needs no second check, and how many of the `placed` records precede its end. */
type Verified = { text: string; count: number; call: number };

/** The maximum length shown of data that is not a record. */
const shownMax = 24;

/**
 * Checks that every record acknowledged before a read is intact at its offset in each replica. The gaps between these records
 * must consist of padding and of whole records that clients tried to append. Yields the first damage in each region, and fills
 * `duplicates` with the records that also appear at another offset.
 */
export function* checkAppends(file: FileHistory, duplicates: Set<Mutation>): Generator<Damage> {
  const records = Map.groupBy(file.appends, ({ text }) => text);
  const lengths = [...new Set(file.appends.map(({ text }) => text.length))];
  const prefixes = new Map<number, Verified>();
  for (const read of file.reads) {
    for (const region of read.distinct) {
      // A region that continues another may not start inside a record, so it has its own prefix.
      const id = 2 * region.from + Number(read.regions.some(({ to }) => to === region.from));
      const verified = prefixes.getOrInsert(id, { text: "", count: 0, call: 0 });
      const damage = findDamage({ file, read, region, records, lengths, duplicates }, verified);
      if (damage !== undefined) yield damage;
    }
  }
}

/** Starts after the `verified` prefix if the region repeats it, and updates it. */
function findDamage(place: Place, verified: Verified): Damage | undefined {
  const { file, read, region } = place;
  const { from, to, data } = region;
  // A read that started earlier owes fewer records, so it may split the same text in another way.
  const isRepeated =
    verified.call <= read.call && data.slice(0, verified.text.length) === verified.text;
  let gap = from + (isRepeated ? verified.text.length : 0);
  let damage: Damage | undefined;
  let areAllDue = true;
  for (let at = isRepeated ? verified.count : 0; at < file.placed.length; at++) {
    const due = file.placed[at] as Mutation;
    const { offset, text } = due;
    const end = offset + (file.isText ? text.length : 1);
    if (Math.max(offset, from) >= Math.min(end, to)) continue;
    areAllDue &&= due.done < read.call;
    if (due.done > read.call) continue;
    if (!holds(place, offset, text)) return missing(place, due);
    if (gap < offset) damage ??= findStray(place, gap, offset);
    gap = end;
    if (!areAllDue || damage || typeof data !== "string" || end > from + data.length) continue;
    verified.text = data.slice(0, end - from);
    verified.count = at + 1;
    verified.call = read.call;
  }
  return damage ?? findStray(place, gap, Infinity);
}

/** Whether the region shows this record at `offset`. Its range may cut the record, unless another region continues there. */
function holds({ read, region }: Place, offset: number, text: string): boolean {
  const { from, to } = region;
  const end = offset + widthOf(region, text);
  if (offset >= from && end <= to) return textAt(region, offset, text.length) === text;
  const isJoined = read.regions.some(
    (other) => (offset < from && other.to === from) || (end > to && other.from === to),
  );
  const start = Math.max(offset, from);
  const part = text.slice(start - offset, to - offset);
  return !isJoined && textAt(region, start, part.length) === part;
}

function widthOf({ data }: Region, text: string): number {
  return typeof data === "string" ? text.length : 1;
}

/** The records that were called in time, and that can begin at `offset`. */
function recordsAt(place: Place, offset: number): Mutation[] {
  const { file, read, region, records, lengths } = place;
  const isCut =
    typeof region.data === "string" &&
    (offset < region.from || lengths.some((one) => offset + one > region.to));
  const start = Math.max(offset, region.from);
  const first = textAt(region, start, 1);
  const candidates = isCut
    ? file.appends.filter(({ text }) => text[start - offset] === first)
    : lengths.map((length) => records.get(textAt(region, offset, length))?.[0]);
  return candidates.filter(
    (one): one is Mutation =>
      one !== undefined && one.call < read.end && holds(place, offset, one.text),
  );
}

/** One record may begin like another, so every way to split the gap is tried. */
function findStray(place: Place, start: number, end: number): Damage | undefined {
  const { region, records, lengths, duplicates } = place;
  const goal = Math.min(end, region.from + region.data.length);
  if (start >= goal) return undefined;
  // Most gaps hold exactly one record whose append is in flight or has an unknown outcome.
  const only = records.get(textAt(region, start, goal - start))?.[0];
  const isInPlace = only !== undefined && (only.offset < 0 || only.offset === start);
  if (isInPlace && only.call < place.read.end && start + widthOf(region, only.text) === goal)
    return undefined;
  const reached = new Set<number>();
  const mayBeCut = start === region.from && typeof region.data === "string";
  const earliest = mayBeCut ? Math.max(0, start + 1 - Math.max(1, ...lengths)) : start;
  for (let first = start; first >= earliest; first--) {
    const open = [first];
    for (const offset of open) {
      if (offset > end || reached.has(offset)) continue;
      if (offset >= goal) return undefined;
      reached.add(offset);
      if (offset >= start && textAt(region, offset, 1) === padding) open.push(offset + 1);
      for (const record of recordsAt(place, offset)) {
        const next = offset + widthOf(region, record.text);
        const isWhole = offset >= start && next <= goal;
        const isCopy = records
          .get(record.text)
          ?.every((one) => one.offset >= 0 && one.offset !== offset);
        if (isWhole && isCopy) duplicates.add(record);
        open.push(next);
      }
    }
  }
  return stray(
    place,
    [...reached].reduce((a, b) => Math.max(a, b)),
  );
}

/** Two different records that were acknowledged at overlapping positions, in the order of their acknowledgements. */
export function findCollision({ placed, isText }: FileHistory): [Mutation, Mutation] | undefined {
  for (let at = 1; at < placed.length; at++) {
    const [a, b] = [placed[at - 1] as Mutation, placed[at] as Mutation];
    const collides =
      a.offset === b.offset ? a.text !== b.text : isText && b.offset < a.offset + a.text.length;
    if (collides) return a.done < b.done ? [a, b] : [b, a];
  }
  return undefined;
}

/**
 * Acknowledged records that are missing from every replica in the reads that started after position `lastMutation`. A
 * record that is torn or corrupt, or that one replica still holds, is not counted.
 */
export function countLostRecords({ appends, reads }: FileHistory, lastMutation: number): number {
  const final = reads.filter(({ call }) => call > lastMutation).flatMap(({ regions }) => regions);
  return appends.filter(({ offset, text }) => {
    const found = final
      .filter((region) => covers(region, offset))
      .map((region) => textAt(region, offset, text.length));
    const isMissing = (one: string) => one !== text && harmOf(one, text) === "lost-write";
    return (
      found.length > 0 && found.every(isMissing) && !final.some(({ data }) => data.includes(text))
    );
  }).length;
}

function missing(place: Place, due: Mutation): Damage {
  const offset = Math.max(due.offset, place.region.from);
  const text = due.text.slice(offset - due.offset);
  const found = textAt(place.region, offset, text.length);
  const why = `where ${JSON.stringify(text.slice(0, 60))} had been acknowledged to client ${due.process}`;
  const kind = recordsAt(place, offset).length > 0 ? "lost-write" : harmOf(found, text);
  return { ...place, kind, offset, length: text.length, due, why };
}

/** A prefix of the record is torn, a copy with up to a quarter changed is corrupt, and anything else is a lost write. */
function harmOf(found: string, text: string): Damage["kind"] {
  const piece = found.replace(/\.+$/, "");
  if (piece !== "" && text.startsWith(piece)) return "torn-record";
  const changed = [...text].filter((character, at) => character !== found[at]).length;
  return piece !== "" && changed * 4 <= text.length ? "corrupt-data" : "lost-write";
}

function stray(place: Place, offset: number): Damage {
  const [found = ""] = textAt(place.region, offset, shownMax).split(padding);
  const isPiece = place.file.appends.some(
    ({ text }) => found !== text && harmOf(found, text) === "torn-record",
  );
  const why = isPiece ? "which is a partial record" : "which no append can have written there";
  const kind = isPiece ? "torn-record" : "corrupt-data";
  return { ...place, kind, offset, length: found.length, due: undefined, why };
}
