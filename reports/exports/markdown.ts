// Prints a summary as Markdown. All text becomes a node of a syntax tree, so the library escapes it.
import type { BlockContent, List, PhrasingContent, TableRow } from "mdast";
import { gfmTableToMarkdown } from "mdast-util-gfm-table";
import { toMarkdown } from "mdast-util-to-markdown";
import {
  type Block,
  command,
  marks,
  plainText,
  type Row,
  type Section,
  strong,
  type Words,
} from "../summary/blocks.ts";
import { splitCode, truncated, unprintable } from "../wording/describe.ts";
import { pasteable } from "../wording/pasteable.ts";

/** Below GitHub's limit of 65,536 characters per comment, with room for a line around the report. */
const bytesMax = 60_000;
/** In characters, so that one long text does not displace the others. */
const textMax = { heading: 400, cell: 600, paragraph: 4000 };
/** Half a command is worse than none, so one that is too long is left out. */
const commandMax = 2000;

/** Invisibly separates `@` and `#` from what follows, so that Markdown does not notify people or link to issues. */
export const joiner = "\u2060";

/**
 * Joins the sections within `bytesMax` bytes of UTF-8. A note that points to `rest` replaces the first section that does not
 * fit. Of the later sections, only those that are kept follow.
 */
export function formatMarkdown(sections: readonly Section[], rest: string): string {
  const note = format([paragraph(`This report is truncated. See ${rest} for the rest.`)]);
  const sizeOf = (markdown: string): number => Buffer.byteLength(markdown) + 1;
  const reserved = sections.filter(({ isKept }) => isKept).map((one) => format(nodesOf(one)));
  let room = bytesMax - sizeOf([note, ...reserved].join("\n"));
  let isFull = false;
  const written: string[] = [];
  for (const section of sections) {
    if (isFull && !section.isKept) continue;
    const markdown = format(nodesOf(section));
    if (!section.isKept) room -= sizeOf(markdown);
    const fits = section.isKept || room >= 0;
    written.push(fits ? markdown : note);
    isFull ||= !fits;
  }
  return written.join("\n");
}

function format(children: BlockContent[]): string {
  // Cells are not padded: one long value would widen every row.
  const tables = gfmTableToMarkdown({ tableCellPadding: true, tablePipeAlign: false });
  // GitHub strikes out the text between two tildes, which Debian's version numbers contain.
  const unsafe = [{ character: "~", inConstruct: "phrasing" as const }];
  const options = { bullet: "-", fences: true, unsafe } as const;
  return toMarkdown({ type: "root", children }, { ...options, extensions: [tables] });
}

export function nodesOf({ heading, blocks }: Section): BlockContent[] {
  return [...(heading === null ? [] : [headingOf(2, heading)]), ...blocks.flatMap(blockNodes)];
}

function blockNodes(block: Block): BlockContent[] {
  switch (block.kind) {
    case "title":
      return [headingOf(1, block.text)];
    case "quote":
      return [{ type: "blockquote", children: [paragraph(block.text)] }];
    case "paragraph":
      return [paragraph(block.text)];
    case "list":
    case "steps":
      return [{ ...list(block.items), ordered: block.kind === "steps" }];
    case "rows":
      return [list(block.rows.map(rowWords))];
    case "table":
      return [{ type: "table", children: [block.head, ...block.rows].map(tableRow) }];
    case "commands":
      return block.steps.flatMap(({ label, command }) => [
        ...(label === "" ? [] : [paragraph(`${label}:`)]),
        command.length > commandMax
          ? paragraph("The command is in result.json.")
          : { type: "code", lang: "sh", value: pasteable(command) },
      ]);
    case "excerpt": {
      const { caption, lines, language: lang = null } = block;
      const fenced = { type: "code", lang, value: lines.map(oneLine).join("\n") } as const;
      return [...(caption ? [paragraph(caption)] : []), ...(lines.length > 0 ? [fenced] : [])];
    }
    case "gap":
      return [];
  }
}

function headingOf(depth: 1 | 2, words: Words): BlockContent {
  return { type: "heading", depth, children: phrasing(words, textMax.heading) };
}

function paragraph(words: Words): BlockContent {
  return { type: "paragraph", children: phrasing(words, textMax.paragraph) };
}

function list(items: readonly Words[]): List {
  return {
    type: "list",
    spread: false,
    children: items.map((one) => ({ type: "listItem", spread: false, children: [paragraph(one)] })),
  };
}

function rowWords({ mark, label, text, verbatim }: Row): Words {
  const head = label === "" ? [] : [strong(`${label}:`), " "];
  const words = verbatim ? command(plainText(text)) : text;
  return [mark ? `${marks[mark]} ` : "", head, words].flat();
}

function tableRow(cells: readonly Words[]): TableRow {
  return {
    type: "tableRow",
    children: cells.map((cell) => ({ type: "tableCell", children: phrasing(cell, textMax.cell) })),
  };
}

/** Code is not truncated, because any part of a value may be the wrong one. A `|` in code could end a table cell. */
function phrasing(words: Words, charactersMax: number): PhrasingContent[] {
  return [words].flat().flatMap((one): PhrasingContent[] => {
    const short = truncated(plainText(one), charactersMax);
    if (typeof one === "string") return [text(short)];
    if (one.kind === "code") return [code(one.text)];
    if (one.kind === "command")
      return [
        one.text.length > commandMax ? text("see result.json") : code(pasteable(one.text, "|")),
      ];
    if (one.kind === "link") return [{ type: "link", url: one.url, children: [text(short)] }];
    if (one.kind === "strong") return [{ type: "strong", children: [text(short)] }];
    return splitCode(short).map((part, at) =>
      at % 2 === 0 || part.includes("|") ? text(part) : code(part),
    );
  });
}

/** Text that can neither format, link, nor notify anybody. */
function text(value: string): PhrasingContent {
  return { type: "text", value: oneLine(value).replace(/([@#])(?=\w)/g, `$1${joiner}`) };
}

function code(value: string): PhrasingContent {
  return { type: "inlineCode", value: oneLine(value) || " " };
}

const unprintableRun = new RegExp(`${unprintable.source}+`, unprintable.flags);

/** A table row cannot contain line breaks, and a terminal or a browser would interpret control characters. */
function oneLine(value: string): string {
  return value.replace(unprintableRun, " ");
}
