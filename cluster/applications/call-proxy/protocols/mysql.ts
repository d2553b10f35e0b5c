// Parses the protocol of MySQL and MariaDB for the call proxy. To inject a deadlock, it sends a `ROLLBACK` after the statement,
// and replaces both responses with the error. Marks are the numbers of a trial's unique values in a message.
import { nameSqlFailure } from "../names/failures.ts";
import { nameVerb } from "../names/shapes.ts";
import { SqlSession } from "../names/sql-session.ts";
import { type Statement, statementsOf, unknownStatement } from "../names/sql-statement.ts";
import type { Pipe, Reading } from "../pipe.ts";
import {
  type Call,
  enqueue,
  type Outcome,
  type Protocol,
  remember,
  scanMarks,
  scanUpload,
  type TlsRequest,
  Unreadable,
  usesTls,
  type Wire,
} from "../protocol.ts";

export const mysql: Protocol = {
  name: "mysql",
  opensWith: "responses",
  // The first packet has protocol version 10 and the server's version, or an error.
  opening: /^..\0\0(\n\d|\xff)/s,
  partialOpening: /^(.{0,2}$|..\0)/s,
  read: (wire) => new MysqlReader(wire),
};

const capability = {
  notMariadb: 1,
  compression: 0x20 | (1 << 26),
  tls: 0x800,
  noEof: 1 << 24,
  attributes: 1 << 27,
};
const status = { inTransaction: 1, autocommit: 2, moreResults: 8, cursor: 0x40, noEscapes: 0x200 };
const header = { ok: 0, upload: 0xfb, eof: 0xfe, error: 0xff };
const commands: Readonly<Record<number, string>> = {
  1: "quit",
  3: "query",
  4: "fetch",
  14: "ping",
  17: "login",
  18: "replicate",
  22: "prepare",
  23: "execute",
  24: "long-data",
  25: "close",
  28: "fetch",
  30: "replicate",
  250: "execute",
};
const packetBytesMax = 0xffffff;
/** MariaDB's id for the statement that was prepared last. */
const lastPrepared = 0xffffffff;
/** A deadlock, and MariaDB's conflict under snapshot isolation. */
const rollbackCodes = [1213, 1020];
const progressCode = 0xffff;
/** An account with REQUIRE X509 gets the same error as a wrong password. */
const accessDeniedCode = 1045;
const verifiableTls = `${usesTls} that the caller may verify. To test it, turn TLS off in the caller. Connector/J needs \`sslMode=DISABLED&allowPublicKeyRetrieval=true\``;
const deadlock =
  "\xff\xbd\x04#40001Deadlock found when trying to get lock; try restarting transaction";

type Packet = { readonly sequence: number; readonly body: Buffer };
type Prepared = { readonly statements: readonly Statement[]; readonly marks: readonly string[] };
type Awaited = {
  readonly command: string;
  call?: Call | undefined;
  prepared?: Prepared;
  isDeadlocked?: boolean;
};

class MysqlReader {
  readonly #wire: Wire;
  readonly #session = new SqlSession({ isMysql: true, hasEscapes: true });
  readonly #prepared = new Map<number, Prepared>();
  readonly #awaited: Awaited[] = [{ command: "login" }];
  #capabilities = 0;
  #isUploading = false;

  constructor(wire: Wire) {
    this.#wire = wire;
  }

  *requests(): Reading {
    const { requests } = this.#wire;
    const { body: login } = yield* readPacket(requests);
    this.#capabilities &= login.readInt32LE(0);
    if (this.#capabilities & capability.compression) throw new Unreadable("it is compressed");
    // Declining TLS would fail the default login, which sends the password only through TLS or with the server's key.
    if (this.#capabilities & capability.tls && !(yield* this.#wire.decrypt(tlsRequestOf(login))))
      throw new Unreadable(verifiableTls);
    for (;;) {
      yield* this.#wire.awaitRequest();
      const { sequence, body } = yield* readPacket(requests);
      if (this.#isUploading) scanUpload(this.#awaited[0]?.call, body);
      // The sequence numbers of a long upload wrap around to 0, which otherwise starts a command.
      if (this.#isUploading) this.#isUploading = body.length > 0;
      else if (sequence === 0) yield* this.#send(body);
      requests.release();
    }
  }

  *responses(): Reading {
    const { responses } = this.#wire;
    yield* this.#readGreeting();
    for (;;) {
      yield* this.#wire.awaitResponse();
      const [next] = this.#awaited;
      const outcome: Outcome = { marks: [], isEmpty: true };
      if (next?.isDeadlocked) {
        responses.discard();
        yield* this.#readResults(outcome);
        yield* this.#readResults(outcome);
        responses.insert(packet(1, deadlock));
      } else yield* this.#readResponse(next, outcome);
      if (next !== undefined) this.#awaited.shift();
      if (next?.call === undefined) responses.release();
      else yield* this.#wire.complete(next.call, outcome);
    }
  }

  *#send(body: Buffer): Reading {
    const command = commands[body.readUInt8(0)] ?? "other";
    if (command === "replicate") throw new Unreadable("it is a replication stream");
    if (command === "close") this.#prepared.delete(body.readUInt32LE(1));
    if (["close", "long-data", "quit"].includes(command)) return;
    const awaited: Awaited = { command, call: this.#callOf(command, body) };
    if (command === "prepare") {
      awaited.prepared = this.#parse(body.toString("utf8", 1));
      this.#prepared.set(lastPrepared, awaited.prepared);
    }
    enqueue(this.#awaited, awaited);
    if (awaited.call === undefined) return;
    this.#wire.open(awaited.call);
    if (!(yield* this.#wire.send(awaited.call))) return;
    // The statement still runs before the rollback, because a client sends the types of its parameters only once.
    awaited.isDeadlocked = true;
    const attributes = this.#capabilities & capability.attributes ? "\0\x01" : "";
    this.#wire.requests.insert(packet(0, `\x03${attributes}ROLLBACK AND NO CHAIN NO RELEASE`));
  }

  #callOf(command: string, body: Buffer): Call | undefined {
    if (command === "ping") return { named: nameVerb("PING", "upkeep"), marks: [] };
    if (command === "execute") {
      const { statements = [unknownStatement], marks = [] } =
        this.#prepared.get(body.readUInt32LE(1)) ?? {};
      return this.#session.callOf(statements, scanFields([...marks], body), 1);
    }
    if (command !== "query") return undefined;
    const start = this.#capabilities & capability.attributes ? afterAttributes(body) : 1;
    const { statements, marks } = this.#parse(body.toString("utf8", start));
    // A later statement of the query could commit before the rollback arrives.
    return this.#session.callOf(statements, [...marks], statements.length === 1 ? 1 : 0);
  }

  #parse(sql: string): Prepared {
    return { statements: statementsOf(sql, this.#session.dialect), marks: scanMarks([], sql) };
  }

  *#readGreeting(): Reading {
    const { body } = yield* readPacket(this.#wire.responses);
    if (body[0] === header.error) return;
    // The version is followed by the connection's id, 8 bytes of the challenge and a filler.
    const at = body.indexOf(0) + 14;
    this.#capabilities = body.readUInt16LE(at) | (body.readUInt16LE(at + 5) << 16);
  }

  *#readResponse(awaited: Awaited | undefined, outcome: Outcome): Reading {
    const command = awaited?.command;
    if (awaited?.prepared !== undefined) yield* this.#readPrepared(awaited.prepared);
    else if (command === "login") yield* this.#readLogin();
    else if (command === "fetch") yield* this.#readRows(outcome);
    else if (command === "query" || command === "execute") {
      // A change of the schema reports no affected rows.
      outcome.isEmpty = !/^(CREATE|ALTER|DROP|TRUNCATE|RENAME|CALL)/.test(
        awaited?.call?.named.verb ?? "",
      );
      yield* this.#readResults(outcome);
    } else {
      const body = yield* this.#readBody();
      if (body[0] === header.ok) this.#noteEnd(body, outcome);
    }
  }

  *#readLogin(): Reading {
    let body = yield* this.#readBody();
    while (body[0] !== header.ok && body[0] !== header.error) body = yield* this.#readBody();
    if (body[0] === header.ok) this.#wire.tls.settle("accepted");
    else this.#wire.tls.settle(body.readUInt16LE(1) === accessDeniedCode ? "refused" : "unknown");
    this.#noteEnd(body, { marks: [], isEmpty: true });
  }

  *#readPrepared(prepared: Prepared): Reading {
    const body = yield* this.#readBody();
    if (body[0] !== header.ok) return;
    remember(this.#prepared, body.readUInt32LE(1), prepared);
    for (const count of [body.readUInt16LE(7), body.readUInt16LE(5)])
      if (count > 0) yield* this.#readDefinitions(count);
  }

  *#readResults(outcome: Outcome): Reading {
    for (let flags = status.moreResults; flags & status.moreResults;) {
      const body = yield* this.#readBody();
      if (body[0] === header.upload) {
        this.#isUploading = true;
        this.#wire.responses.pass();
      } else if (body[0] === header.ok || isEnd(body)) flags = this.#noteEnd(body, outcome);
      else {
        // A zero after the count says that the client has cached the columns.
        const [columns, end] = readInteger(body, 0);
        flags = yield* this.#readDefinitions(body[end] === 0 ? 0 : columns);
        if (!(flags & status.cursor)) flags = yield* this.#readRows(outcome);
      }
    }
  }

  /** Returns the server's status, as the next two methods do. */
  *#readDefinitions(count: number): Reading<number> {
    for (let read = 0; read < count; read++) yield* this.#readBody();
    return this.#capabilities & capability.noEof ? 0 : (yield* this.#readBody()).readUInt16LE(3);
  }

  *#readRows(outcome: Outcome): Reading<number> {
    for (;;) {
      const body = yield* this.#readBody();
      if (isEnd(body)) return this.#noteEnd(body, outcome);
      outcome.isEmpty = false;
      scanFields(outcome.marks, body);
    }
  }

  #noteEnd(body: Buffer, outcome: Outcome): number {
    const isLatest = this.#awaited.length <= 1;
    if (body[0] === header.error) {
      outcome.failure ??= nameSqlFailure(body.readUInt16LE(1));
      if (isLatest && rollbackCodes.includes(body.readUInt16LE(1))) this.#session.observe("idle");
      return 0;
    }
    const isOldEof = body[0] === header.eof && !(this.#capabilities & capability.noEof);
    const [affected, end] = isOldEof ? [0, 0] : readInteger(body, 1);
    const flags = body.readUInt16LE(isOldEof ? 3 : readInteger(body, end)[1]);
    if (affected > 0) outcome.isEmpty = false;
    this.#session.dialect.hasEscapes = !(flags & status.noEscapes);
    this.#session.isAutocommit = (flags & status.autocommit) !== 0;
    if (isLatest && !(flags & status.moreResults))
      this.#session.observe(flags & status.inTransaction ? "open" : "idle");
    return flags;
  }

  /** Skips MariaDB's progress reports. */
  *#readBody(): Reading<Buffer> {
    for (;;) {
      const { body } = yield* readPacket(this.#wire.responses);
      if (body[0] !== header.error || body.readUInt16LE(1) !== progressCode) return body;
    }
  }
}

/** A certificate that somebody has configured is there to be verified. One that the server made for itself is not. */
function tlsRequestOf(login: Buffer): TlsRequest {
  return {
    bytes: packet(1, login.toString("latin1")),
    isUnverified: (issuer) =>
      /^MySQL_Server_.*Auto_Generated/.test(issuer) ||
      // MariaDB's own clients verify it through the password.
      (issuer === "MariaDB Server" && (login.readUInt8(0) & capability.notMariadb) !== 0),
  };
}

function* readPacket(pipe: Pipe): Reading<Packet> {
  const head = yield* pipe.take(4);
  let length = head.readUIntLE(0, 3);
  const body = yield* pipe.take(length);
  while (length === packetBytesMax) {
    length = (yield* pipe.take(4)).readUIntLE(0, 3);
    yield* pipe.take(length, 0);
  }
  return { sequence: head.readUInt8(3), body };
}

function packet(sequence: number, body: string): Buffer {
  return Buffer.concat([Buffer.of(body.length, 0, 0, sequence), Buffer.from(body, "latin1")]);
}

/** A row that starts with a field of 16 MB has the same first byte as an EOF. */
function isEnd(body: Buffer): boolean {
  return body[0] === header.error || (body[0] === header.eof && body.length < 0x10000);
}

function readInteger(body: Buffer, at: number): [value: number, end: number] {
  const first = body.readUInt8(at);
  if (first < 0xfc) return [first, at + 1];
  const size = first === 0xfc ? 2 : first === 0xfd ? 3 : 8;
  return [body.readUIntLE(at + 1, Math.min(size, 6)), at + 1 + size];
}

/** The length of a field of 48 to 57 bytes looks like a digit, which would hide a mark at the end of the previous field. */
function scanFields(marks: string[], body: Buffer): string[] {
  return scanMarks(marks, body.toString("latin1").replace(/(?<=[a-z]\d{7})\d(?=.{48})/gs, " "));
}

/** MySQL 8 puts named values, such as a trace's id, before the text of a query. */
function afterAttributes(body: Buffer): number {
  const [count, end] = readInteger(body, 1);
  if (count === 0) return end + 1;
  const afterString = (from: number) =>
    readInteger(body, from).reduce((length, start) => start + length);
  let at = end + 2 + Math.ceil(count / 8);
  for (let index = 0; index < count; index++) {
    const isNull = body.readUInt8(end + 1 + (index >> 3)) & (1 << (index % 8));
    if (isNull || body.readUInt8(at) < 0xfc)
      throw new Unreadable("a query has an attribute that is not a string");
    at = afterString(at + 2);
  }
  for (let index = 0; index < count; index++) at = afterString(at);
  return at;
}
