// A summary is a list of sections of these blocks. They hold unescaped text, because each printer escapes it in its own way.
import type { Verdict } from "porcupine-ts";
import { truncated } from "../wording/describe.ts";
import type { NextStep } from "../wording/next-steps.ts";

/** A string has no style. `prose` is a message that has settings and commands between backticks. */
export type Inline =
  | string
  | { readonly kind: "code" | "command" | "strong" | "prose"; readonly text: string }
  | { readonly kind: "link"; readonly text: string; readonly url: string };

export type Words = Inline | readonly Inline[];

/** Each verdict has its own mark, so that a log without colour can be read too. */
export const marks: Readonly<Record<Verdict | "optional", string>> = {
  valid: "✓",
  invalid: "✗",
  unknown: "?",
  vacuous: "○",
  optional: "-",
};

/** One labelled line, such as `✓ recovery  2 recoveries` or `Report  runs/7/report.html`. */
export type Row = {
  readonly mark?: keyof typeof marks;
  readonly label: string;
  readonly text: Words;
  /** The text is a path or a command. It is never wrapped, so that it can be copied. */
  readonly verbatim?: boolean;
};

export type Block =
  | { readonly kind: "title" | "quote" | "paragraph"; readonly text: Words }
  | { readonly kind: "list" | "steps"; readonly items: readonly Words[] }
  | { readonly kind: "rows"; readonly rows: readonly Row[] }
  | { readonly kind: "table"; readonly head: readonly string[]; readonly rows: readonly Words[][] }
  | { readonly kind: "commands"; readonly steps: readonly NextStep[] }
  | Excerpt
  | { readonly kind: "gap" };

/** Lines that are never wrapped, below an optional caption. */
type Excerpt = {
  readonly kind: "excerpt";
  readonly caption?: Words;
  readonly lines: readonly string[];
  readonly language?: string | undefined;
};

/** The unit that a printer leaves out if it lacks room, unless the section `isKept`. */
export type Section = {
  readonly heading: Words | null;
  readonly blocks: readonly Block[];
  readonly isKept?: true;
};

/** The functions below skip what is absent, and return nothing if nothing remains. */
export type Maybe<Value> = Value | false | "" | null | undefined;

export function present<Value>(values: readonly Maybe<Value>[]): Value[] {
  return values.filter((value): value is Value => Boolean(value));
}

export function section(heading: Words | null, ...all: Maybe<Block>[]): Section | null {
  const blocks = present(all);
  return blocks.length === 0 ? null : { heading, blocks };
}

export function kept(one: Section | null): Section | null {
  return one && { ...one, isKept: true };
}

export function paragraph(text: Maybe<Words>): Block | null {
  return text ? { kind: "paragraph", text } : null;
}

/** The items of `steps` are numbered. */
export function list(all: readonly Maybe<Words>[], kind: "list" | "steps" = "list"): Block | null {
  const items = present(all);
  return items.length === 0 ? null : { kind, items };
}

export function rows(all: readonly Maybe<Row>[]): Block | null {
  const shown = present(all);
  return shown.length === 0 ? null : { kind: "rows", rows: shown };
}

export function table(head: readonly string[], rows: readonly Words[][]): Block | null {
  return rows.length === 0 ? null : { kind: "table", head, rows };
}

export function commands(steps: readonly NextStep[]): Block | null {
  return steps.length === 0 ? null : { kind: "commands", steps };
}

export function excerpt(lines: readonly Maybe<string>[], caption?: Words): Block {
  const shown = lines.filter((line) => typeof line === "string");
  return { kind: "excerpt", lines: shown, ...(caption && { caption }) };
}

/** A file or a script. */
export function listing(text: string, language?: string): Block {
  return { kind: "excerpt", lines: text.split("\n"), language };
}

/** An empty line on a terminal. The other printers separate all blocks. */
export const gap: Block = { kind: "gap" };

export const code = (text: string): Inline => ({ kind: "code", text });
export const command = (text: string): Inline => ({ kind: "command", text });
export const strong = (text: string): Inline => ({ kind: "strong", text });
export const prose = (text: string): Inline => ({ kind: "prose", text });

/** Code quotes for a single word, such as a value or a digest. Anything longer may contain prose. */
export function codeOrText(text: string): Inline {
  return /\s/.test(text) ? text : code(text);
}

/** A row for a message, if there is one. */
export function row(label: string, text: Maybe<string>): Row | null {
  return text ? { label, text: prose(text) } : null;
}

/** A row for a command, or for a path that `visiblePath` has formatted. */
export function verbatimRow(label: string, text: string): Row {
  return { label, text, verbatim: true };
}

/** The words without their styles. */
export function plainText(words: Words): string {
  return [words]
    .flat()
    .map((one) => (typeof one === "string" ? one : one.text))
    .join("");
}

/** Truncates code or a line of a log, which the printers leave whole. */
export function short(text: string): string {
  return truncated(text, 400);
}
