import type { Damage } from "./damage.ts";
import { covers, type FileHistory, type Mutation, padding, textAt } from "./files.ts";

type Place = Pick<Damage, "file" | "read" | "region">;

/** The maximum length shown of data that is not a record. */
const shownMax = 24;

/**
 * Checks that every record acknowledged before a read is intact at its offset in each replica. Everything else must be
 * padding, or a whole record that a client tried to append. Yields the first damage in each region, and fills `duplicates`
 * with the records that also appear at another offset.
 */
export function* checkAppends(file: FileHistory, duplicates: Set<Mutation>): Generator<Damage> {
  const records = new Map(file.appends.map((append) => [append.text, append]));
  const lengths = [...new Set(file.appends.map(({ text }) => text.length))].sort((a, b) => b - a);

  /** The records that match at `offset`. If the record acknowledged at that offset matches, returns only that one. */
  function recordsAt({ region, read }: Place, offset: number): Mutation[] {
    const found: Mutation[] = [];
    for (const length of lengths) {
      const record = records.get(textAt(region, offset, length));
      if (record?.text.length !== length || record.call.index > read.end.index) continue;
      if (record.offset === offset) return [record];
      found.push(record);
    }
    return found;
  }

  /** One record may begin like another, so every way to split the region is tried. */
  function findStray(place: Place): Damage | undefined {
    const { from, data } = place.region;
    const reached = new Set(firstOffsets(place));
    let last = from;
    for (let offset = from; offset < from + data.length; offset++) {
      if (!reached.delete(offset)) continue;
      last = offset;
      if (textAt(place.region, offset, 1) === padding) reached.add(offset + 1);
      for (const record of recordsAt(place, offset)) {
        if (record.offset >= 0 && record.offset !== offset) duplicates.add(record);
        reached.add(offset + (typeof data === "string" ? record.text.length : 1));
      }
      if (offset + (lengths[0] ?? 0) > place.region.to && isCutRecord(place, offset))
        return undefined;
    }
    return reached.size > 0 ? undefined : stray(place, last);
  }

  for (const read of file.reads) {
    for (const region of read.regions) {
      const place = { file, read, region };
      const damage =
        findMissing(place, (offset) => recordsAt(place, offset).length > 0) ?? findStray(place);
      if (damage !== undefined) yield damage;
    }
  }
}

/**
 * Acknowledged records that are missing from every replica in the reads that started after index `lastMutation`. A
 * record that is torn or corrupt, or that one replica still holds, is not counted.
 */
export function countLostRecords({ appends, reads }: FileHistory, lastMutation: number): number {
  const final = reads
    .filter(({ call }) => call.index > lastMutation)
    .flatMap(({ regions }) => regions);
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

/** Whether the read asked for a range of text that does not reach this offset. */
function isBeyondRange({ read, region }: Place, offset: number): boolean {
  return (
    typeof region.data === "string" &&
    offset >= 0 &&
    !read.regions.some((one) => covers(one, offset))
  );
}

/** The offsets at which the first whole record may begin, because a range may start inside a record. */
function* firstOffsets(place: Place): Generator<number> {
  const { from, to } = place.region;
  yield from;
  if (!isBeyondRange(place, from - 1)) return;
  const first = textAt(place.region, from, 1);
  for (const { text } of place.file.appends) {
    for (let cut = text.indexOf(first, 1); cut > 0; cut = text.indexOf(first, cut + 1)) {
      const rest = text.slice(cut, cut + to - from);
      if (textAt(place.region, from, rest.length) === rest) yield from + rest.length;
    }
  }
}

/** Whether one of these records begins at `offset` and is cut off by the end of the range. */
function isCutRecord(place: Place, offset: number, records = place.file.appends): boolean {
  const { region } = place;
  const room = region.to - offset;
  return (
    isBeyondRange(place, region.to) &&
    records.some(({ text }) => text.length > room && text.startsWith(textAt(region, offset, room)))
  );
}

function findMissing(place: Place, isRecordAt: (offset: number) => boolean): Damage | undefined {
  const { file, read, region } = place;
  const due = file.appends.find(
    (one) =>
      one.done < read.call.index &&
      covers(region, one.offset) &&
      textAt(region, one.offset, one.text.length) !== one.text &&
      !isCutRecord(place, one.offset, [one]),
  );
  if (due === undefined) return undefined;
  const { offset, text, call } = due;
  const found = textAt(region, offset, text.length);
  const why = `where ${JSON.stringify(text.slice(0, 60))} had been acknowledged to client ${call.process}`;
  const kind = isRecordAt(offset) ? "lost-write" : harmOf(found, text);
  return { ...place, kind, offset, length: text.length, due, why };
}

function harmOf(found: string, text: string): Damage["kind"] {
  const piece = found.replace(/\.+$/, "");
  if (piece !== "" && text.startsWith(piece)) return "torn-record";
  const changed = [...text].filter((character, at) => character !== found[at]).length;
  return piece !== "" && changed * 4 <= text.length ? "corrupt-data" : "lost-write";
}

function stray(place: Place, offset: number): Damage {
  const failed = place.file.failed.find(
    ({ call, text }) =>
      call.index < place.read.end.index && textAt(place.region, offset, text.length) === text,
  );
  if (failed !== undefined) {
    const why = `which is a read of a failed write: its append by client ${failed.call.process} was recorded as failed`;
    const { length } = failed.text;
    return { ...place, kind: "corrupt-data", offset, length, due: undefined, failed, why };
  }
  const [found = ""] = textAt(place.region, offset, shownMax).split(padding);
  const isPiece = place.file.appends.some(
    ({ text }) => found !== text && harmOf(found, text) === "torn-record",
  );
  const why = isPiece ? "which is a partial record" : "which no append can have written there";
  const kind = isPiece ? "torn-record" : "corrupt-data";
  return { ...place, kind, offset, length: found.length, due: undefined, why };
}
