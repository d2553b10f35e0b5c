// Parses PostgreSQL's protocol for the call proxy. To inject a conflict, it replaces a statement with one that fails, and
// rewrites the error. The letters are the protocol's message types, such as Q (Query), P (Parse), B (Bind), E (Execute) and S
// (Sync) in requests, and D (DataRow), E (ErrorResponse) and Z (ReadyForQuery) in responses. Marks are the numbers of a trial's
// unique values in a message.
import { nameSqlFailure } from "../names/failures.ts";
import { type Conflict, type SqlCall, SqlSession } from "../names/sql-session.ts";
import { type Statement, statementsOf, unknownStatement } from "../names/sql-statement.ts";
import type { Pipe, Reading } from "../pipe.ts";
import {
  addMarks,
  enqueue,
  type Outcome,
  type Protocol,
  remember,
  scanMarks,
  scanUpload,
  Unreadable,
  usesTls,
  type Wire,
} from "../protocol.ts";

export const postgres: Protocol = {
  name: "postgres",
  opensWith: "requests",
  // biome-ignore lint/suspicious/noControlCharactersInRegex: A length, then version 3 or the code of a special request.
  opening: /^\0\0..(\0\x03\0[\0-\x02][a-z_]|\x04\xd2\x16[./0])/is,
  partialOpening: /^\0(\0|$)/,
  read: (wire) => new PostgresReader(wire),
};

const sslRequest = 80877103;
const gssRequest = 80877104;
/** Neither a statement nor a portal, so the server fails on it and aborts the transaction itself. */
const poison = "whitewater_conflict";
/** Past this many, a batch's repeated statements are kept once. */
const exactStatementsMax = 100;
const dependencies = "could not serialize access due to read/write dependencies among transactions";
const errors: Record<Conflict, readonly [code: string, message: string]> = {
  deadlock: ["40P01", "deadlock detected"],
  "concurrent-update": ["40001", "could not serialize access due to concurrent update"],
  dependencies: ["40001", dependencies],
  commit: ["40001", dependencies],
};

type Prepared = { readonly statements: readonly Statement[]; readonly marks: readonly string[] };
/** Everything up to a ReadyForQuery. A round trip that executes nothing has no call. */
type RoundTrip = { readonly call?: SqlCall | undefined; injected?: Conflict };

class PostgresReader {
  readonly #wire: Wire;
  readonly #session = new SqlSession({ isMysql: false, hasEscapes: false });
  readonly #prepared = new Map<string, Prepared>();
  readonly #portals = new Map<string, Prepared | undefined>();
  /** The first is the login. */
  readonly #awaited: RoundTrip[] = [{}];
  #awaitsTlsReply = false;
  #wasExtended = false;

  constructor(wire: Wire) {
    this.#wire = wire;
  }

  *requests(): Reading {
    yield* this.#readStartup();
    for (;;) yield* this.#readRequest();
  }

  *responses(): Reading {
    for (;;) {
      yield* this.#wire.responses.peek();
      if (this.#awaitsTlsReply) {
        this.#awaitsTlsReply = false;
        const reply = yield* this.#wire.responses.take(1);
        if (reply.toString() !== "N") throw new Unreadable(usesTls);
      } else yield* this.#readResponse();
    }
  }

  *#readStartup(): Reading {
    const { requests, responses, tls } = this.#wire;
    for (;;) {
      requests.withhold();
      const head = yield* requests.take(8);
      const asksForTls = [sslRequest, gssRequest].includes(head.readInt32BE(4));
      if (asksForTls && requests.isWithholding && tls.begin()) {
        requests.remove();
        responses.insert(Buffer.from("N"));
        responses.flush();
        continue;
      }
      this.#awaitsTlsReply = asksForTls;
      requests.release();
      const settings = yield* requests.take(head.readInt32BE(0) - 8);
      // It hangs up at the question for the password, as a client that requires channel binding does.
      if (settings.includes("\0pg_isready\0")) tls.settle("unknown");
      if (!asksForTls) return;
    }
  }

  *#readRequest(): Reading {
    const { requests } = this.#wire;
    const statements: Statement[] = [];
    const marks: string[] = [];
    let endsCopy = false;
    yield* this.#wire.awaitRequest();
    for (;;) {
      const { type, body } = yield* readMessage(requests, "BCDEFHPQSXcdfp");
      if (type === "Q") {
        const failable = statements.length === 0 ? 1 : 0;
        const all = statements.concat(statementsOf(stringsOf(body)[0], this.#session.dialect));
        return yield* this.#send(this.#session.callOf(all, scanMarks(marks, body), failable), type);
      }
      // The server ignored the Sync that came with the COPY, so this one ends the same round trip.
      if (type === "S" && endsCopy) return requests.release();
      if (type === "S" || type === "F")
        return yield* this.#send(this.#session.callOf(statements, marks, exactStatementsMax), type);
      if (type === "d") scanUpload(this.#awaited.at(-1)?.call, body);
      if ("PBEC".includes(type)) this.#noteExtended(type, body, statements, marks);
      else if ("cf".includes(type) && this.#wasExtended) endsCopy = true;
      // Some versions of node-postgres send a Flush just before each Sync.
      else if (type === "H" && statements.length > 0) requests.mayAwaitReply = true;
      else if (type !== "D") {
        // The client may wait for a reply now. What it has executed can no longer be kept from the server.
        requests.release();
        if (statements.length === 0) yield* this.#wire.awaitRequest();
      }
    }
  }

  #noteExtended(type: string, body: Buffer, statements: Statement[], marks: string[]): void {
    const [name, second] = stringsOf(body);
    if (type === "P") {
      const parsed = statementsOf(second, this.#session.dialect);
      remember(this.#prepared, name, { statements: parsed, marks: scanMarks([], second) });
    } else if (type === "B") {
      const prepared = this.#prepared.get(second);
      remember(this.#portals, name, prepared);
      scanMarks(addMarks(marks, prepared?.marks ?? []), body);
    } else if (type === "E") {
      const [statement] = this.#portals.get(name)?.statements ?? [unknownStatement];
      const isRepeat =
        statements.length > exactStatementsMax &&
        statements.at(-1)?.named.name === statement?.named.name;
      if (statement !== undefined && !isRepeat) enqueue(statements, statement);
    } else (name.startsWith("S") ? this.#prepared : this.#portals).delete(name.slice(1));
  }

  *#send(call: SqlCall | undefined, lastType: string): Reading {
    const { requests } = this.#wire;
    const trip: RoundTrip = { call };
    this.#wasExtended = lastType === "S";
    enqueue(this.#awaited, trip);
    if (call === undefined) return requests.release();
    this.#wire.open(call);
    if (!(yield* this.#wire.send(call)) || call.conflict === undefined) return;
    trip.injected = call.conflict.cause;
    requests.insert(poisoned(requests.remove(), call.conflict.index));
    // A failed statement leaves its transaction aborted, but a failed commit ends it.
    if (trip.injected === "commit") requests.insert(message("Q", "ROLLBACK\0"));
  }

  *#readResponse(): Reading {
    const { responses } = this.#wire;
    const outcome: Outcome = { marks: [], isEmpty: true };
    let hasBegun = false;
    for (;;) {
      if (!hasBegun) yield* this.#wire.awaitResponse();
      const next = String.fromCharCode(yield* responses.peek());
      const injected = this.#awaited[0]?.injected;
      if (injected !== undefined && next === "E") {
        yield* this.#replaceError(injected);
        continue;
      }
      const { type, body } = yield* readMessage(responses, "123ACDEGHIKNRSTVWZcdnstv");
      if (type === "Z") return yield* this.#finish(body.toString(), outcome);
      this.#noteResponse(type, body, outcome);
      // Notifications, notices and settings can arrive at any time.
      hasBegun ||= this.#awaited.length > 0 && !"ANS".includes(type);
      if (!hasBegun) responses.release();
      if (type === "G") responses.pass();
    }
  }

  #noteResponse(type: string, body: Buffer, outcome: Outcome): void {
    if (type === "W") throw new Unreadable("it is a replication stream");
    if (type === "R" && body.readInt32BE(0) === 0) this.#wire.tls.settle("accepted");
    if (type === "E") {
      this.#wire.tls.settle(/SSL|TLS|pg_hba/.test(body.toString()) ? "refused" : "unknown");
      outcome.failure ??= nameSqlFailure(/(?:^|\0)C([0-9A-Z]{5})\0/.exec(body.toString())?.[1]);
    }
    if (type === "S" && stringsOf(body)[0] === "standard_conforming_strings")
      this.#session.dialect.hasEscapes = stringsOf(body)[1] === "off";
    if (type === "D") {
      scanMarks(outcome.marks, body);
      outcome.isEmpty = false;
    }
    if (type === "C")
      outcome.isEmpty &&= / 0$|^(BEGIN|START|COMMIT|ROLLBACK|SAVEPOINT|RELEASE|SET)/.test(
        stringsOf(body)[0],
      );
  }

  *#finish(state: string, outcome: Outcome): Reading {
    const call = this.#awaited.shift()?.call;
    if (outcome.isEmpty) call?.forgetLocks();
    if (this.#awaited.length === 0)
      this.#session.observe(state === "I" ? "idle" : state === "T" ? "open" : "failed");
    if (call === undefined) this.#wire.responses.release();
    else yield* this.#wire.complete(call, outcome);
  }

  *#replaceError(conflict: Conflict): Reading {
    const { responses } = this.#wire;
    const [code, text] = errors[conflict];
    responses.discard();
    const { body } = yield* readMessage(responses, "E");
    // An earlier statement of the round trip may have failed by itself.
    const fields = body.includes(poison)
      ? `SERROR\0VERROR\0C${code}\0M${text}\0\0`
      : body.toString("latin1");
    responses.insert(message("E", fields));
    // The client gets only the ReadyForQuery of the added ROLLBACK.
    for (let type = ""; conflict === "commit" && type !== "C"; responses.release()) {
      if ("ZC".includes(String.fromCharCode(yield* responses.peek()))) responses.discard();
      ({ type } = yield* readMessage(responses, "ACENSZ"));
    }
  }
}

function* readMessage(pipe: Pipe, types: string): Reading<{ type: string; body: Buffer }> {
  const head = yield* pipe.take(5);
  const type = String.fromCharCode(head.readUInt8(0));
  if (!types.includes(type)) throw new RangeError("unknown message");
  return { type, body: yield* pipe.take(head.readInt32BE(1) - 4) };
}

function stringsOf(body: Buffer): [string, string] {
  const endOf = (from: number) => (body.includes(0, from) ? body.indexOf(0, from) : body.length);
  const end = endOf(0);
  return [body.toString("utf8", 0, end), body.toString("utf8", end + 1, endOf(end + 1))];
}

function message(type: string, body: string): Buffer {
  const bytes = Buffer.from(`${type}\0\0\0\0${body}`, "latin1");
  bytes.writeInt32BE(bytes.length - 1, 1);
  return bytes;
}

/** Replaces one Query or Execute. The Parse and Bind stay, because the client may cache the statement. */
function poisoned(request: Buffer, index: number): Buffer {
  for (let at = 0, seen = 0; ;) {
    const type = request.toString("latin1", at, at + 1);
    const end = at + 1 + request.readInt32BE(at + 1);
    if (type === "Q" || (type === "E" && seen++ === index)) {
      const failing = message(type, type === "Q" ? `${poison}\0` : `${poison}\0\0\0\0\0`);
      return Buffer.concat([request.subarray(0, at), failing, request.subarray(end)]);
    }
    at = end;
  }
}
