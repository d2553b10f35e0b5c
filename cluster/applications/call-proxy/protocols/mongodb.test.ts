import { type Document, deserialize, Long, ObjectId, serialize, UUID } from "bson";
import t from "tap";
import type { SeenCall } from "../../../interfaces/named-calls.ts";
import { firstWriteFrom, usesWritesOf } from "../../explore/plan/conflicts.ts";
import { nameMongoCommand } from "../names/mongodb-command.ts";
import { Replay } from "../testing/replay.ts";

const moreToCome = 2;
const lsid = { id: new UUID("84348b2e-0000-4000-8000-000000000000") };
const session = { lsid, txnNumber: Long.fromInt(1), autocommit: false };
const update = { update: "users", updates: [{ q: { _id: 1 }, u: { $set: { a: "v7310001" } } }] };

const int = (value: number) => Buffer.from(new Int32Array([value]).buffer).toString("latin1");
const bson = (document: Document) => Buffer.from(serialize(document)).toString("latin1");
const lastOf = (bytes: string) =>
  deserialize(Buffer.from(bytes.slice(bytes.lastIndexOf(int(2013)) + 9), "latin1"));

function message(body: Document, flags = 0, sequence = ""): string {
  const rest = `${int(7)}${int(0)}${int(2013)}${int(flags)}${sequence}\0${bson(body)}`;
  return int(rest.length + 4) + rest;
}

function callOf(command: Document, response: Document = { ok: 1 }): SeenCall {
  return new Replay().turns(message(command), message(response)).takeLog().calls[0] as SeenCall;
}

t.test("a command has its operation, its collections and its fields, but no value", async (t) => {
  const join = { $lookup: { from: "orders", pipeline: [{ $unionWith: "carts" }] } };
  for (const [command, expected] of [
    [update, "write UPDATE users {_id: ?} {$set: {a: ?}}"],
    [
      { find: "users", filter: { b: { $in: [1, 2] }, a: { private: 1 }, _id: new ObjectId() } },
      "read FIND users {_id: ?, a: ?, b: {$in: ?}}",
    ],
    [
      { findAndModify: "log_2027", query: { "votes.65ab3fa2": 1, "a@b.c": 1 }, remove: true },
      "write FINDANDMODIFY log_? {?: ?, votes.?: ?} remove",
    ],
    [{ insert: "users", documents: [{ a: [1] }, { a: 2 }] }, "write INSERT users [{a: ?}]"],
    [
      { aggregate: "users", pipeline: [join] },
      "read AGGREGATE users (with orders, carts) [{$lookup: {from: ?, pipeline: ?}}]",
    ],
    [
      { aggregate: "users", pipeline: [{ $out: "totals" }] },
      "write AGGREGATE totals (with users) [{$out: ?}]",
    ],
    [{ getMore: 5, collection: "users" }, "read GETMORE users"],
    [{ createUser: "private", pwd: "private" }, "write CREATEUSER"],
    [{ saslStart: 1, payload: "private" }, "upkeep SASLSTART"],
  ] as const) {
    const { kind, text } = nameMongoCommand(command);
    t.equal(`${kind} ${text}`, expected);
  }
  t.equal(callOf(update).name, "UPDATE users 1218");
  t.ok(
    usesWritesOf(callOf({ aggregate: "a", pipeline: [{ $unionWith: "users" }] }), [callOf(update)]),
  );
  t.notOk(usesWritesOf(callOf({ find: "a", filter: { users: 1 } }), [callOf(update)]));
});

t.test("a document sequence is a field of its command", async (t) => {
  const statements = `updates\0${update.updates.map(bson).join("").repeat(2)}`;
  const request = message({ update: "users" }, 0, `\x01${int(statements.length + 4)}${statements}`);
  t.match(new Replay().turns(request).end().takeLog().calls, [
    { name: callOf(update).name, marks: ["7310001"] },
  ]);
});

t.test("a response shows whether the call was empty or has failed", async (t) => {
  for (const [response, isEmpty, failure] of [
    [{ n: 1, nModified: 0 }, false],
    [{ n: 0 }, true],
    [{ lastErrorObject: { n: 0 }, value: null }, true],
    [{ cursor: { nextBatch: [] } }, true],
    [{ cursor: { firstBatch: [{}] } }, false],
    [{ n: 0, writeErrors: [{ code: 11000 }] }, true, "unique violation (11000)"],
    [{ n: 2, writeErrors: [{ code: 11000 }] }, false, "unique violation (11000)"],
    [{ nErrors: 1, cursor: { firstBatch: [{ ok: 0, code: 121 }] } }, true, "check violation (121)"],
    [{ ok: 0, code: 112 }, true, "write conflict (112)"],
  ] as const) {
    const call = callOf(update, { ok: 1, ...response });
    t.strictSame([call.isEmpty, call.failure?.text], [isEmpty, failure]);
  }
});

t.test("a transaction follows its session from one connection to another", async (t) => {
  const sessions = new Map();
  const send = (command: Document) =>
    new Replay(undefined, sessions).turns(message(command), message({ ok: 1, n: 1 })).takeLog()
      .calls;
  const calls = [
    { ...update, update: "visits", lsid, txnNumber: 0 },
    { ...update, ...session, startTransaction: true },
    { commitTransaction: 1, ...session },
    { commitTransaction: 1, ...session },
    { find: "users", ...session, txnNumber: 2, startTransaction: true },
    { commitTransaction: 1, ...session, txnNumber: 2 },
  ]
    .flatMap(send)
    .map((call, connection) => ({ ...call, connection }));
  const commit = { text: "COMMIT (UPDATE users)", kind: "write", marks: ["7310001"] };
  t.match(calls, [
    { kind: "write", error: undefined },
    { kind: "step", error: "conflict" },
    commit,
    commit,
    { kind: "read" },
    { kind: "boundary" },
  ]);
  t.equal(firstWriteFrom(calls, 2, []), calls[1]);
});

t.test("a conflict aborts the transaction at the server", async (t) => {
  const replay = new Replay({ name: callOf(update).name, fault: "conflict" });
  replay.turns(message({ ...update, ...session, apiVersion: "1" }), message({ ok: 1 }));
  t.notMatch(replay.passed.requests, "users");
  t.match(lastOf(replay.passed.requests), { abortTransaction: 1, txnNumber: 1, apiVersion: "1" });
  t.match(lastOf(replay.passed.responses), {
    code: 112,
    errorLabels: ["TransientTransactionError"],
  });
  replay.turns(message({ commitTransaction: 1, ...session })).end();
  t.match(replay.takeLog().calls, [{ hit: "conflict" }, { kind: "boundary" }]);
});

t.test("monitors and unacknowledged writes await no response", async (t) => {
  const monitor = new Replay().turns(message({ hello: 1, maxAwaitTimeMS: 10_000 }));
  t.same(monitor.takeLog().pending, []);
  monitor.turns("", message({ ok: 1 }, moreToCome).repeat(2));
  t.same(monitor.takeLog(), { calls: [], pending: [], dropped: 0, opaque: [] });
  const writer = new Replay().turns(
    message(update, moreToCome) + message({ count: "users" }),
    message({ ok: 1, n: 0 }),
  );
  t.match(writer.takeLog().calls, [
    { name: /^UPDATE/, isEmpty: false },
    { name: /^COUNT/, isEmpty: true },
  ]);
});

t.test("compression is declined, and the members of a cluster are not read", async (t) => {
  const hello = { hello: 1, compression: ["zstd"] };
  const { passed } = new Replay().turns(message(hello), message({ ok: 1, compression: ["zstd"] }));
  t.match(lastOf(passed.responses), { ok: 1, compression: undefined });
  const member = new Replay().turns(message({ ...hello, internalClient: {} }));
  t.match(member.takeLog().opaque, [{ reason: /members/ }]);
});
