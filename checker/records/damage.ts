import type { Anomaly } from "../contracts/anomaly.ts";
import type { StoryRow } from "../contracts/story.ts";
import { failedOf, type Operations, operationAt, outcomes } from "../history/operations.ts";
import {
  covers,
  type FileHistory,
  type Mutation,
  type Read,
  type Region,
  textAt,
} from "./files.ts";

/** A position in a replica that holds wrong data. */
export type Damage = {
  readonly kind: Anomaly["kind"];
  readonly file: FileHistory;
  readonly read: Read;
  readonly region: Region;
  readonly offset: number;
  readonly length: number;
  /** The mutation that belongs at this position, if known. */
  readonly due: Mutation | undefined;
  /** A read that saw something else there. */
  readonly other?: Read;
  /** The reason, worded to follow a description of the data. */
  readonly why: string;
};

/** Records shown on each side of the damage. */
const around = 2;

/** Builds an anomaly that shows the replicas side by side. */
export function anomalyOf(operations: Operations, damage: Damage): Anomaly {
  const failed = damage.due === undefined ? blameFailed(operations, damage) : undefined;
  const { kind, file, read, region, offset, length, due, why } = { ...damage, ...failed };
  const write = due ?? failed;
  const { key = "the file", index } = operationAt(operations, read.row);
  const replicas = read.regions.filter((one) => covers(one, offset));
  const near = file.placed.filter((one) => one.done < read.call && covers(region, one.offset));
  const found = textAt(region, offset, length);
  const rowOf = (
    at: number,
    width: number,
    text: string,
    isWrong: (held: string) => boolean,
  ): StoryRow => ({
    at: `offset ${at}`,
    cells: [
      { text },
      ...replicas
        .map((one) => textAt(one, at, width))
        .map((held) => ({ text: held, ...(isWrong(held) && { mark: "wrong" as const }) })),
    ],
  });
  const ofRecord = (one: Mutation): StoryRow =>
    rowOf(one.offset, one.text.length, one.text, (held) => held !== one.text);
  const before = near.filter((one) => one.offset < offset).slice(-around);
  const after = near.filter((one) => one.offset > offset).slice(0, around);
  const damaged = rowOf(offset, length, due?.text ?? "", (held) => held === found);
  const rows = [...before.map(ofRecord), damaged, ...after.map(ofRecord)];
  return {
    kind,
    key,
    operation: index,
    related: [write?.index ?? index, operations.index[(damage.other ?? read).row] ?? index].filter(
      (one) => one !== index,
    ),
    reason: `${region.replica} has ${/^\.*$/.test(found) ? "nothing" : JSON.stringify(found.slice(0, 60))} at offset ${offset} of ${key}, ${why}`,
    story: {
      title: `The replicas of ${key} (a dot is padding)`,
      columns: ["acknowledged", ...replicas.map(({ replica }) => replica)],
      rows,
    },
  };
}

/** A better explanation of stray data, if it is the record of an append that failed. */
function blameFailed(operations: Operations, { read, region, offset }: Damage) {
  for (const table of [failedOf(operations), operations]) {
    for (let row = 0; row < table.count; row++) {
      if (table.outcome[row] !== outcomes.refused || table.key[row] !== operations.key[read.row])
        continue;
      const { index, process, call, input: text } = operationAt(table, row);
      if (call > read.end || typeof text !== "string" || text === "") continue;
      if (textAt(region, offset, text.length) !== text) continue;
      const why = `which is a read of a failed write: its append by client ${process} was recorded as failed`;
      return { kind: "corrupt-data", index, length: text.length, why } as const;
    }
  }
  return undefined;
}
