// Parses MongoDB's wire protocol for the call proxy. To inject a write conflict, it replaces the command with `abortTransaction`,
// and the response with the error. Marks are the numbers of a trial's unique values in a message.
import { type Document, deserialize, Long, serialize } from "bson";
import { nameMongoFailure } from "../names/failures.ts";
import { nameMongoCommand } from "../names/mongodb-command.ts";
import { nameCommit, nameVerb } from "../names/shapes.ts";
import { keptBytesMax, type Pipe, type Reading } from "../pipe.ts";
import {
  type Call,
  type Outcome,
  type Protocol,
  remember,
  scanMarks,
  Unreadable,
  type Wire,
} from "../protocol.ts";

export const mongodb: Protocol = {
  name: "mongodb",
  opensWith: "requests",
  // biome-ignore lint/suspicious/noControlCharactersInRegex: A length, an id, no id of a request, and OP_QUERY or OP_MSG.
  opening: /^..\0\0....\0\0\0\0[\xd4\xdd]\x07\0\0/s,
  partialOpening: /^(.{0,2}$|..\0)/s,
  read: (wire) => new MongoReader(wire),
};

const opcodes = { reply: 1, query: 2004, compressed: 2012, message: 2013 };
const flags = { checksum: 1, moreToCome: 2 };
const messageBytesMax = 48_000_000;
/** Results stay undecoded. The server accepts patterns and strings that JavaScript does not. */
const decoding = {
  bsonRegExp: true,
  validation: { utf8: false },
  fieldsAsRaw: { firstBatch: true, nextBatch: true },
  allowObjectSmallerThanBufferSize: true,
};
const writeConflict = {
  errorLabels: ["TransientTransactionError"],
  ok: 0,
  errmsg:
    "Write conflict during plan execution and yielding is disabled. Please retry your operation or multi-document transaction.",
  code: 112,
  codeName: "WriteConflict",
};

type Message = {
  readonly id: number;
  readonly flags: number;
  /** With its document sequences as fields. */
  readonly body: Document;
  readonly marks: string[];
};
type Awaited = {
  readonly id: number;
  readonly call: Call | undefined;
  readonly offersCompression: boolean;
  hasConflict?: boolean;
};

class MongoReader {
  readonly #wire: Wire;
  /** A driver sends no request on a connection until it has the previous response. */
  #awaited: Awaited | undefined;

  constructor(wire: Wire) {
    this.#wire = wire;
  }

  *requests(): Reading {
    for (;;) {
      yield* this.#wire.awaitRequest();
      const request = yield* readMessage(this.#wire.requests);
      if (request.body["internalClient"])
        throw new Unreadable("it connects the members of a MongoDB cluster");
      if (this.#awaited) throw new Unreadable("its responses do not follow its requests");
      yield* this.#send(request);
    }
  }

  *responses(): Reading {
    const { responses } = this.#wire;
    for (;;) {
      yield* this.#wire.awaitResponse();
      // The later responses of a stream, such as that of a monitor, belong to no call.
      const awaited = this.#awaited;
      if (awaited?.offersCompression) responses.withhold();
      if (awaited?.hasConflict) responses.discard();
      const response = yield* readMessage(responses);
      this.#awaited = undefined;
      if (awaited?.hasConflict) responses.insert(message(response.id, awaited.id, writeConflict));
      if (awaited?.offersCompression && !(response.flags & flags.checksum))
        declineCompression(responses);
      if (awaited?.call === undefined) responses.release();
      else
        yield* this.#complete(
          awaited.call,
          awaited.hasConflict ? writeConflict : response.body,
          response.marks,
        );
    }
  }

  *#complete(call: Call, body: Document, marks: string[]): Reading {
    const outcome = outcomeOf(body);
    // `$out` and `$merge` do not say what they have written.
    if (call.named.kind === "write" && call.named.verb === "AGGREGATE") outcome.isEmpty = false;
    // Any error aborts a transaction, but a commit may be sent again.
    if (outcome.failure && call.transaction && call.named.kind !== "write")
      call.transaction.writes.clear();
    yield* this.#wire.complete(call, {
      ...outcome,
      isPartial: Boolean(body["ok"]) && !outcome.isEmpty && call.transaction === undefined,
      marks: call.named.kind === "upkeep" ? [] : marks,
    });
  }

  *#send(request: Message): Reading {
    const { requests } = this.#wire;
    const { id, body } = request;
    // A monitor's `hello` waits for a change of the topology, so it would look like a worker that waits for a job.
    const call = body["maxAwaitTimeMS"] === undefined ? this.#callOf(request) : undefined;
    const offersCompression = body["compression"]?.some((name: string) => name !== "none");
    const awaited: Awaited = { id, call, offersCompression };
    const isAcknowledged = !(request.flags & flags.moreToCome);
    if (isAcknowledged) this.#awaited = awaited;
    if (call === undefined) return requests.release();
    this.#wire.open(call);
    if (yield* this.#wire.send(call)) {
      awaited.hasConflict = true;
      requests.remove();
      requests.insert(message(id, 0, abortOf(body)));
    }
    if (!isAcknowledged) yield* this.#wire.complete(call, { marks: [], isEmpty: false });
  }

  #callOf({ body, marks }: Message): Call {
    const { label, ...named } = nameMongoCommand(body);
    if (named.kind === "upkeep") return { named, marks: [] };
    // A retryable write has a `txnNumber` too, but no `autocommit`.
    if (body["autocommit"] !== false) return { named, marks };
    const { sessions } = this.#wire;
    const session = body["lsid"].id.toString("hex");
    const id = `${session.slice(0, 8)}:${body["txnNumber"]}`;
    const known = sessions.get(session);
    const transaction =
      known?.id === id ? known : { id, marks: [], hasChangedData: false, writes: new Map() };
    remember(sessions, session, transaction);
    if (body["abortTransaction"])
      return { named: nameVerb("ROLLBACK", "boundary"), marks, transaction };
    if (body["commitTransaction"])
      return { named: nameCommit(transaction.writes), marks, transaction };
    if (named.kind === "read") return { named, marks, transaction };
    transaction.writes.set(label, named);
    // A new document conflicts only through a unique index, which the proxy does not know.
    const mayConflict = ["UPDATE", "DELETE", "FINDANDMODIFY"].includes(named.verb);
    return {
      named: { ...named, kind: "step", ...(mayConflict && { error: "conflict" }) },
      marks,
      transaction,
    };
  }
}

function outcomeOf(body: Document): Omit<Outcome, "marks"> {
  const { ok, code, writeErrors, nErrors, cursor, lastErrorObject, values, n } = body;
  if (!ok) return { isEmpty: true, failure: nameMongoFailure(code) };
  if (writeErrors?.[0]) return { isEmpty: !n, failure: nameMongoFailure(writeErrors[0].code) };
  if (nErrors === undefined) {
    const rows = cursor?.firstBatch ?? cursor?.nextBatch ?? values;
    return { isEmpty: (rows?.length ?? lastErrorObject?.n ?? n) === 0 };
  }
  // Only `bulkWrite` counts its errors. Its cursor has the result of each statement.
  const results: Document[] = cursor.firstBatch.map((raw: Buffer) => deserialize(raw, decoding));
  const counts = ["nInserted", "nMatched", "nUpserted", "nDeleted"].map((field) => body[field]);
  const failure = nErrors
    ? nameMongoFailure(results.find((one) => !one["ok"])?.["code"])
    : undefined;
  return { isEmpty: !counts.some(Boolean), failure };
}

/** All commands of a transaction must have the same API version. */
function abortOf(command: Document): Document {
  const { lsid, txnNumber, apiVersion, apiStrict, apiDeprecationErrors } = command;
  const session = { lsid, txnNumber: Long.fromValue(txnNumber), autocommit: false };
  return {
    abortTransaction: 1,
    ...session,
    apiVersion,
    apiStrict,
    apiDeprecationErrors,
    $db: "admin",
  };
}

/** A driver compresses only if the handshake's response lists a compressor. It ignores a field that it does not know. */
function declineCompression(responses: Pipe): void {
  const response = responses.remove().toString("latin1");
  responses.insert(
    Buffer.from(response.replace("\x04compression\0", "\x04unavailable\0"), "latin1"),
  );
}

function* readMessage(pipe: Pipe): Reading<Message> {
  const head = yield* pipe.take(20);
  const [length, opcode] = [head.readInt32LE(0), head.readInt32LE(12)];
  if (opcode === opcodes.compressed) throw new Unreadable("it is compressed");
  if (!Object.values(opcodes).includes(opcode) || length > messageBytesMax)
    throw new RangeError("unknown message");
  // The session of a command follows its documents, so the start of a message is not enough.
  const bytes = yield* pipe.take(length - head.length, messageBytesMax);
  const own = opcode === opcodes.message ? head.readInt32LE(16) : 0;
  const end = own & flags.checksum ? -4 : undefined;
  return {
    id: head.readInt32LE(4),
    flags: own,
    body:
      opcode === opcodes.message ? sectionsOf(bytes.subarray(0, end)) : legacyBodyOf(opcode, bytes),
    marks: scanMarks([], bytes.subarray(0, keptBytesMax)),
  };
}

function sectionsOf(bytes: Buffer): Document {
  let body: Document = {};
  const sequences: Document = {};
  for (const [at, end] of piecesOf(bytes, 0, bytes.length, 1)) {
    if (bytes[at - 1] === 0) body = documentAt(bytes, at);
    else {
      const nameEnd = bytes.indexOf(0, at + 4);
      const documents = [...piecesOf(bytes, nameEnd + 1, end, 0)];
      sequences[bytes.toString("utf8", at + 4, nameEnd)] = documents.map(([from]) =>
        documentAt(bytes, from),
      );
    }
  }
  return { ...body, ...sequences };
}

/** Sections and documents both start with their length. A section has one byte for its kind before that. */
function* piecesOf(
  bytes: Buffer,
  from: number,
  end: number,
  gap: number,
): Generator<[number, number]> {
  for (let at = from + gap; at < end; at += bytes.readInt32LE(at) + gap) {
    if (bytes.readInt32LE(at) < 5) throw new RangeError("invalid length");
    yield [at, at + bytes.readInt32LE(at)];
  }
}

/** Drivers still send their handshake as OP_QUERY, because they do not know the server's version yet. */
function legacyBodyOf(opcode: number, bytes: Buffer): Document {
  if (opcode === opcodes.reply) return documentAt(bytes, 16);
  const nameEnd = bytes.indexOf(0);
  if (!bytes.toString("latin1", 0, nameEnd).endsWith(".$cmd"))
    throw new Unreadable("it uses the protocol of MongoDB 3.0");
  const query = documentAt(bytes, nameEnd + 9);
  return query["$query"] ?? query;
}

function documentAt(bytes: Buffer, index: number): Document {
  return deserialize(bytes, { ...decoding, index });
}

function message(id: number, responseTo: number, body: Document): Buffer {
  const bytes = Buffer.concat([Buffer.alloc(21), serialize(body)]);
  for (const [at, field] of [bytes.length, id, responseTo, opcodes.message].entries())
    bytes.writeInt32LE(field, 4 * at);
  return bytes;
}
