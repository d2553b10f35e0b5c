// biome-ignore-all lint/suspicious/noTemplateCurlyInString: These strings are templates of a system file.

import { setMaxListeners } from "node:events";
import { join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import t, { type Test } from "tap";
import { parse } from "yaml";
import { listen } from "../../../systems/testing/etag-store.ts";
import { read } from "../../../systems/testing/open-lookups.ts";
import type { Open } from "../learn/learn-login.ts";
import { openLiveClient } from "../learn/live-client.ts";
import { inferFromRecording } from "./infer-from-recording.ts";
import { entry } from "./testing/entries.ts";
import { verifyRecording } from "./verify-recording.ts";

type Body = Record<string, unknown>;
type Handler = (line: string, body: Body) => unknown;

const harOf = (t: Test, entries: object[]) =>
  join(t.testdir({ har: JSON.stringify({ log: { entries } }) }), "har");

/** The application returns a status or a body. */
async function verify(t: Test, entries: object[], handle: Handler) {
  const learn = verifyRecording(harOf(t, entries));
  const port = await listen(t, ({ method, url }, response, sent) => {
    const result = handle(`${method} ${url}`, JSON.parse(sent || "{}"));
    if (typeof result === "number") response.writeHead(result, { location: "/" }).end();
    else response.end(JSON.stringify(result));
  });
  const end = new AbortController();
  setMaxListeners(0, end.signal);
  t.teardown(() => end.abort());
  const addresses = { n1: { host: "127.0.0.1", port } };
  const open: Open = (login) =>
    openLiveClient(
      read(t, { ping: { http: "POST /", weight: 1 } }, login),
      { addresses },
      end.signal,
    );
  const { login, operations, hasFailed } = await learn({
    open,
    startMs: 600_000,
    onProgress: () => undefined,
  });
  t.equal(hasFailed === true, login.includes("FAILED"));
  const file = parse(login + operations);
  return { ...file, steps: file.journeys?.recorded ?? Object.values(file.operations), text: login };
}

/** Whether none of the values was seen before. */
function createIndex(): (...values: unknown[]) => boolean {
  const seen = new Set();
  return (...values) => values.every((one) => !seen.has(one) && seen.add(one));
}

const account = { email: "ann@example.com", nick: "annie", password: "hush" };
const signUp = entry("POST /register", account, {});

t.test("values that must differ become unique, and text that must not stays", async (t) => {
  const isNew = createIndex();
  const order = { voucher: "AB", receipt: 1001, size: "large", speed: "Next day" };
  let bootRequests = 2;
  const { users, steps, text } = await verify(
    t,
    [
      signUp,
      entry("POST /orders", order, { id: 1 }),
      entry("POST /trips", { speed: "By sea" }, {}),
    ],
    (line, { nick, voucher, receipt, size, speed }) => {
      if (bootRequests-- > 0) return 503;
      if (line === "POST /register") return isNew(nick) ? {} : 409;
      if (line === "POST /trips") return speed === "By sea" ? {} : 400;
      return size === "large" && isNew(voucher, receipt) ? { id: 5 } : { problem: "taken" };
    },
  );

  t.equal(users.signUp[0].body.nick, "${user.name}");
  t.match(steps[0].body, {
    voucher: "${value.voucher}",
    receipt: "value.receipt",
    size: /^large$/,
  });
  t.equal(steps[1].body.speed, "By sea");
  t.match(text, /for two fresh users.*Repaired: the login needs a unique value for `nick`/s);
});

const shop = [
  signUp,
  entry("GET /carriers", undefined, [{ id: 1 }]),
  entry("POST /orders", {}, { id: 1, lines: [{ id: 1 }] }),
  entry("POST /order-shipping", { id: 1 }, { price: 5 }),
  entry("POST /adjust", { itemId: 1 }, { size: 2 }),
];

function createShop(lineOf: (order: number) => number, carrierOf = (_order: number) => 1): Handler {
  let order = 0;
  return (line, { id, itemId }) => {
    if (line === "POST /orders") return { id: ++order, lines: [{ id: lineOf(order) }] };
    if (line === "GET /carriers") return [{ id: carrierOf(order + 1) }];
    if (line === "POST /order-shipping")
      return id === carrierOf(order) ? { price: 6 } : { price: null };
    return line !== "POST /adjust" || itemId === lineOf(order) ? { size: 1 } : 404;
  };
}

t.test("without a replay, equal ids are listed", async (t) => {
  t.match(inferFromRecording(harOf(t, shop)).login, /Check `id` in postOrderShipping: several/);
});

t.test("the source of an id is the one that works", async (t) => {
  const { steps, text } = await verify(
    t,
    shop,
    createShop((order) => 2 * order - 1),
  );

  t.match(steps, [
    { value: "body.lines?.[0]?.id" },
    { body: { id: 1 } },
    { body: { itemId: "createOrder.id" } },
  ]);
  t.notMatch(text, /FAILED|works too/);
});

t.test("an id that only a read has adds that read", async (t) => {
  const { steps } = await verify(
    t,
    shop,
    createShop(
      (order) => order + 50,
      (order) => order + 90,
    ),
  );

  t.match(steps, [
    { http: "GET /carriers", readOnly: true },
    {},
    { body: { id: "getCarrier.id" } },
  ]);
});

t.test("a code that looks like a word is linked if it must be", async (t) => {
  let code = "TICKET";
  const sent = { code: "QUIETFOX" };
  const { steps } = await verify(
    t,
    [entry("POST /orders", {}, sent), entry("POST /pay", sent, {})],
    (line, body) => {
      if (line === "POST /orders") code += "X";
      return line === "POST /orders" || body["code"] === code ? { code } : 404;
    },
  );

  t.equal(steps[1].body.code, "${createOrder.code}");
});

t.test("two sources that both work are listed", async (t) => {
  const { text } = await verify(
    t,
    shop,
    createShop((order) => order),
  );

  t.match(text, /Check `itemId` in postAdjust: body.id of createOrder works too/);
});

t.test("the first step that differs is reported, and a read does not end the replay", async (t) => {
  const note = { title: "My note" };
  const sent: string[] = [];
  const { text } = await verify(
    t,
    [
      entry("POST /save", undefined, "", { status: 302, received: { location: "/" } }),
      entry("POST /notes", note, {}),
      entry("GET /notes", undefined, [note]),
      entry("POST /publish", {}, {}, { status: 201 }),
      entry("POST /mail"),
    ],
    (line) => {
      sent.push(line);
      return { "POST /save": 302, "GET /notes": [{}] }[line] ?? {};
    },
  );

  t.match(text, /FAILED: publishItem differs .* has status 201\n.*The response was 200/);
  t.match(text, /the read GET .notes differs .* body\[0\]\?.title is missing/);
  t.notOk(sent.includes("POST /mail"));
});

t.test("an existing account needs its password, and is refused only once", async (t) => {
  const entries = [entry("POST /login", account, {}), entry("POST /notes", {}, {})];
  t.throws(() => verifyRecording(harOf(t, entries)), {
    code: "E_INPUT",
    message: /Set APP_PASSWORD/,
  });

  process.env["APP_PASSWORD"] = "hush-wrong";
  let count = 0;
  const { text } = await verify(t, entries, () => {
    count++;
    return 401;
  });

  t.match(text, /FAILED: the login differs/);
  t.notMatch(text, "hush");
  t.equal(count, 1);
});

t.test("a sign-up with a token and an id is sent once, and a known class name stays", async (t) => {
  const isNew = createIndex();
  const made = { sessionToken: "r9f8a7d6c5b4a3f2e1d0c9b8", objectId: "MJLv6Hx48d" };
  const member = { token: made.sessionToken, userId: made.objectId, className: "Staff member" };
  const { users, steps, text } = await verify(
    t,
    [
      entry("POST /register", account, made),
      entry("GET /role", undefined, { users: { className: member.className } }),
      entry("PUT /role", member, {}),
      entry("GET /role", undefined, { users: { className: member.className } }),
    ],
    (line, { email, token, userId, className }) => {
      if (line === "POST /register") return isNew(email) ? made : 409;
      if (line === "GET /role") return { users: { className: member.className } };
      return isDeepStrictEqual({ token, userId, className }, member) ? {} : 400;
    },
  );

  t.equal(users.signUp.length, 1);
  t.equal(Object.keys(users.signUp[0].values).length, 1);
  t.equal(steps[0].body.className, member.className);
  t.notMatch(text, "FAILED");
});
