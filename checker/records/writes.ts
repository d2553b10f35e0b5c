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
 * replaced before the read: the last of sequential writes, or any of overlapping ones. All reads between the same writes must
 * agree, unless a write to that position has an unknown outcome or is in flight. Returns the first damage in each region.
 */
export function checkWrites(file: FileHistory): Damage[] {
  const writers = new Map<number, Mutation[]>();
  for (const write of file.writes) {
    for (let at = write.offset; at < write.offset + write.text.length; at++) {
      if (!writers.get(at)?.push(write)) writers.set(at, [write]);
    }
  }
  // Data at a position without writes must be checked too.
  for (const { from, data } of file.reads.flatMap(({ distinct }) => distinct)) {
    for (let at = typeof data === "string" ? data.search(/[^.]|$/) : 0; at < data.length; at++) {
      const write = writers.get(from + at)?.[0];
      if (write !== undefined) at = write.offset + write.text.length - 1 - from;
      else if (data[at] !== padding) writers.set(from + at, []);
    }
  }
  const damages = new Map<Region, Damage>();
  for (const [at, own] of writers) {
    checkPosition(file.reads, at, own, (harm) => {
      const { region, due } = harm;
      if (damages.has(region)) return;
      const offset = Math.max(region.from, due?.offset ?? at);
      damages.set(region, { file, offset, length: due?.text.length ?? 1, ...harm });
    });
  }
  return [...damages.values()].sort((a, b) => a.read.end - b.read.end);
}

/** `writers` are the writes to this position, in call order. */
function checkPosition(
  reads: readonly Read[],
  at: number,
  writers: readonly Mutation[],
  report: (harm: Omit<Damage, "file" | "offset" | "length">) => void,
): void {
  let begun = 0;
  let allDone = -1;
  /** The first result since the writes so far were all acknowledged. */
  let agreed: { readonly held: string; readonly read: Read; readonly region: Region } | undefined;
  for (const read of reads) {
    while (begun < writers.length && (writers[begun] as Mutation).call < read.end) {
      allDone = Math.max(allDone, (writers[begun++] as Mutation).done);
      agreed = undefined;
    }
    let last = begun - 1;
    while (last >= 0 && (writers[last] as Mutation).done > read.call) last--;
    const due = last < 0 ? undefined : writers[last];
    for (const region of read.distinct) {
      if (!covers(region, at)) continue;
      const held = textAt(region, at, 1);
      let isWritten = held === padding;
      let isCurrent = isWritten && due === undefined;
      for (let i = begun - 1; i >= 0 && !isCurrent; i--) {
        const { text, offset, end } = writers[i] as Mutation;
        if (text[at - offset] !== held) continue;
        isWritten = true;
        isCurrent = due === undefined || end > due.call;
      }
      if (!isWritten) {
        const why = `and no client wrote the data at ${at}`;
        report({ kind: "corrupt-data", read, region, due, why });
      } else if (!isCurrent) {
        const why = `where the write of ${JSON.stringify(due?.text.slice(0, 60))} had been acknowledged to client ${due?.process}`;
        report({ kind: "lost-write", read, region, due, why });
      } else if (allDone < read.call) {
        agreed ??= { held, read, region };
        if (agreed.held === held) continue;
        const other = `${agreed.read === read ? "" : "an earlier read of "}${agreed.region.replica}`;
        const why = `and differs from ${other} at ${at}, though every write there was acknowledged`;
        report({ kind: "split-brain", read, region, due, why, other: agreed.read });
      }
    }
  }
}
