// Parses Redis's protocol for the call proxy, and pairs each command with its reply. Marks are the numbers of a trial's unique
// values in a message. A call is empty if it found or changed nothing, as an idle worker's poll does.
import type { NamedCall } from "../../../interfaces/named-calls.ts";
import { nameRedisFailure } from "../names/failures.ts";
import { nameCommand, nameTransaction } from "../names/redis-command.ts";
import type { Pipe, Reading } from "../pipe.ts";
import {
  addMarks,
  type Call,
  enqueue,
  type Protocol,
  scanMarks,
  Unreadable,
  type Wire,
} from "../protocol.ts";

export const redis: Protocol = {
  name: "redis",
  opensWith: "requests",
  opening: /^(\*\d+\r\n\$|PING\r?\n)/i,
  partialOpening: /^(\*[\d\r\n]*|P(I(N(G\r?)?)?)?)$/i,
  read: (wire) => new RedisReader(wire),
};

const wordsMax = 12;
const subscription = /^[PS]?(UN)?SUBSCRIBE$/;
/** Other writes, such as HSET, also return 0 when they change a value. */
const countsChanges = /DEL|REM|UNLINK|NX$|EXPIRE|SADD|XACK|XTRIM/;

/** A RESP2 or RESP3 value, flattened. */
type Value = {
  readonly type: string;
  /** Its first scalars. */
  readonly words: string[];
  readonly marks: string[];
  /** How many of its scalars are neither null nor an error. */
  count: number;
};

/** The commands from MULTI on have no call of their own, because nothing happens before EXEC. */
type Awaited = { readonly command: string; readonly call?: Call; replies: number };

class RedisReader {
  readonly #wire: Wire;
  readonly #awaited: Awaited[] = [];
  #queued: { readonly commands: NamedCall[]; readonly marks: string[] } | undefined;
  /** In RESP2, only this tells a message from a response. */
  #isSubscribed = false;

  constructor(wire: Wire) {
    this.#wire = wire;
  }

  *requests(): Reading {
    const { requests } = this.#wire;
    for (;;) {
      yield* this.#wire.awaitRequest();
      const isInline = String.fromCharCode(yield* requests.peek()) !== "*";
      const request = isInline ? inline(yield* requests.line()) : yield* readValue(requests);
      const call = request.count === 0 ? undefined : this.#noteCommand(request);
      if (call === undefined) requests.release();
      else {
        this.#wire.open(call);
        yield* this.#wire.send(call);
      }
    }
  }

  *responses(): Reading {
    for (;;) {
      yield* this.#wire.awaitResponse();
      const { type, words, marks, count } = yield* readValue(this.#wire.responses);
      const [next] = this.#awaited;
      if (this.#isPush(type, words) || next === undefined) {
        this.#wire.responses.release();
        continue;
      }
      if (--next.replies > 0 && type !== "-") continue;
      this.#awaited.shift();
      const { call, command } = next;
      if (command === "RESET") this.#isSubscribed = false;
      // If EXEC is already in flight, the replies before it stay withheld with its response.
      if (call === undefined) continue;
      const isZero = type === ":" && words[0] === "0";
      const isEmpty =
        count === 0 || (isZero && (call.named.kind === "read" || countsChanges.test(command)));
      if (type === "-" && words[0]?.startsWith("NOSCRIPT")) this.#wire.forget(call);
      else
        yield* this.#wire.complete(call, {
          marks: call.named.kind === "upkeep" ? [] : marks,
          isEmpty,
          failure: "-!".includes(type) ? nameRedisFailure(words[0]) : undefined,
        });
    }
  }

  #noteCommand({ words: [first = "", ...rest], marks, count }: Value): Call | undefined {
    const command = first.toUpperCase();
    if (!/^[A-Z][A-Z._]{1,30}$/.test(command)) throw new RangeError("invalid command");
    if (/^P?SYNC$/.test(command)) throw new Unreadable("it is a replication stream");
    if (command === "MONITOR" || (command === "CLIENT" && /^reply$/i.test(rest[0] ?? "")))
      throw new Unreadable("its responses do not follow its requests");
    const named = nameCommand([command, ...rest]);
    const call = this.#callOf(command, named, named.kind === "upkeep" ? [] : marks);
    // Each channel is confirmed on its own.
    const replies = call !== undefined && subscription.test(command) ? count - 1 : 1;
    enqueue(this.#awaited, { command, replies, ...(call && { call }) });
    return call;
  }

  #callOf(command: string, named: NamedCall, marks: string[]): Call | undefined {
    const queued = this.#queued;
    if (command === "MULTI") this.#queued ??= { commands: [], marks: [] };
    else if (queued === undefined) return { named, marks };
    else if (["EXEC", "DISCARD", "RESET"].includes(command)) {
      this.#queued = undefined;
      return {
        named: command === "EXEC" ? nameTransaction(queued.commands) : named,
        marks: queued.marks,
      };
    } else {
      enqueue(queued.commands, named);
      addMarks(queued.marks, marks);
    }
    return undefined;
  }

  #isPush(type: string, words: readonly string[]): boolean {
    const awaited = this.#awaited[0]?.command ?? "";
    const mayPush =
      type === ">" || (type === "*" && (this.#isSubscribed || subscription.test(awaited)));
    if (!mayPush) return false;
    const event = words[0]?.toUpperCase() ?? "";
    if (!subscription.test(event)) return event !== "PONG";
    this.#isSubscribed = type === "*" && words.at(-1) !== "0";
    return event !== awaited;
  }
}

function inline(line: string): Value {
  const words = line.split(" ").filter(Boolean);
  return { type: "*", words, marks: scanMarks([], line), count: words.length };
}

function* readValue(pipe: Pipe): Reading<Value> {
  // Attributes describe the value that follows them.
  while (String.fromCharCode(yield* pipe.peek()) === "|")
    yield* readElements(pipe, "|", 2 * lengthOf(yield* pipe.line()));
  return yield* readElements(pipe, String.fromCharCode(yield* pipe.peek()), 1);
}

/** Counts the values that are still due instead of recursing, so that nesting costs no memory. */
function* readElements(pipe: Pipe, outerType: string, elements: number): Reading<Value> {
  const value: Value = { type: outerType, words: [], marks: [], count: 0 };
  for (let due = elements; due > 0; due--) {
    const line = yield* pipe.line();
    const type = line[0] ?? " ";
    if (line === "_" || line === "$-1" || line === "*-1") continue;
    if ("*~>".includes(type)) due += lengthOf(line);
    else if ("%|".includes(type)) due += 2 * lengthOf(line) + (type === "|" ? 1 : 0);
    else {
      let word = line.slice(1);
      if ("$=!".includes(type)) {
        word = (yield* pipe.take(lengthOf(line))).toString("latin1");
        yield* pipe.line();
      } else if (!"+-:,#(".includes(type)) throw new RangeError("unknown type");
      if (value.words.length < wordsMax) value.words.push(word);
      if (!"-!".includes(type)) value.count++;
      scanMarks(value.marks, word);
    }
  }
  return value;
}

function lengthOf(line: string): number {
  if (!/^.\d{1,10}$/.test(line)) throw new RangeError("invalid length");
  return Number(line.slice(1));
}
