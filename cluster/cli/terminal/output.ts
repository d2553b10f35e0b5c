import { relative } from "node:path";
import { styleText } from "node:util";
import type { Command } from "commander";
import type { Verdict } from "porcupine-ts";
import { marks, plainText, type Row } from "../../../reports/summary/blocks.ts";
import { unprintable } from "../../../reports/wording/describe.ts";
import { hideSecrets, unicodeEscape } from "../../interfaces/secrets/secrets.ts";
import { alignRows, wrap } from "./layout.ts";

/** A command's output: results on stdout, and everything else on stderr. */
export type Output = {
  /** Shows progress: one rewritten line on a terminal, and plain lines otherwise. */
  progress(line: string): void;
  /** A line for debugging, on stderr. Absent without `--verbose`, so that nothing is collected for it. */
  readonly detail?: (line: string) => void;
  /** A permanent line on stderr. */
  note(line: string): void;
  /** Like `note`, for errors and interruptions. Also printed with `--quiet`. */
  warn(line: string): void;
  /** With `--quiet` or `--json`, which print no details, so that a command need not compute any. */
  readonly isTerse: boolean;
  /** The verdict line on stdout, which is all that `--quiet` leaves. Silent with `--json`. */
  verdict(verdict: Verdict, sentence: string): void;
  /** Further result lines on stdout. Silent with `--json`. */
  say(line: string): void;
  /** Like `say`, for prose: wrapped to the terminal, with `prefix` before the first line and as much indentation after it. */
  paragraph(text: string, prefix?: string): void;
  /** Like `say`, for a labelled block: aligned, wrapped to the terminal, and with coloured marks. */
  rows(rows: readonly Row[], indent?: string): void;
  /** The result for machines: exactly one JSON value on stdout, only with `--json`. */
  json(value: unknown): void;
};

type Stream = { isTTY?: boolean; columns?: number; write(text: string): unknown };

const colours = { valid: "green", invalid: "red", unknown: "yellow", vacuous: "yellow" } as const;
const clearLine = "\r\u001b[K";

/**
 * Escapes control and bidirectional characters, so that text from a history cannot control the terminal. Hides secrets. Keeps
 * line breaks, unless GitHub would read the next line as a command.
 */
export function visible(text: string): string {
  return hideSecrets(text).replace(commandLine, lineEnd).replace(unprintable, unlessLineEnd);
}

/** A path relative to the working directory, on one line whatever characters it contains. */
export function visiblePath(path: string): string {
  return visible(relative(".", path)).replaceAll("\n", lineEnd);
}

function unlessLineEnd(character: string): string {
  return character === "\n" ? character : unicodeEscape(character);
}

const lineEnd = unicodeEscape("\n");
/** A line end before a workflow command of GitHub Actions (`::error::...`, `##[error]...`). */
const commandLine = /\n(?=\s*(?:::|##\[))/g;

function paint(stream: Stream, verdict: Verdict, text: string): string {
  const isPlain = stream.isTTY !== true || process.env["NO_COLOR"] !== undefined;
  return isPlain ? text : styleText(["bold", colours[verdict]], text);
}

export type OutputFlags = {
  readonly json?: boolean;
  readonly quiet?: boolean;
  /** Keeps every progress line, with the time of day, which cannot be mistaken for a run's own time. */
  readonly verbose?: boolean;
};

export function createOutput(options: OutputFlags & { stdout?: Stream; stderr?: Stream }): Output {
  const { json = false, quiet = false, verbose = false } = options;
  const { stdout = process.stdout, stderr = process.stderr } = options;
  let isLineOpen = false;
  let lastProgress: string | undefined;
  // A pipe is not wrapped, so that grep finds whole phrases.
  const width = (): number => (stdout.isTTY && stdout.columns) || Number.POSITIVE_INFINITY;

  function closeLine(): void {
    if (isLineOpen) stderr.write(clearLine);
    isLineOpen = false;
  }

  function warn(line: string): void {
    closeLine();
    stderr.write(`${visible(line)}\n`);
  }

  function detail(line: string): void {
    warn(`[${new Date().toISOString().slice(11)}] ${line}`);
  }

  function print(line: string): void {
    closeLine();
    if (!json) stdout.write(`${line}\n`);
  }

  function say(lines: readonly string[], style = (text: string) => text): void {
    // Wrapping can move a workflow command to the start of a line, so escape the start of every line.
    if (!quiet) print(style(visible(["", ...lines].join("\n")).replace(/^\n/, "")));
  }

  return {
    ...(verbose && { detail }),
    isTerse: quiet || json,
    progress: (line) => {
      if (verbose) return detail(line);
      if (quiet) return;
      const isNew = line !== lastProgress;
      lastProgress = line;
      if (stderr.isTTY !== true) return isNew ? warn(line) : undefined;
      stderr.write(`${clearLine}${visible(line).slice(0, (stderr.columns ?? 80) - 1)}`);
      isLineOpen = true;
    },
    note: (line) => {
      if (!quiet) warn(line);
    },
    warn,
    verdict: (verdict, sentence) => {
      const [first = ""] = sentence.split("\n", 1);
      print(`${paint(stdout, verdict, verdict)}: ${visible(quiet ? first : sentence)}`);
    },
    say: (line) => say([line]),
    paragraph: (text, prefix = "") => say(wrap(prefix, visible(text), width())),
    rows: (rows, indent) => {
      const safe = rows.map((row) => ({
        ...row,
        label: visible(row.label),
        text: visible(plainText(row.text)),
      }));
      for (const [index, lines] of alignRows(safe, width(), indent).entries()) {
        const mark = rows[index]?.mark;
        const isPlain = mark === undefined || mark === "optional";
        say(
          lines,
          isPlain
            ? undefined
            : (text) => text.replace(marks[mark], paint(stdout, mark, marks[mark])),
        );
      }
    },
    json: (value) => {
      closeLine();
      // JSON.stringify leaves DEL and the C1 controls as they are, and terminals obey those too.
      if (json) stdout.write(`${JSON.stringify(value).replace(unprintable, unlessLineEnd)}\n`);
    },
  };
}

/** For a command that ends with a verdict. */
export const quietFlag = [
  "-q, --quiet",
  "print only the verdict line, and errors on stderr",
] as const;

/** For a command that starts nodes. */
export const verboseFlag = [
  "--verbose",
  "print the nodes' output, each setup attempt and all progress to stderr",
] as const;

/** Declares the `OutputFlags`, for a command that starts nodes and ends with a verdict. */
export function addOutputFlags(command: Command): void {
  command.option(...quietFlag).option(...verboseFlag);
  command.option("--json", "print the result as JSON");
}
