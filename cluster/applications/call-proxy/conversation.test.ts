import { createHash } from "node:crypto";
import t from "tap";
import { Replay } from "./testing/replay.ts";

const namesOf = (replay: Replay) => replay.takeLog().calls.map(({ name }) => name);
const array = (...words: string[]) =>
  `*${words.length}\r\n${words.map((word) => `$${word.length}\r\n${word}\r\n`).join("")}`;
const pg = (type: string, body = "") =>
  `${type}\0\0\0${String.fromCharCode(body.length + 4)}${body}`;
const execute = (sql: string) =>
  pg("P", `\0${sql}\0\0\0`) + pg("B", "\0".repeat(8)) + pg("E", "\0".repeat(5));
const done = (tag: string, state: string) => pg("C", `${tag}\0`) + pg("Z", state);
const loggedIn = () => new Replay().turns(pg("", "\0\x03\0\0user\0app\0\0"), pg("Z", "I"));
const noContent = "HTTP/1.1 204 No Content\r\n\r\n";

t.test("other traffic passes, with its reason", async (t) => {
  for (const [request, response, reason] of [
    ["\x16\x03\x01", "\x16", /TLS/],
    ["PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n", "\0", /HTTP\/2/],
    ["GET / HTTP/1.1\r\n\r\n", "HTTP/1.1 101 Switching\r\n\r\n\x81", /upgrades/],
    ["AMQP\0\0\x09\x01", "\x01", /not supported/],
    ["", 'INFO {"server_id":"a"}\r\n', /not supported/],
  ] as const) {
    const replay = new Replay().turns(request, response);
    t.same(replay.passed, { requests: request, responses: response });
    t.match(replay.takeLog().opaque, [{ reason }]);
  }
});

t.test("a short opening of another protocol waits for nothing", async (t) => {
  for (const opening of ["AMQP\0\0\x09\x01", "get a\r\n"])
    t.equal(new Replay().turns(opening).passed.requests, opening);
});

t.test("a body that follows its request has marks too", async (t) => {
  const upload = new Replay().turns(
    "PUT /a HTTP/1.1\r\nExpect: 100-continue\r\nContent-Length: 8\r\n\r\n",
    "HTTP/1.1 100 Continue\r\n\r\n",
    "v7310001",
    noContent,
  );
  const copy = loggedIn().turns(
    pg("Q", "COPY a FROM STDIN\0"),
    pg("G"),
    pg("d", "v7310001") + pg("c"),
    done("COPY 1", "I"),
  );
  for (const replay of [upload, copy]) t.same(replay.takeLog().calls[0]?.marks, ["7310001"]);
});

t.test("a request that is too large or too slow to withhold passes, and is not hit", async (t) => {
  for (const size of [5_000_000, 5]) {
    const start = `POST /files HTTP/1.1\r\nContent-Length: ${size + 1}\r\n\r\n${"x".repeat(size)}`;
    const replay = new Replay({ name: "POST /files", fault: "reset-before" }).turns(start);
    if (size === 5) replay.conversation.losePatience();
    t.equal(replay.passed.requests.length, start.length);
    t.equal(replay.turns("x", noContent).cut, undefined);
  }
});

t.test("a full log drops its oldest calls, but no hit", async (t) => {
  const replay = new Replay({ name: "PING", fault: "hold-after" }).turns("PING\r\n", "+PONG\r\n");
  replay.armed?.disarm();
  for (let round = 0; round < 201; round++) replay.turns("PING\n".repeat(100), "+\n".repeat(100));
  const { calls, dropped } = replay.takeLog();
  t.same([calls.length, dropped, calls[0]?.hit, calls[1]?.atMs], [20_001, 100, "hold-after", 202]);
});

t.test("PostgreSQL: a commit has the marks and the emptiness of its transaction", async (t) => {
  for (const rows of [0, 1]) {
    const statements = ["BEGIN", "SELECT a FROM jobs", "UPDATE jobs SET a = 'v7310001'", "COMMIT"];
    const replay = loggedIn().turns(
      statements.map((sql) => execute(sql) + pg("S")).join(""),
      done("BEGIN", "T") +
        pg("D", "row") +
        done("SELECT 1", "T") +
        done(`UPDATE ${rows}`, "T") +
        done("COMMIT", "I"),
    );
    t.match(replay.takeLog().calls, [
      { kind: "boundary" },
      { kind: "read" },
      { kind: "step" },
      { kind: "write", text: "COMMIT (UPDATE jobs)", marks: ["7310001"], isEmpty: rows === 0 },
    ]);
  }
});

t.test("PostgreSQL: the commit of a failed transaction writes nothing", async (t) => {
  const replay = loggedIn().turns(
    pg("Q", "BEGIN; DELETE FROM a\0"),
    pg("E", "\0") + pg("Z", "E"),
    pg("Q", "COMMIT\0"),
    done("ROLLBACK", "I"),
  );
  t.match(replay.takeLog().calls[1], { name: /^COMMIT$/, kind: "boundary" });
});

t.test("PostgreSQL: a notification is no response", async (t) => {
  const replay = loggedIn()
    .arm({ name: "BEGIN", fault: "reset-after" })
    .turns(pg("Q", "BEGIN\0"), pg("A", "news") + done("BEGIN", "T"));
  t.match(replay, { cut: "reset", passed: { responses: /news$/ } });
});

t.test("PostgreSQL: a prepared COPY has two Syncs and one response", async (t) => {
  const replay = loggedIn().turns(
    execute("COPY a FROM STDIN") + pg("S"),
    pg("G"),
    pg("d", "1") + pg("c") + pg("S"),
    done("COPY 1", "I"),
    pg("Q", "BEGIN\0"),
    done("BEGIN", "T"),
  );
  t.match(namesOf(replay), [/^COPY a/, "BEGIN"]);
});

t.test("PostgreSQL: a conflict replaces only the statement that can have it", async (t) => {
  const earlier = execute("BEGIN") + execute("DELETE FROM a");
  const request = earlier + execute("DELETE FROM b") + pg("S");
  const [name = ""] = namesOf(loggedIn().turns(request).end());
  const { passed } = loggedIn()
    .arm({ name, fault: "conflict" })
    .turns(request, pg("E", "Mwhitewater_conflict\0\0") + pg("Z", "E"));
  t.ok(passed.requests.includes(earlier));
  t.match(passed, {
    requests: /FROM b.*whitewater_conflict/s,
    responses: /C40P01\0Mdeadlock detected\0\0Z/,
  });
});

t.test("Redis: MULTI to EXEC is one call, and a reset aborts the calls behind it", async (t) => {
  const transaction = (key: string) =>
    array("MULTI") + array("INCR", `likes:${key}`) + array("EXEC");
  const replies = "+OK\r\n+QUEUED\r\n*1\r\n:1\r\n";
  const [name = ""] = namesOf(new Replay().turns(transaction("7"), replies));
  const replay = new Replay({ name, fault: "reset-after" }).turns(
    transaction("k7310001") + array("PING"),
    replies,
  );
  t.equal(replay.passed.responses, "");
  t.match(replay.takeLog().calls, [
    { text: "EXEC (INCR likes:{id})", hit: "reset-after", marks: ["7310001"] },
    { hit: "aborted" },
  ]);
});

t.test("Redis: a script has one name, and NOSCRIPT does not count", async (t) => {
  const hash = createHash("sha1").update("return 1").digest("hex");
  const name = `EVAL ${hash.slice(0, 4)}`;
  const byHash = array("EVALSHA", hash, "0", "secret");
  for (const fault of ["reset-before", "reset-after"] as const) {
    const replay = new Replay({ name, fault, occurrence: 2 }).turns(
      byHash,
      "-NOSCRIPT\r\n",
      array("EVAL", "return 1", "0"),
      ":1\r\n",
      byHash,
      ":1\r\n",
    );
    t.same(
      replay.takeLog().calls.map((call) => [call.name, call.hit]),
      [
        [name, undefined],
        [name, fault],
      ],
    );
  }
});

t.test("Redis: pushes and attributes are no responses", async (t) => {
  const confirm = (count: number) => `*3\r\n+subscribe\r\n+a\r\n:${count}\r\n`;
  const subscriber = new Replay().turns(
    array("SUBSCRIBE", "a", "b") + array("PING"),
    confirm(1) + confirm(2) + array("message", "a", "b"),
  );
  t.same(namesOf(subscriber), ["SUBSCRIBE"]);
  t.same(namesOf(subscriber.turns("", array("pong", ""))), ["PING"]);
  const reader = new Replay().turns(
    array("GET", "a"),
    ">2\r\n+invalidate\r\n*1\r\n+a\r\n|1\r\n+ttl\r\n:3\r\n_\r\n",
  );
  t.match(reader.takeLog().calls, [{ name: "GET a", isEmpty: true }]);
});

t.test("Redis: an aim hits a call that was already blocked", async (t) => {
  const replay = new Replay().turns(array("BRPOP", "jobs", "0"));
  replay
    .arm({ name: "BRPOP jobs", fault: "reset-after", marks: ["7310001"] })
    .turns("", array("jobs", "v7310001"));
  t.same([replay.cut, replay.passed.responses], ["reset", ""]);
});

t.test("HTTP: each way to end a message", async (t) => {
  const replay = new Replay({ name: "another call", fault: "reset-before" });
  replay.turns("HEAD /a HTTP/1.1\r\n\r\n", "HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\n");
  replay.turns("PUT /b HTTP/1.1\r\nExpect: 100-continue\r\nContent-Length: 1\r\n\r\n");
  t.match(replay.passed.requests, "Expect");
  replay.turns("", "HTTP/1.1 100 Continue\r\n\r\n", "x", noContent);
  replay.turns(
    "POST /c HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n4;a\r\nv731\r\n4\r\n0001\r\n0\r\nA: b\r\n\r\n",
    noContent,
  );
  replay
    .turns(
      "GET http://me:secret@host/d?key=secret HTTP/1.0\r\n\r\n",
      "HTTP/1.0 200 OK\r\n\r\nv7310002",
    )
    .end();
  t.match(replay.takeLog().calls, [
    { name: "HEAD /a" },
    { name: "PUT /b", isEmpty: false },
    { marks: ["7310001"] },
    { name: /^GET \/d$/, responseMarks: ["7310002"] },
  ]);
});

t.test("HTTP: a 503 keeps its place in a pipeline", async (t) => {
  const first = "GET /a HTTP/1.1\r\n\r\n";
  const { passed } = new Replay({ name: "POST /b", fault: "unavailable" }).turns(
    `${first}POST /b HTTP/1.1\r\n\r\n`,
    noContent,
  );
  t.equal(passed.requests, first);
  t.match(passed.responses, /^HTTP\/1.1 204.*HTTP\/1.1 503/s);
});

t.test("HTTP: a 500 replaces the response to a call that has arrived", async (t) => {
  const request = "POST /b HTTP/1.1\r\n\r\n";
  const { passed } = new Replay({ name: "POST /b", fault: "error-after" }).turns(
    request,
    noContent,
  );
  t.equal(passed.requests, request);
  t.same(passed.responses.match(/HTTP\/1.1 \d+/g), ["HTTP/1.1 500"]);
});

t.test("HTTP: an aim lets another call stream, and a rejected write is empty", async (t) => {
  const start = "POST /a HTTP/1.1\r\nContent-Length: 2\r\n\r\nx";
  const replay = new Replay({ name: "POST /b", fault: "reset-before" }).turns(start);
  t.equal(replay.passed.requests, start);
  replay.turns("x", "HTTP/1.1 409 Conflict\r\n\r\n").end();
  t.match(replay.takeLog().calls, [{ failure: { text: "status 409" }, isEmpty: true }]);
});

t.test("PostgreSQL: a deadlock needs an earlier statement that found rows", async (t) => {
  for (const rows of [0, 1]) {
    const replay = loggedIn().turns(pg("Q", "BEGIN; DELETE FROM a\0"), done(`DELETE ${rows}`, "T"));
    const { calls } = replay.turns(pg("Q", "DELETE FROM b\0")).end().takeLog();
    t.equal(calls[1]?.error, rows ? "conflict" : undefined);
  }
});

t.test("a Flush waits a moment for its Sync, so that the call can still be hit", async (t) => {
  const request = execute("DELETE FROM jobs") + pg("H");
  const [name = ""] = namesOf(loggedIn().turns(request + pg("S"), done("DELETE 1", "I")));
  const flushed = () =>
    new Replay({ name, fault: "reset-before" }).turns(
      pg("", "\0\x03\0\0user\0app\0\0"),
      pg("Z", "I"),
      request,
    );
  const [synced, waiting] = [flushed().turns(pg("S")), flushed()];

  t.equal(synced.cut, "reset");
  t.notMatch(synced.passed.requests, "DELETE");
  t.equal(waiting.conversation.patienceMs, 20);
  waiting.conversation.losePatience();
  t.ok(waiting.passed.requests.endsWith(request));
});

t.test("a gate stops each call of a pipeline, and the aim only sees other calls", async (t) => {
  const replay = new Replay({ name: "PING", fault: "reset-after" })
    .arm({ name: "PING", fault: "hold-before", isGate: true })
    .turns("PING\nPING\n");
  const { gate, passed } = replay;
  t.equal(passed.requests, "");
  gate?.release(1);
  t.equal(passed.requests, "PING\n");
  replay.gate = undefined;
  gate?.disarm();
  replay.turns("PING\n", "+1\n+2\n+3\n");
  t.equal(passed.responses, "+1\n+2\n");
  t.same(
    replay.takeLog().calls.map(({ hit }) => hit),
    ["paused", "paused", "reset-after"],
  );
});

t.test("Redis: a gate stops a pop that was already blocked, unless it is empty", async (t) => {
  const [name, pop, job] = ["BRPOP jobs", array("BRPOP", "jobs", "1"), array("jobs", "a")];
  const gate = { name, fault: "hold-after", skipsEmpty: true, isGate: true } as const;
  const replay = new Replay({ name, fault: "reset-before", occurrence: 3 }).turns(pop).arm(gate);
  t.equal(replay.turns("", job).passed.responses, "");
  replay.gate?.release(1);
  t.equal(replay.turns(pop, "*-1\r\n", pop, job).passed.responses, `${job}*-1\r\n`);
  replay.gate?.release(1);
  replay.turns(pop, "*-1\r\n", pop);
  t.same(
    replay.takeLog().calls.map(({ hit }) => hit),
    ["paused", undefined, "paused", undefined, "reset-before"],
  );
});

t.test("a call that fails after its hold still reports that failure", async (t) => {
  const replay = new Replay({ name: "PING", fault: "hold-before" }).turns("PING\n");
  replay.armed?.disarm();

  t.match(replay.turns("", "-BUSY now\r\n").takeLog(), {
    calls: { length: 1, 0: { hit: "hold-before" } },
    failedLater: [{ name: "PING", failure: { kind: "error", text: "error (BUSY)" } }],
  });
  t.equal(replay.takeLog().failedLater, undefined);
});

t.test("a failure has the kind of its error, and no value", async (t) => {
  const packet = (sequence: string, body: string) =>
    `${String.fromCharCode(body.length)}\0\0${sequence}${body}`;
  const postgres = (code: string) =>
    loggedIn().turns(
      pg("Q", "DELETE FROM a\0"),
      pg("E", `SERROR\0C${code}\0MCABCDE\0\0`) + pg("Z", "I"),
    );
  const mysql = (code: number) =>
    new Replay().turns(
      "",
      packet("\0", `\n8${"\0".repeat(32)}`),
      packet("\x01", "\0".repeat(32)),
      packet("\x02", "\0\0\0\x02\0\0\0"),
      packet("\0", "\x03DELETE FROM a"),
      packet("\x01", `\xff${String.fromCharCode(code & 255, code >> 8)}#23000private`),
    );
  const redis = (reply: string) => new Replay().turns(array("GET", "a"), `${reply}\r\n`);
  for (const [replay, failure] of [
    [postgres("23505"), "unique violation (23505)"],
    [postgres("55P03"), "lock timeout (55P03)"],
    [postgres("42P01"), "error (42P01)"],
    [mysql(1213), "deadlock (1213)"],
    [mysql(1146), "error (1146)"],
    [redis("-WRONGTYPE private"), "error (WRONGTYPE)"],
    [redis("!11\r\nERR private"), "error (ERR)"],
    [redis("-Private value"), "error"],
    [redis("+OK"), undefined],
  ] as const)
    t.same(
      replay.takeLog().calls.map((call) => call.failure?.text),
      [failure],
    );
});
