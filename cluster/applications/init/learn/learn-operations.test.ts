// biome-ignore-all lint/suspicious/noTemplateCurlyInString: These strings are templates of a system file.

import { once, setMaxListeners } from "node:events";
import { basename, dirname } from "node:path";
import t, { type Test } from "tap";
import { parse } from "yaml";
import { mapValues } from "../../../interfaces/utilities/callbacks.ts";
import { listen } from "../../../systems/testing/etag-store.ts";
import { read } from "../../../systems/testing/open-lookups.ts";
import { buildRequest } from "../openapi/build-request.ts";
import { listEndpoints } from "../openapi/endpoints.ts";
import { integer, object, operation, resource, text } from "../openapi/testing/descriptions.ts";
import type { Step } from "../steps.ts";
import type { Open } from "./learn-login.ts";
import { learnOperations } from "./learn-operations.ts";
import { awaitingRestarts, evaluate, openLiveClient } from "./live-client.ts";
import { loginPaths, password, program, quirkyPaths } from "./testing/quirky-files.ts";

const ping = { http: "POST /", eventually: { http: "GET /", expect: "${body === 1}" } };

t.test("learning from an application that differs from its description", async (t) => {
  process.env["API_PASSWORD"] = password;
  const { server, faults } = await import(program.href);
  if (!server.listening) await once(server, "listening");
  const end = new AbortController();
  setMaxListeners(0, end.signal);
  t.teardown(() => {
    end.abort();
    server.close();
  });
  const addresses = { n1: { host: "127.0.0.1", port: server.address().port } };
  const open: Open = (login) => openLiveClient(read(t, { ping }, login), { addresses }, end.signal);
  const learn = (...paths: string[]) =>
    learnOperations(
      { root: { paths: { ...loginPaths, ...quirkyPaths } }, notes: [] },
      { paths, given: {}, startMs: 600_000, open, onProgress: () => undefined },
    );
  const learned = await learn();
  const {
    operations,
    journeys: { exploreNote, ...journeys },
    explore,
  } = parse(learned.operations ?? "");
  const all = [
    ...Object.values(operations).map((one) => [one]),
    ...Object.values(journeys),
  ] as Step[][];

  t.has(parse(learned.login), {
    users: { signUp: undefined, login: { value: "${body.outcome?.ticket}" } },
    headers: { Authorization: "Token ${token}" },
  });
  t.strictSame(all.map((steps) => steps.at(-1)?.http.replace(/\$\{.*\}/, "ID")).sort(), [
    "DELETE /notes/ID",
    "PATCH /notes/ID",
    "POST /notes",
    "POST /notes/ID/close",
    "POST /notes/ID/tags",
    "POST /pins",
    "POST /shapes",
    "POST /stones",
  ]);
  t.strictSame(
    exploreNote.map(({ name }: Step) => name).join(" "),
    "newOneNote updateOneNote newOneNotePin postOneNoteTag postOneNoteClose postOneNotePrint deleteOneNote",
    "a closed note refuses an update, so the update comes first",
  );
  t.ok(exploreNote.every(({ eventually }: Step) => eventually === false));
  t.ok(explore.reads.includes("GET /notes/${newOneNote.uid}/history"));
  t.has(operations.newNote.eventually.find, {
    items: "${body.outcome}",
    result: "${{ uid: item.uid }}",
  });
  for (const line of [
    /break the test.*\n.*POST \/login\n.*POST \/users\n.*DELETE \/notes\n/,
    /POST \/vaults: 400 .*sealed for \*\*\* and \*\*\*/,
    /neither created nor found.*\n.*DELETE \/vaults/,
    "PATCH /stones/{id}: 200",
    /Not sent.*\n.*POST \/events/,
    /Only in a journey for `explore`.*\n.*POST \/notes\/\{id\}\/print: 200/,
    "POST /latest: its effect does not last",
    "PUT /echoes/{name}: the check does not fail without the write",
  ])
    t.match(learned.leftOut, line);
  t.notMatch(JSON.stringify(learned), new RegExp(`${password}|SessionToken`));

  const client = open(parse(learned.login));
  for (const steps of all) {
    for (const isLost of [false, true]) {
      const values: Record<string, unknown> = {};
      for (const { name = "only", args, value = "", eventually: _, ...request } of steps) {
        values["value"] = mapValues({ ...args }, client.uniqueValue);
        faults.losesNext = isLost && request.http === steps.at(-1)?.http;
        const response = await client.send(request, values);
        values[name] = evaluate(value.slice(2, -1), { ...values, ...response });
        values["result"] = values[name];
      }
      const { http, expect } = Object(steps.at(-1)?.eventually);
      const seen = { ...values, ...(await client.send({ http }, values)) };
      t.equal(evaluate(expect.slice(2, -1), seen), !isLost, `${expect}, lost: ${isLost}`);
    }
  }

  t.match((await learn("/notes/{id}/tags")).advice, ["2 of the 2 writes"]);
  process.env["API_PASSWORD"] = "";
  await t.rejects(learn(), /no login worked. Set API_PASSWORD.*401/s);
});

/** How a client proves its identity, the field that names its account, whether it signs up, and the status for a stranger. */
const logins = [
  ["cookie", "username", false, 401],
  ["cookie", "email", true, 303],
  ["cookie and CSRF header", "username", true, 403],
  ["declared cookie", "username", true, 401],
  ["token", "username", true, 401],
  ["basic", "username", false, 401],
  ["basic", "email", true, 401],
] as const;

for (const [kind, field, signsUp, refusal] of logins) {
  t.test(`a login by ${kind} with ${field}, sign-up: ${signsUp}`, async (t) => {
    process.env["API_PASSWORD"] = signsUp ? "" : password;
    const accounts = new Set([btoa(`admin:${password}`)]);
    const notes: object[] = [];
    const port = await listen(t, ({ method, url = "", headers }, response, sent) => {
      const end = (status: number, body = {}) =>
        void response.writeHead(status).end(JSON.stringify(body));
      const body = JSON.parse(sent || "{}");
      const account = btoa(`${body[field]}:${body.password}`);
      if (url === "/signup") return end(201, { id: accounts.add(account).size });
      if (["/login", "/enter"].includes(url) && accounts.has(account)) {
        response.setHeader("set-cookie", ["sid=OpenSesame; Path=/", "csrftoken=NotForged; Path=/"]);
        return end(200, { id: "a-long-word-of-text" });
      }
      const { authorization = "", cookie = "" } = headers;
      const isKnown = kind.includes("cookie")
        ? cookie.match(/sid=\w+/g)?.join() === "sid=OpenSesame"
        : accounts.has(authorization.slice(6)) || authorization === "Bearer a-long-word-of-text";
      if (!isKnown) return end(refusal);
      if (method === "GET") return end(200, notes[Number(url.split("/")[2]) - 1]);
      if (kind.includes("CSRF") && headers["x-csrftoken"] !== "NotForged") return end(403);
      return url === "/notes"
        ? end(201, { id: notes.push(body) })
        : end(400, { authorization, cookie });
    });
    const end = new AbortController();
    setMaxListeners(0, end.signal);
    t.teardown(() => end.abort());
    const addresses = { n1: { host: "127.0.0.1", port } };
    const open: Open = (login) =>
      openLiveClient(read(t, { ping }, login), { addresses }, end.signal);
    const form = { post: operation(object({ [field]: text, password: text })) };
    const parameters = [
      { name: "sid", in: "cookie", required: kind === "declared cookie", schema: text },
    ];
    const paths = {
      ...resource("/notes/{id}"),
      "/notes": { parameters, get: {}, post: operation(object({ title: text })) },
      "/echoes": { post: {} },
      ...(signsUp && { "/signup": form }),
      // Only its response shows which form is the login.
      ...(kind !== "basic" && { [kind === "token" ? "/enter" : "/login"]: form, "/auth": form }),
    };
    const securityDefinitions = kind === "basic" ? { basic: { type: "basic" } } : {};

    const { advice, login, leftOut } = await learnOperations(
      { root: { paths, securityDefinitions }, notes: [] },
      { paths: [], given: {}, startMs: 0, open, onProgress: () => undefined },
    );

    t.match(advice, [/^1 of/]);
    t.equal(login.includes("signUp"), signsUp);
    t.equal(login.includes("Authorization"), !kind.includes("cookie"));
    t.notMatch(login + leftOut, /OpenSesame|NotForged|a-long-word|Basic \w/);
  });
}

/** Learns from a store that has a rack, a setting and an admin. `changed` lists the writes that hit them. */
async function learnRacks(t: Test, paths: object, learn = {}) {
  process.env["API_PASSWORD"] = "";
  process.env["API_TOKEN"] = "a-fixed-token";
  const shared = ["/racks/oak", "/settings", "/users/admin", "/tags/old"];
  const objects = new Map<string, object>(shared.map((at) => [at, { id: at.split("/")[2] }]));
  const changed: string[] = [];
  let count = 0;
  const port = await listen(t, ({ method, url = "", headers }, response, sent) => {
    const end = (status: number, body = {}) =>
      void response.writeHead(status).end(JSON.stringify(body));
    const body = JSON.parse(sent || "{}");
    const isList = url.endsWith("s");
    if (headers.authorization !== "Bearer a-fixed-token") return end(401);
    if (method === "GET" && isList)
      return end(
        200,
        [...objects].flatMap(([at, one]) => (dirname(at) === url ? one : [])),
      );
    if (method === "GET") return end(objects.has(url) ? 200 : 404, objects.get(url));
    if (shared.includes(url.replace("/empty", "").replace("purge", "oak")))
      changed.push(`${method} ${url}`);
    if (method === "DELETE") return end(objects.delete(url) ? 200 : 404);
    if (url.startsWith("/racks") && !url.includes("/oak")) return end(404);
    if (url === "/plans" && !body.steps[0]?.name) return end(400, ["steps[0].name: Required"]);
    if (url === "/flows" && body.steps[0]) return end(400, ["steps[0].name: unknown"]);
    if (url === "/flows" && body.links.first) return end(400, ["no such step"]);
    if (url === "/lamps" && body.rack_id !== "oak") return end(400);
    if (url === "/zones" && !body.name?.endsWith(".test.")) return end(400);
    if (url === "/posts" && !objects.has(`/tags/${body.tag_id}`)) return end(400);
    if (url === "/posts") objects.set(`/tags/${++count}`, { id: count });
    const id = isList ? ++count : basename(url);
    objects.set(isList ? `${url}/${id}` : url, { id, ...body });
    end(200, { id });
  });
  const end = new AbortController();
  setMaxListeners(0, end.signal);
  t.teardown(() => end.abort());
  const addresses = { n1: { host: "127.0.0.1", port } };
  const open: Open = (login) => openLiveClient(read(t, { ping }, login), { addresses }, end.signal);
  const { operations = "", leftOut } = await learnOperations(
    { root: { paths }, notes: [] },
    { paths: [], given: { learn }, startMs: 0, open, onProgress: () => undefined },
  );
  return { ...parse(operations), leftOut, changed };
}

const titled = operation(object({ title: text }));
const books = resource("/racks/{rack}/books/{id}");

t.test("an existing object is a parent, and no write changes it", async (t) => {
  const item = { get: {}, put: titled, patch: titled, delete: {} };
  const { journeys, leftOut, changed } = await learnRacks(t, {
    ...books,
    ...resource("/lamps/{id}", object({ title: text, rack_id: text })),
    ...resource("/posts/{id}", object({ title: text, tag_id: text })),
    ...resource("/counts/{id}", object({ size: integer }), "delete"),
    "/racks": { get: {} },
    "/racks/{id}": item,
    "/racks/{id}/empty": { post: {} },
    "/racks/purge": { post: titled },
    "/tags": { get: {} },
    "/tags/{id}": { get: {} },
    "/settings": { ...item, post: titled },
    "/settings/{key}": { get: {} },
    "/users": { get: {} },
    "/users/{name}": item,
  });

  const rack = { http: "GET /racks", readOnly: true, value: "${{ id: body[0]?.id }}" };
  t.strictSame(changed, []);
  t.has(journeys, {
    testNewBook: [rack],
    testNewLamp: [rack],
    testDeleteUser: [{ http: "PUT /users/${value.name}" }],
  });
  t.match(leftOut, "POST /counts: only its id shows it");
  t.match(leftOut, "POST /posts: it needs a step that was left out");
});

t.test("supplied values, and a login although every path has a parameter", async (t) => {
  t.has(await learnRacks(t, { ...books, "/racks/{rack}": { delete: {} } }, { rack: "oak" }), {
    operations: { newBook: { http: 'POST /racks/${"oak"}/books' } },
    changed: { length: 0 },
  });
  const learn = { "POST /zones": { name: "${unique}.test." } };
  t.has(await learnRacks(t, resource("/zones/{id}"), learn), { leftOut: "" });
  await t.rejects(learnRacks(t, books, learn), /expected a write.*got POST \/zones/);
});

t.test("a rejection names a field in a list, which is added or else emptied", async (t) => {
  const schema = object({
    name: text,
    links: { type: "object", example: { first: 1 } },
    steps: { type: "array", items: object({ "name?": integer }) },
  });
  const { operations } = await learnRacks(t, {
    ...resource("/plans/{id}", schema),
    ...resource("/flows/{id}", schema),
  });
  t.hasProp(operations.newPlan.body.steps[0], "name");
  t.equal(operations.newFlow.body.steps, "${[]}");
});

t.test("reserved characters in a query are encoded", async (t) => {
  const parameters = Object.entries({ where: '{"a":1,"b":"="}', ids: "1,2" }).map(
    ([name, example]) => ({ name, example, in: "query", required: true, schema: text }),
  );
  const [http] = listEndpoints({ paths: { "/rows": { get: { parameters } } } }).map(
    (one) => buildRequest(one, { notes: new Set() }).http,
  );
  t.equal(http, `GET /rows?where=${encodeURIComponent('{"a":1,"b":"="}')}&ids=1,2`);
});

t.test("a request waits for a restart, but not beyond the limit", async (t) => {
  for (const [withinMs, status] of [
    [600_000, 200],
    [0, 0],
  ] as const) {
    const responses = [{ status: 0, summary: "ECONNREFUSED" }, { status: 200 }];
    const client = { send: async () => responses.shift() };
    t.has(await awaitingRestarts(client as never, withinMs).send(ping), { status });
  }
});

t.test("a store that Whitewater did not start gets no import unless it is named", async (t) => {
  const posted = new Set<string>();
  const port = await listen(t, ({ method, url = "" }, response) => {
    if (method === "POST") posted.add(url);
    response.writeHead(400).end("{}");
  });
  const end = new AbortController();
  setMaxListeners(0, end.signal);
  t.teardown(() => end.abort());
  const addresses = { n1: { host: "127.0.0.1", port } };
  const open: Open = (login) => openLiveClient(read(t, { ping }, login), { addresses }, end.signal);
  const creation = { post: operation(object({ title: text })) };
  const all = { ...resource("/notes/{id}"), "/notes/import": creation, "/user/notes": creation };
  const learn = (...paths: string[]) =>
    learnOperations(
      { root: { paths: all }, notes: [] },
      { paths, given: {}, hasKeptStore: true, startMs: 0, open, onProgress: () => undefined },
    );

  const { leftOut, hasFailed } = await learn();
  t.same([...posted].sort(), ["/notes", "/user/notes"]);
  t.match(leftOut, /could overwrite the data.*\n.*POST \/notes\/import/s);
  t.ok(hasFailed, "no write succeeded");
  await learn("/notes/import");
  t.ok(posted.has("/notes/import"));
});
