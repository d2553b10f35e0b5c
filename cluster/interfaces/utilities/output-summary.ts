import { quotable, unlessBinary } from "./plain-text.ts";

const linesMax = 5;
const lineCharsMax = 300;
/** An error's message may have several lines. */
const messageLinesMax = 3;

/** A frame of a stack trace of Node.js, Java, .NET, Python, Ruby, PHP or Rust. */
const frame =
  /^\s+(?:at \S.*(?:[):]\d*|\{)$|File ".*", line \d|from \S+:\d|\.\.\. \d+ |\d+: \S+::)|^#\d+ (?:\/|\{main)/;
/** Lines around a stack trace that say nothing about the error. */
const filler =
  /^(?:\s|[}\]]|Require stack:|- \/|Node\.js v\d|Traceback \(|[Ss]tack (?:back)?trace:|note: |$)/;
/** Go prints the stacks of its goroutines last. */
const goroutines = /\ngoroutine \d+ \[[\s\S]*/;

/** The end of a failed program's output, on one line. A stack trace is replaced by the message of its error. */
export function outputSummary(output: string): string {
  const lines = quotable(output).replace(goroutines, "").split("\n");
  const hasStack = lines.some((line) => frame.test(line));
  return (hasStack ? messagesIn(lines) : lines)
    .map((line) => unlessBinary(line.trim()))
    .filter((line, at, all) => line !== "" && line !== all[at - 1])
    .slice(-linesMax)
    .map((line) => clipped(line, lineCharsMax))
    .join(" | ");
}

/** Most runtimes print the message above the frames. Python prints it below them, and a script may go on after the error. */
function messagesIn(lines: readonly string[]): string[] {
  const messages: string[] = [];
  let paragraph: string[] = [];
  for (const [at, line] of lines.entries()) {
    if (frame.test(line)) {
      messages.push(...paragraph.slice(-messageLinesMax));
      paragraph = [];
    } else if (line.trim() === "" && !frame.test(lines[at + 1] ?? "")) paragraph = [];
    else if (!filler.test(line) || line.includes("[cause]:")) paragraph.push(line);
  }
  const below = lines
    .slice(lines.findLastIndex((line) => frame.test(line)) + 1)
    .filter((line) => !filler.test(line));
  return [...messages, ...below.filter((_, at) => at === 0 || at === below.length - 1)];
}

export function clipped(text: string, charsMax: number): string {
  return text.length > charsMax ? `${text.slice(0, charsMax)}…` : text;
}
