import type { LaunchedProgram, LaunchProgram } from "../../interfaces/client-launcher.ts";
import { plainText, quotable } from "../../interfaces/utilities/plain-text.ts";
import { answerBytesMax } from "./exchange-text.ts";
import { parseBody } from "./http-messages.ts";
import { launchLocally } from "./launch-locally.ts";
import { missingLibrary } from "./missing-library.ts";
import { readShard } from "./read-shards.ts";

/** A program's response to one operation. */
export type ProgramAnswer = {
  readonly type: "ok" | "fail" | "info";
  readonly value?: unknown;
  readonly error?: string;
  readonly rejected?: true;
  /** The program marked the system's response as impossible. */
  readonly malformed?: true;
  readonly exitCode?: number;
  /** The node that executed it, if the program reports that. */
  readonly node?: string;
  readonly shard?: string;
  /** The `{"event": ...}` lines received since the previous response. */
  readonly events?: readonly unknown[];
};

export type ProgramStart = {
  /** A command line for `sh`. */
  readonly command: string;
  /** Runs it in a container. Absent: it runs on this machine, in `folder`. */
  readonly launch?: LaunchProgram | undefined;
  readonly folder: string;
  readonly env: Readonly<Record<string, string>>;
  /** Receives its standard error. */
  readonly log: (text: string) => void;
  /** Receives a sentence about a problem with the program itself: a missing library, or output that is not a response. */
  readonly onProblem: (sentence: string) => void;
};

const shownMax = 80;
/** The limit between two responses. */
const strayLinesMax = 10_000;

/** A client program. It reads operations as JSON lines on standard input, and writes one response line for each. */
export class ProgramProcess {
  /** Receives its standard error. A spare gets another log when it replaces a process. */
  log: (text: string) => void;
  readonly #start: ProgramStart;
  /** The command as it appears in messages. */
  readonly #name: string;
  readonly #child: LaunchedProgram;
  readonly #startedMs = performance.now();
  readonly #calls = new Map<number, (answer: ProgramAnswer) => void>();
  readonly #events: unknown[] = [];
  #lastId = 0;
  #answers = 0;
  /** How many `close` messages may still get a reply that has no id. */
  #closes = 0;
  /** Its output since the last response: the incomplete line, and the total size. */
  #line: string[] = [];
  #unansweredLength = 0;
  #strayLines = 0;
  #lastError = "";
  /** Its error line about a missing library, with advice. */
  #missing: string | null = null;
  #stray: string | null = null;
  #end: string | null = null;

  constructor(start: ProgramStart) {
    this.#start = start;
    this.log = start.log;
    this.#name = `\`${plainText(start.command.trim())}\``;
    const { command, folder, launch = launchLocally(folder) } = start;
    // Python would otherwise buffer output that is printed without `flush`.
    const env = { PYTHONUNBUFFERED: "1", ...start.env };
    this.#child = launch(
      { command, env },
      {
        onStdout: (text) => this.#read(text),
        onStderr: (text) => this.#onStderr(text),
        onExit: () => {
          this.#end ??= "exited";
        },
        onEnd: (how, exitCode) => this.#onEnd(how, exitCode),
      },
    );
  }

  /** A sentence on how it exited or why it was killed; null while it accepts operations. */
  get fate(): string | null {
    return this.#end;
  }

  /** How many responses it has written, including late ones. */
  get responses(): number {
    return this.#answers;
  }

  get ageMs(): number {
    return performance.now() - this.#startedMs;
  }

  /** Calls `done` once, within `timeoutMs`. A request without a response by then is `info`. */
  ask(call: Fields, timeoutMs: number, done: (answer: ProgramAnswer) => void): void {
    this.#request(call, timeoutMs, (answer) =>
      done(this.#events.length === 0 ? answer : { ...answer, events: this.#events.splice(0) }),
    );
  }

  /** Whether the process responds to anything before this request ends. Its events are kept for the next operation. */
  probe(call: Fields, timeoutMs: number): Promise<boolean> {
    if (this.#end !== null) return Promise.resolve(false);
    const before = this.#answers;
    return new Promise((resolve) => {
      this.#request(call, timeoutMs, () => resolve(this.#answers > before));
    });
  }

  /** Notifies a shared process that a client has finished. A reply is allowed, and ignored. */
  close(client: number): void {
    this.#closes += 1;
    this.#send({ client, f: "close" });
  }

  #request(call: Fields, timeoutMs: number, done: (answer: ProgramAnswer) => void): void {
    const id = this.#send(call);
    const expire = (): void => {
      const mute = `${this.#name} has not responded to any request yet`;
      const why = this.#stray ?? (this.#answers === 0 ? mute : null);
      this.#settle(id, { type: "info", error: why === null ? "timeout" : `timeout; ${why}` });
    };
    // A response may have arrived while this process was stalled, so read pending input before timing out.
    const timer = setTimeout(() => setImmediate(expire), timeoutMs);
    this.#calls.set(id, (answer) => {
      clearTimeout(timer);
      done(answer);
    });
  }

  #send(message: Fields): number {
    this.#lastId += 1;
    this.#child.write(`${JSON.stringify({ id: this.#lastId, ...message })}\n`);
    return this.#lastId;
  }

  /** Kills the process and its children. Operations in flight complete as `info`, with this reason. */
  end(why: string, exitCode?: number | null): void {
    this.#child.kill();
    const fate = `${this.#name} ${why}`;
    this.#end = fate;
    for (const id of [...this.#calls.keys()]) {
      this.#settle(id, {
        type: "info",
        error: fate,
        ...(typeof exitCode === "number" && { exitCode }),
      });
    }
  }

  #onEnd(how: string, exitCode?: number | null): void {
    if (this.#missing !== null && this.#answers === 0) {
      this.#report(`${this.#name} ${how}: ${this.#missing}`);
    }
    this.end(this.#lastError === "" ? how : `${how}: ${this.#lastError}`, exitCode);
  }

  #settle(id: number, answer: ProgramAnswer): void {
    const done = this.#calls.get(id);
    this.#calls.delete(id);
    done?.(answer);
  }

  #read(text: string): void {
    this.#unansweredLength += text.length;
    const [end = "", ...others] = text.split("\n");
    this.#line.push(end);
    for (const next of others) {
      const line = this.#line.join("").trim();
      this.#line = [next];
      if (line !== "") this.#take(line);
      if (this.#end !== null) return;
    }
    if (this.#unansweredLength > answerBytesMax) {
      this.end(`wrote more than ${answerBytesMax} characters without a response`);
    }
  }

  #take(line: string): void {
    // The Antithesis SDKs for Python and Java print this when `assertions` is on.
    if (line.startsWith("Assertion output will be sent to")) return;
    const parsed = parseBody(line);
    const fields = typeof parsed === "object" ? (parsed as Fields | null) : null;
    if (fields !== null && fields["id"] === undefined && fields["event"] !== undefined) {
      this.#events.push(fields["event"]);
      return;
    }
    const answer = fields && answerIn(fields);
    if (answer === null && fields !== null && this.#isCloseReply(fields)) {
      this.#closes -= 1;
      return;
    }
    if (answer === null || answer.id > this.#lastId) {
      this.#strayLines += 1;
      if (this.#strayLines > strayLinesMax)
        this.end(`wrote ${strayLinesMax} lines without a response`);
      if (this.#stray !== null) return;
      const plain = quotable(line);
      const shown = JSON.stringify(
        plain.length > shownMax ? `${plain.slice(0, shownMax)}...` : plain,
      );
      this.#stray =
        `${this.#name} wrote ${shown}, which is not a response. Standard output is only for JSON lines ` +
        `such as {"id":7,"type":"ok"}. Write everything else to standard error`;
      this.#report(this.#stray);
      return;
    }
    this.#answers += 1;
    // A late response has no pending call.
    if (this.#calls.has(answer.id)) {
      this.#unansweredLength = 0;
      this.#strayLines = 0;
    }
    this.#settle(answer.id, answer);
  }

  /** A reply to `close` may be any JSON object that does not name a pending request. */
  #isCloseReply({ id }: Fields): boolean {
    return this.#closes > 0 && !(typeof id === "number" && this.#calls.has(id));
  }

  #report(problem: string): void {
    this.log(`${problem}\n`);
    this.#start.onProblem(problem);
  }

  #onStderr(text: string): void {
    this.log(text);
    for (const line of this.#missing === null ? text.split("\n") : []) {
      const remedy = missingLibrary(line, this.#start.launch !== undefined);
      if (remedy !== null) this.#missing = `${plainText(line.trim()).slice(0, 200)}; ${remedy}`;
    }
    const last = text.trimEnd().split("\n").at(-1)?.trim() ?? "";
    if (last !== "") this.#lastError = quotable(last).slice(0, 200);
  }
}

type Fields = Readonly<Record<string, unknown>>;

function answerIn(fields: Fields): (ProgramAnswer & { readonly id: number }) | null {
  const { id, type, value, error, rejected, impossible, node, shard } = fields;
  if (typeof id !== "number" || (type !== "ok" && type !== "fail" && type !== "info")) return null;
  return {
    id,
    type,
    ...(value === undefined ? {} : { value }),
    ...(error != null && { error: plainText(String(error)).slice(0, 500) }),
    ...(rejected === true && { rejected }),
    ...(impossible === true && { type: "info", malformed: true }),
    ...(typeof node === "string" ? { node } : {}),
    ...readShard(shard),
  };
}
