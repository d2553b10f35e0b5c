import type { Damage } from "./damage.ts";
import {
  covers,
  type FileHistory,
  type Mutation,
  padding,
  type Read,
  type Region,
  textAt,
} from "./files.ts";

/**
 * Checks writes at client-chosen offsets, position by position. A position must hold data from a write that no other write had
 * replaced before the read: the last of sequential writes, or any of overlapping ones. All replicas must agree, unless a write
 * to that position failed or is in flight. Yields the first damage in each region.
 */
export function* checkWrites(file: FileHistory): Generator<Damage> {
  const writers = new Map<number, Mutation[]>();
  for (const write of file.writes) {
    for (let at = write.offset; at < write.offset + write.text.length; at++) {
      if (!writers.get(at)?.push(write)) writers.set(at, [write]);
    }
  }
  for (const read of file.reads) {
    for (const region of read.regions) {
      const { from, data } = region;
      const held = Array.from({ length: data.length }, (_, at) => from + at).filter(
        (at) => data[at - from] !== padding && !writers.has(at),
      );
      for (const at of [...writers.keys(), ...held].filter((one) => covers(region, one))) {
        const harm = findHarm(read, region, at, writers.get(at) ?? []);
        if (harm === null) continue;
        const offset = Math.max(from, harm.due?.offset ?? at);
        yield { file, read, region, offset, length: harm.due?.text.length ?? 1, ...harm };
        break;
      }
    }
  }
}

/** `writers` are the writes to this position, in call order. */
function findHarm(
  { call, end, regions }: Read,
  region: Region,
  at: number,
  writers: readonly Mutation[],
): Pick<Damage, "kind" | "due" | "why"> | null {
  const held = textAt(region, at, 1);
  const begun = writers.filter((one) => one.call.index < end.index);
  const due = begun.findLast(({ done }) => done < call.index);
  const sources = begun.filter(({ text, offset }) => text[at - offset] === held);
  if (sources.length === 0 && held !== padding)
    return { kind: "corrupt-data", due, why: `and no client wrote the data at ${at}` };
  if (due === undefined) return null;
  if (!sources.some(({ done }) => done > due.call.index)) {
    const why = `where the write of ${JSON.stringify(due.text.slice(0, 60))} had been acknowledged to client ${due.call.process}`;
    return { kind: "lost-write", due, why };
  }
  const other = regions.find((one) => covers(one, at) && textAt(one, at, 1) !== held);
  if (other === undefined || begun.some(({ done }) => done > call.index)) return null;
  const why = `and differs from ${other.replica} at ${at}, though every write there was acknowledged`;
  return { kind: "split-brain", due, why };
}
