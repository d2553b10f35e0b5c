import type { Verdict } from "porcupine-ts";

/** Each verdict has its own mark, so that a log without colour can be read too. */
export const marks: Readonly<Record<Verdict | "optional", string>> = {
  valid: "✓",
  invalid: "✗",
  unknown: "?",
  vacuous: "○",
  optional: "-",
};

/** One line of a labelled block, such as `✓ recovery  2 recoveries` or `Report  runs/7/report.html`. */
export type Row = {
  readonly mark?: keyof typeof marks;
  readonly label: string;
  readonly text: string;
  /** The text is a path or a command. It is never wrapped, so that it can be copied. */
  readonly verbatim?: boolean;
};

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
export function alignRows(rows: readonly Row[], width: number): string[][] {
  const heads = rows.map(({ mark, label }) => (mark ? `${marks[mark]} ${label}` : label));
  const column = Math.max(...heads.map((head) => head.length));
  return rows.map(({ text, verbatim }, index) => {
    const prefix = `  ${heads[index]?.padEnd(column)}  `;
    return verbatim ? [prefix + text] : wrap(prefix, text, width);
  });
}

/** A row for a command, or for a path that `visiblePath` has formatted. */
export function verbatimRow(label: string, text: string): Row {
  return { label, text, verbatim: true };
}

/** `Verdict  INVALID (exit code 1)`. */
export function verdictRow(verdict: Verdict, exitCode: number): Row {
  return { label: "Verdict", text: `${verdict.toUpperCase()} (exit code ${exitCode})` };
}
