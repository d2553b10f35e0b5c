import type { Bug } from "../../../../interfaces/program.ts";
import { plantRule } from "../../plant-rule.ts";
import { chunkSize } from "../messages.ts";
import type { Rules } from "../program.ts";

export const G1: Bug<Rules> = {
  breaks: "a secondary appends at its own end instead of the primary's offset",
  clientMaySee: "a record at different offsets on two replicas",
  shownBy: "drop one mutation to a secondary",
  plant: plantRule("files", "offsetOf", ({ isAppend, offset }, length) =>
    isAppend ? length : offset,
  ),
};

export const G3: Bug<Rules> = {
  breaks: "a stale replica is treated as current",
  clientMaySee: "a lost record",
  shownBy: "start a chunkserver with old data, and kill the primary",
  plant: plantRule("files", "isCurrent", () => true),
};

export const G4: Bug<Rules> = {
  breaks: "a record is appended even if it does not fit in the chunk",
  clientMaySee: "a torn record",
  shownBy: "append until a chunk is full",
  plant: plantRule("files", "fits", (length) => length < chunkSize),
};

export const G8: Bug<Rules> = {
  breaks: "a secondary applies mutations in arrival order",
  clientMaySee: "replicas that differ after successful writes",
  shownBy: "reorder two writes to the same offset",
  plant: plantRule("files", "isInOrder", () => true),
};

export const G11: Bug<Rules> = {
  breaks: "the primary responds after only one secondary has the mutation",
  clientMaySee: "a lost record",
  shownBy: "drop one mutation to a secondary",
  plant: plantRule("files", "mayAnswer", () => true),
};

export const G13: Bug<Rules> = {
  breaks: "a corrupt replica is never replaced",
  clientMaySee: "a chunk that rejects all appends",
  shownBy: "flip a bit",
  plant: plantRule("files", "replacesCorrupt", () => false),
};
