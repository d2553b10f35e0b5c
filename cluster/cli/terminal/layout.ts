import type { Verdict } from "porcupine-ts";
import { marks, plainText, type Row } from "../../../reports/summary/blocks.ts";

/** A word with the spaces before it. A command in backticks is one word, and so is a time with its unit. */
const words = / *(?:`[^`]*`|\d m?s\b|[^ ])+/g;
/** In a narrower column, wrapped text is harder to read than text that overflows. */
const columnMin = 20;

/** Wraps `text` after `prefix`, and aligns the following lines with the first. A word that is too long overflows. */
export function wrap(prefix: string, text: string, width: number): string[] {
  const room = Math.max(columnMin, width - prefix.length);
  const lines = text.split("\n").flatMap((paragraph) => {
    const wrapped: string[] = [];
    let line = "";
    for (const word of paragraph.match(words) ?? []) {
      const isFull = line !== "" && line.length + word.length > room;
      if (isFull) wrapped.push(line);
      line = isFull ? word.trimStart() : line + word;
    }
    return [...wrapped, line];
  });
  const indent = " ".repeat(prefix.length);
  return lines.map((line, index) => `${index === 0 ? prefix : indent}${line}`.trimEnd());
}

/** Indents the rows and aligns their texts in one column. Returns the lines of each row. */
export function alignRows(rows: readonly Row[], width: number, indent = "  "): string[][] {
  const heads = rows.map(({ mark, label }) => (mark ? `${marks[mark]} ${label}` : label));
  const column = Math.max(...heads.map((head) => head.length));
  return rows.map(({ text, verbatim }, index) => {
    const prefix = `${indent}${heads[index]?.padEnd(column)}  `;
    return verbatim ? [prefix + plainText(text)] : wrap(prefix, plainText(text), width);
  });
}

/** `Verdict  INVALID (exit code 1)`. */
export function verdictRow(verdict: Verdict, exitCode: number): Row & { readonly text: string } {
  return { label: "Verdict", text: `${verdict.toUpperCase()} (exit code ${exitCode})` };
}
