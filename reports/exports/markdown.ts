import type {
  BlockContent,
  DefinitionContent,
  PhrasingContent,
  RootContent,
  TableCell,
} from "mdast";
import { gfmTableToMarkdown } from "mdast-util-gfm-table";
import { toMarkdown } from "mdast-util-to-markdown";
import { splitCode, truncated, unprintable } from "../wording/describe.ts";
import { pasteable } from "../wording/pasteable.ts";

// The Markdown building blocks of the exports. Text from a history goes through `text` or `code`, and the library escapes it.

export type Block = BlockContent | DefinitionContent;

/** Invisibly separates `@` and `#` from what follows, so that Markdown does not notify people or link to issues. */
export const joiner = "\u2060";

/** Text that can neither format, link, nor notify anybody. */
export function text(value: string): PhrasingContent {
  return { type: "text", value: printable(value).replace(/([@#])(?=\w)/g, `$1${joiner}`) };
}

export function code(value: string): PhrasingContent {
  return { type: "inlineCode", value: printable(value) || " " };
}

/** A message, with the parts between backticks as code. A `|` in code could end a table cell. */
export function prose(value: string): PhrasingContent[] {
  return splitCode(value).map((part, at) =>
    at % 2 === 0 || part.includes("|") ? text(part) : code(part),
  );
}

/** Code quotes for a single word, such as a value or a digest. Anything longer may contain prose. */
export function codeOrText(value: string): PhrasingContent {
  return /\s/.test(value) ? text(value) : code(value);
}

export function strong(value: string): PhrasingContent {
  return { type: "strong", children: [text(value)] };
}

export function heading(depth: 1 | 2 | 3, ...children: PhrasingContent[]): Block {
  return { type: "heading", depth, children };
}

export function paragraph(...children: PhrasingContent[]): Block {
  return { type: "paragraph", children };
}

export function quote(...children: PhrasingContent[]): Block {
  return { type: "blockquote", children: [paragraph(...children)] };
}

const commandMax = 2000;

/** A command to paste. Half a command is worse than none, so one that is too long is left out. */
export function shell(command: string): Block {
  if (command.length > commandMax) return paragraph(text("The command is in result.json."));
  return { type: "code", lang: "sh", value: pasteable(command) };
}

/** The same for a table cell, where `|` would end the cell. */
export function shellInCell(command: string): PhrasingContent {
  return command.length > commandMax ? text("see result.json") : code(pasteable(command, "|"));
}

/** The lines unchanged, except for control characters that a terminal or browser would interpret. */
export function verbatim(lines: string, lang: string | null = null): Block {
  return { type: "code", lang, value: lines.split("\n").map(printable).join("\n") };
}

export function list(items: readonly (readonly PhrasingContent[])[]): Block {
  return {
    type: "list",
    spread: false,
    children: items.map((children) => ({
      type: "listItem",
      spread: false,
      children: [paragraph(...children)],
    })),
  };
}

type Cell = PhrasingContent | PhrasingContent[];

/** The first row is the header. */
export function table(rows: readonly (readonly Cell[])[]): Block {
  const cell = (content: Cell): TableCell => ({
    type: "tableCell",
    children: [content].flat(),
  });
  return {
    type: "table",
    children: rows.map((row) => ({ type: "tableRow", children: row.map(cell) })),
  };
}

/**
 * Joins the sections within `bytesMax` bytes of UTF-8. `leftOut` replaces the first section that does not fit and all later
 * sections. The first section and `end` are always kept.
 */
export function compose(
  sections: readonly (readonly Block[])[],
  options: { readonly bytesMax: number; readonly leftOut: string; readonly end?: readonly Block[] },
): string {
  const { bytesMax, leftOut, end = [] } = options;
  const rest = format([paragraph(text(leftOut)), ...end]);
  const written: string[] = [];
  let room = bytesMax - Buffer.byteLength(rest) - 1;
  for (const [position, section] of sections.entries()) {
    const markdown = format(section);
    room -= Buffer.byteLength(markdown) + 1;
    if (room < 0 && position > 0) return [...written, rest].join("\n");
    written.push(markdown);
  }
  return [...written, ...(end.length > 0 ? [format(end)] : [])].join("\n");
}

function format(blocks: readonly RootContent[]): string {
  const root = { type: "root" as const, children: [...blocks] };
  // Cells are not padded: one long value would widen every row.
  const tables = gfmTableToMarkdown({ tableCellPadding: true, tablePipeAlign: false });
  // GitHub strikes out the text between two tildes, which Debian's version numbers contain.
  const unsafe = [{ character: "~", inConstruct: "phrasing" as const }];
  return toMarkdown(root, { bullet: "-", fences: true, rule: "-", unsafe, extensions: [tables] });
}

const wordsMax = 400;

/** Truncates a string to fit a line of a report. */
export function short(words: string, charactersMax: number = wordsMax): string {
  return truncated(words, charactersMax);
}

const unprintableRun = new RegExp(`${unprintable.source}+`, unprintable.flags);

/** A table row cannot contain line breaks or control characters. */
function printable(value: string): string {
  return value.replace(unprintableRun, " ");
}
