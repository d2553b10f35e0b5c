import type { Anomaly } from "../contracts/anomaly.ts";
import type { StoryRow } from "../contracts/story.ts";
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
  /** The append that wrote what is there, if it was recorded as failed. */
  readonly failed?: Mutation;
  /** The reason, worded to follow a description of the data. */
  readonly why: string;
};

/** Records shown on each side of the damage. */
const around = 2;

/** Builds an anomaly that shows the replicas side by side. */
export function anomalyOf(damage: Damage): Anomaly {
  const { kind, file, read, region, offset, length, due, failed, why } = damage;
  const write = due ?? failed;
  const { key = "the file", index } = read.call;
  const replicas = read.regions.filter((one) => covers(one, offset));
  const near = file.appends
    .filter((one) => one.done < index && covers(region, one.offset))
    .sort((a, b) => a.offset - b.offset);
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
    related: write === undefined ? [] : [write.call.index],
    reason: `${region.replica} has ${/^\.*$/.test(found) ? "nothing" : JSON.stringify(found.slice(0, 60))} at offset ${offset} of ${key}, ${why}`,
    story: {
      title: `The replicas of ${key} (a dot is padding)`,
      columns: ["acknowledged", ...replicas.map(({ replica }) => replica)],
      rows,
    },
  };
}
