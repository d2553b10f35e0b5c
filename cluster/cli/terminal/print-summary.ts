import {
  type Block,
  commands,
  plainText,
  type Row,
  type Section,
  section,
  verbatimRow,
} from "../../../reports/summary/blocks.ts";
import type { NextStep } from "../../../reports/wording/next-steps.ts";
import { type Output, visiblePath } from "./output.ts";

/** Prints the sections of a summary. An empty line precedes each, unless it is the title. `output` escapes the text. */
export function printSummary(output: Output, sections: readonly (Section | null)[]): void {
  for (const { heading, blocks } of sections.filter((one) => one !== null)) {
    if (blocks[0]?.kind !== "title") output.say("");
    if (heading !== null) output.paragraph(plainText(heading), "  ");
    for (const block of blocks) printBlock(output, block, heading === null ? "  " : "    ");
  }
}

function printBlock(output: Output, block: Block, indent: string): void {
  switch (block.kind) {
    case "title":
      output.paragraph(plainText(block.text));
      return;
    case "quote":
    case "paragraph":
      output.paragraph(plainText(block.text), indent);
      return;
    case "list":
    case "steps":
      for (const item of block.items) output.paragraph(plainText(item), indent);
      return;
    case "rows":
      output.rows(block.rows, indent);
      return;
    case "commands":
      output.rows(
        block.steps.map(({ label, command }) => verbatimRow(label, command)),
        indent,
      );
      return;
    case "excerpt":
      if (block.caption) output.paragraph(plainText(block.caption), indent);
      for (const line of block.lines) output.say(indent + (block.caption ? "  " : "") + line);
      return;
    case "gap":
      output.say("");
      return;
    case "table":
      throw new Error("a brief summary has no table");
  }
}

/** A row for a file or a folder, if it exists. */
export function pathRow(label: string, path: string | null): Row | null {
  return path === null ? null : verbatimRow(label, visiblePath(path));
}

export function printNextSteps(output: Output, steps: readonly NextStep[]): void {
  printSummary(output, [section("Next steps", commands(steps))]);
}
