import { relative } from "node:path";
import { styleText } from "node:util";
import type { Verdict } from "porcupine-ts";
import { hideSecrets } from "../../interfaces/secrets.ts";

/** Where a command speaks: results on stdout, everything else on stderr. */
export type Output = {
  /** What goes on right now: one rewritten line on a terminal, plain lines otherwise. */
  progress(line: string): void;
  /** A line for debugging, on stderr. Absent without `--verbose`, so that nothing is collected for it. */
  readonly detail?: (line: string) => void;
  /** A line that stays, on stderr. */
  note(line: string): void;
  /** The same, of what went wrong or was interrupted: said with `--quiet` too. */
  warn(line: string): void;
  /** The answer for people, on stdout: the one line that `--quiet` leaves; silent with `--json`. */
  verdict(verdict: Verdict, sentence: string): void;
  /** What there is to say beside it, on stdout; silent with `--json`. */
  say(line: string): void;
  /** The result for machines: exactly one JSON value on stdout, only with `--json`. */
  json(value: unknown): void;
};

type Stream = { isTTY?: boolean; columns?: number; write(text: string): unknown };

const colours = { valid: "green", invalid: "red", unknown: "yellow", vacuous: "yellow" } as const;
const clearLine = "\r\u001b[K";

/**
 * Control characters and those that turn the direction of text, written out: what came from a history
 * never speaks to the terminal. Secrets are hidden. Line ends stay, unless GitHub would take what follows for a command.
 */
export function visible(text: string): string {
  return hideSecrets(text).replace(commandLine, lineEnd).replace(hidden, writtenOut);
}

/** A path as seen from here, on one line whatever its name is. */
export function visiblePath(path: string): string {
  return visible(relative(".", path)).replaceAll("\n", lineEnd);
}

function writtenOut(character: string): string {
  return `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}`;
}

const lineEnd = writtenOut("\n");
/** A line end before a workflow command of GitHub Actions (`::error::...`, `##[error]...`). */
const commandLine = /\n(?=\s*(?:::|##\[))/g;
const hidden = /(?!\n)[\p{Cc}\u200e\u200f\u202a-\u202e\u2066-\u2069]/gu;

export function createOutput(options: {
  readonly json: boolean;
  readonly quiet?: boolean;
  /** Every progress line stays, with the time since the start. */
  readonly verbose?: boolean;
  readonly stdout: Stream;
  readonly stderr: Stream;
}): Output {
  const { quiet = false, verbose = false, stdout, stderr } = options;
  const startMs = performance.now();
  let isLineOpen = false;

  function closeLine(): void {
    if (isLineOpen) stderr.write(clearLine);
    isLineOpen = false;
  }

  function warn(line: string): void {
    closeLine();
    stderr.write(`${visible(line)}\n`);
  }

  function detail(line: string): void {
    warn(`[${((performance.now() - startMs) / 1000).toFixed(1)}s] ${line}`);
  }

  function print(line: string): void {
    closeLine();
    if (!options.json) stdout.write(`${line}\n`);
  }

  function paint(verdict: Verdict): string {
    const isPlain = stdout.isTTY !== true || process.env["NO_COLOR"] !== undefined;
    return isPlain ? verdict : styleText(["bold", colours[verdict]], verdict);
  }

  return {
    ...(verbose && { detail }),
    progress: (line) => {
      if (verbose) return detail(line);
      if (quiet) return;
      if (stderr.isTTY !== true) {
        stderr.write(`${visible(line)}\n`);
        return;
      }
      stderr.write(`${clearLine}${visible(line).slice(0, (stderr.columns ?? 80) - 1)}`);
      isLineOpen = true;
    },
    note: (line) => {
      if (!quiet) warn(line);
    },
    warn,
    verdict: (verdict, sentence) => {
      const [first = ""] = sentence.split("\n", 1);
      print(`${paint(verdict)}: ${visible(quiet ? first : sentence)}`);
    },
    say: (line) => {
      if (!quiet) print(visible(line));
    },
    json: (value) => {
      closeLine();
      // JSON.stringify leaves DEL and the C1 controls as they are, and terminals obey those too.
      if (options.json) stdout.write(`${JSON.stringify(value).replace(hidden, writtenOut)}\n`);
    },
  };
}

/** Of a command that ends with a verdict. */
export const quietFlag = [
  "-q, --quiet",
  "print only the verdict line, and errors on stderr",
] as const;

/** For a command that starts nodes. */
export const verboseFlag = [
  "--verbose",
  "print the nodes' output, each setup attempt and all progress to stderr",
] as const;
