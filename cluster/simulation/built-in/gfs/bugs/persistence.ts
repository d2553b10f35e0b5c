import type { Bug } from "../../../../interfaces/program.ts";
import { plantRule } from "../../plant-rule.ts";
import type { Rules } from "../program.ts";

export const G5: Bug<Rules> = {
  breaks: "reads do not verify the checksum",
  clientMaySee: "corrupt data",
  shownBy: "flip a bit, and read",
  plant: plantRule("files", "verifies", (use) => use !== "read"),
};

export const G6: Bug<Rules> = {
  breaks: "a mutation recomputes the checksum without verifying the old data",
  clientMaySee: "corrupt data",
  shownBy: "flip a bit, append, and read",
  plant: plantRule("files", "verifies", (use) => use !== "mutate"),
};

export const G7: Bug<Rules> = {
  breaks: "a secondary acknowledges data before it is on disk",
  clientMaySee: "a lost record",
  shownBy: "cut the power of a secondary that has a slow disk",
  plant: plantRule("files", "acknowledgesFromDisk", () => false),
};

export const G9: Bug<Rules> = {
  breaks: "the master responds before it logs a namespace change",
  clientMaySee: "a created file that is missing",
  shownBy: "create a file on an isolated master",
  plant: plantRule("files", "waitsForLog", () => false),
};
