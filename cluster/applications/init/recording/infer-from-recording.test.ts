// biome-ignore-all lint/suspicious/noTemplateCurlyInString: These strings are templates of a system file.

import { truncateSync } from "node:fs";
import { join } from "node:path";
import t from "tap";
import { inferFromRecording } from "./infer-from-recording.ts";
import { entry } from "./testing/entries.ts";
import { fill, infer } from "./testing/infer.ts";

const to = (location: string) => ({ status: 302, received: { location } });
const account = { email: "ann@example.com", password: "hush" };

t.test("forms, redirects and tokens in pages", async (t) => {
  const form = (token: string) =>
    `<!-- <input name=csrf value=old> --><input name=csrf value="${token}">`;
  const { users, steps, text } = infer(
    t,
    entry("GET /login", undefined, form("hush&plus;one"), { encoding: "base64" }),
    entry("POST /login", "user=bob&pwd=hush-wrong", "<input type=password>"),
    entry("POST /login", "user=ann&pwd=hush&csrf=hush%2Bone", "", to("/")),
    entry(
      "GET /new",
      undefined,
      `${form("hush-two")}<script>go({"nonce":"hush-three"})</script>Save it`,
    ),
    entry("OPTIONS /notes"),
    entry("POST https://other.test/collect", {}),
    entry("POST /notes", "csrf=hush-two&title=My+note&go=Save+it&x=${1}", "", {
      ...to("/notes/7"),
      headers: { "X-Nonce": "hush-three" },
    }),
    entry("GET /search?q=My+note", undefined, "No results for My note"),
    entry("GET /notes/7", undefined, "<h1>My note</h1>"),
    entry("POST /logout"),
  );
  t.match(users, {
    accounts: [{ name: "ann" }],
    login: [{ http: "GET /login" }, { form: { pwd: "${user.password}" } }, { http: "GET /new" }],
  });
  t.equal(fill(users.login[0].value, { body: form("a&plus;b") }), "a+b");
  t.equal(
    fill(users.login[2].value, { body: '<input name=csrf value="x"><script>go({"nonce":"new"})' }),
    "new",
  );
  const [page, write] = steps;
  const values = { getNew: fill(page.value, { body: form("fresh") }), value: { title: "v1" } };
  t.same(fill(write.form, values), {
    csrf: "fresh",
    title: "Test v1 text",
    go: "Save it",
    x: "${1}",
  });
  t.equal(fill(write.ok, { status: 302, headers: { location: "/error" } }), false);
  const result = fill(write.value, { ...values, headers: { location: "/notes/12" } });
  for (const [body, expect] of [
    ["Test v1 text", true],
    ["Test v12 text", false],
  ])
    t.has(fill(write.eventually, { ...values, result, status: 200, body }), {
      http: "GET /notes/12",
      expect,
    });
  t.equal(steps.length, 2);
  t.match(text, /other.test: another host.*POST \/logout/);
});

t.test("a JSON API in a sanitized recording, whose later write undoes the first", async (t) => {
  const { users, headers, steps, operations } = infer(
    t,
    entry("POST /register", account, {}),
    entry("POST /login", account, { token: "hush-token", id: 1 }),
    entry("POST /notes", { title: "first", count: 1 }, { id: 1, title: "first" }),
    entry("PUT /notes/1", { id: 1, title: "second", size: 1 }, { id: 1, title: "second" }),
  );
  t.has(users, {
    signUp: [{ body: { email: "${user.email}" } }],
    login: [{ value: "${body.token}" }],
  });
  t.equal(headers.Authorization, "Bearer ${token}");
  t.strictSame(
    fill([steps[1].http, steps[1].body], { createNote: { id: 9 }, value: { title: "v2" } }),
    ["PUT /notes/9", { id: 9, title: "test-v2-text", size: 1 }],
  );
  t.equal(steps[0].eventually, false);
  t.match(steps[1].eventually.http, "GET /notes/${");
  t.match(operations.createNoteChecked.eventually.http, "result.id");
});

t.test("GraphQL", async (t) => {
  const ask = (query: string, data: object, variables = {}) =>
    entry("POST /graphql", { query, variables }, data, {
      headers: { Authorization: "Bearer hush-token" },
    });
  const { steps, explore, text } = infer(
    t,
    entry(
      "POST /graphql",
      { query: 'mutation { login(name: "ann", password: "hush") { jwt } }' },
      { data: { login: { jwt: "hush-token" } } },
    ),
    ask("mutation { refused { id } }", { errors: [{}] }),
    ask('mutation { addNote(text: "My note") { id } }', {
      data: { addNote: { id: "4", userErrors: [] } },
    }),
    ask(
      "query Q($id: ID!) { note(id: $id) { text } }",
      { data: { note: { text: "My note" } } },
      { id: "4" },
    ),
  );
  const [{ body, ok, eventually }] = steps;
  t.equal(
    fill(body.query, { value: { text: "v1" } }),
    'mutation { addNote(text: "Test v1 text") { id } }',
  );
  const responses = [
    { data: {} },
    { data: {}, errors: [1] },
    { data: { addNote: { userErrors: [1] } } },
  ];
  t.same(
    responses.map((body) => fill(ok, { status: 200, body })),
    [true, false, false],
  );
  t.equal(eventually.body.variables.id, "${result.id}");
  t.equal(explore.reads.length, 1);
  t.match(text, "POST refused: it did not succeed");
});

t.test("multipart, and an id that only a list shows", async (t) => {
  const more = { headers: { "Content-Type": "multipart/form-data; boundary=b" } };
  const part = (name: string) =>
    `--b\r\nContent-Disposition: form-data; name=${name}\r\n\r\nMy note\r\n--b--\r\n`;
  const { steps, text } = infer(
    t,
    entry("POST /files", part('"a"; filename="a.txt"'), {}, more),
    entry("POST /notes", part('"title"'), {}, more),
    entry("GET /notes", undefined, [{ id: 3, title: "My note" }]),
    entry("DELETE /notes/3"),
  );
  const value = { title: "v1" };
  const sent = new Response(String(fill(steps[0].body, { value })), { headers: steps[0].headers });
  t.equal((await sent.formData()).get("title"), "Test v1 text");
  const body = [{ id: 5 }, { id: 6, title: "Test v1 text" }];
  const getNote = fill(steps[1].value, { body, createNote: fill(steps[0].value, { value }) });
  t.equal(fill(steps[2].http, { getNote }), "DELETE /notes/6");
  t.match(text, "POST /files: its body is a file");
});

t.test("credentials without a source stay out of the file", async (t) => {
  const headers = {
    Cookie: "sid=hushcookie; x=hush%3Dxsrf",
    "X-Xsrf-Token": "hush=xsrf",
    Authorization: "Basic hush",
    "X-Shop-Key": "hush",
  };
  const sent = {
    a: "hushcookie",
    back: "/a?nonce=hush",
    hush1a2b3c: 1,
    inner: '{"apiKey":"hush"}',
    token: { value: "hush" },
    secrets: { a: "hush" },
  };
  const { steps } = infer(
    t,
    entry("POST /login", "user=hush&password=hush"),
    entry(
      "POST https://u:hush@app.invalid/a/hush9x8y7z;jsessionid=hush?access_token=hush",
      sent,
      {},
      { headers },
    ),
    entry("POST /reset/hushcookie"),
  );
  t.has(steps[0].headers, {
    "x-xsrf-token": "${cookies.x}",
    authorization: "Basic ${secret.APP_AUTHORIZATION}",
  });
});

t.test("refusals", async (t) => {
  const har = (...entries: unknown[]) => JSON.stringify({ log: { entries } });
  const files = {
    "larger than 200 MB": "",
    "not a complete HAR": '{"log": hush',
    "no write": har(null, {}, entry("GET /")),
    "in other files": har({ response: { content: { _file: "a" } } }),
    "50 levels": har(entry("POST /", JSON.parse("[".repeat(60) + "]".repeat(60)))),
  };
  const folder = t.testdir({ ...Object.values(files) } as object as Record<string, string>);
  truncateSync(join(folder, "0"), 201e6);
  for (const [at, message] of Object.keys(files).entries())
    t.throws(() => inferFromRecording(join(folder, `${at}`)), { code: "E_INPUT", message });
  t.throws(() => inferFromRecording("a.zip"), /is an archive/);
});

t.test("a password in a field with an unusual name", async (t) => {
  const write = entry("POST /notes", {}, {}, { headers: { Authorization: "Bearer hush-token" } });
  const token = { data: { token: "hush-token" } };
  const ask = (query: string, variables = {}) =>
    entry("POST /graphql", { query, variables }, token);
  const page = entry("GET /", undefined, "<input type=password name=kennwort>");
  for (const login of [
    ask("mutation($e: ID, $p: ID) { enter(email: $e, password: $p) }", { e: "ann", p: "hush" }),
    ask('# Enter\nmutation { enter(name: "ann", password :\n  "hush") } # End'),
    entry("POST /anmelden", "name=ann&kennwort=hush", token),
  ])
    t.match(infer(t, page, login, write).text, /name: ann.*user\.password/);
  t.match(infer(t, entry("POST /login", { senha: "hush" }, token), write).text, "Set APP_SENHA");
});

t.test("equal small ids of different objects", async (t) => {
  const { steps } = infer(
    t,
    entry("POST /task-lists", {}, { id: 1 }),
    entry("POST /task-lists/1/tasks", {}, { authorId: 1, id: 1, owner: { id: 2 }, version: 2 }),
    entry("POST /task-lists/1/tasks", {}, { payload: { id: 2 } }),
    entry("DELETE /tasks/1"),
    entry("DELETE /tasks/2"),
  );
  t.match(steps.slice(1), [
    { value: "{ id: body.id }" },
    { http: "createTaskList.id" },
    { http: "createTaskListTask.id" },
    { http: "createTaskListTask2.id" },
  ]);
});

const save = (line: string, title: string) => entry(line, { title }, { id: 5, title });

t.test("an existing object gets no check, because all clients overwrite it", async (t) => {
  const { text } = infer(t, save("PUT /notes/5", "first"), save("PUT /notes/5", "second"));
  t.notMatch(text, "expect:");
  const edit = entry("POST /notes", { id: 5, title: "first" }, { id: 5, title: "first" });
  t.notMatch(infer(t, edit).text, "expect:");
});

t.test("a sign-up with two values is sent once", async (t) => {
  const signUp = entry("POST /register", account, { token: "hush-token", user: { id: 3 } });
  t.match(infer(t, signUp, entry("POST /notes", { userId: 3 })).text, "values: { token:");
});

t.test("an edit that extends the text replaces it in a run", async (t) => {
  const { steps } = infer(
    t,
    save("POST /notes", "Buy milk"),
    entry("POST /notes/5/rename", { name: "Buy milk today" }),
    entry("GET /notes/5", undefined, { title: "Buy milk today" }),
  );
  t.match(steps, [{ eventually: false }, { eventually: { part: "name" } }]);
});

t.test("a write beyond the shorter journeys is listed", async (t) => {
  const edits = [..."abcde"].map((one) => save("PUT /notes/5", `Edit ${one}`));
  t.match(infer(t, save("POST /notes", "first"), ...edits).text, "updateNote4 has no check");
});

t.test("failures that resemble the recorded success", async (t) => {
  const { steps } = infer(
    t,
    entry("POST /notes", "a=b", "", to("/notes/7")),
    entry("POST /graphql", { query: "mutation { add { ok } }" }, { data: { add: { ok: true } } }),
    entry("POST /graphql", { extensions: { persistedQuery: {} } }, { data: { add: true } }),
  );
  for (const ok of [true, false]) {
    const headers = { location: ok ? "/notes/12?saved" : "/notes/new" };
    t.equal(fill(steps[0].ok, { status: 302, headers }), ok);
    t.equal(fill(steps[1].ok, { status: 200, body: { data: { add: { ok } } } }), ok);
    t.equal(fill(steps[2].ok, { status: 200, body: { data: { add: ok } } }), ok);
  }
});

t.test("an editor's long document inside a string", async (t) => {
  const state = (text: string) => JSON.stringify([...Array(500).fill({ size: 2 }), { text }]);
  const { steps } = infer(t, entry("POST /notes", { state: state("My note") }));
  t.equal(fill(steps[0].body.state, { value: { text: "v1" } }), state("Test v1 text"));
});

t.test("a persisted GraphQL query that reads is no write", async (t) => {
  const extensions = { persistedQuery: { version: 1, sha256Hash: "ab12".repeat(16) } };
  const send = (operationName: string) =>
    entry("POST /graphql", { operationName, extensions }, { data: { ok: true } });
  const { steps } = infer(t, send("GetNotes"), send("AddNote"));
  t.match(steps, { length: 1, 0: { body: { operationName: "AddNote" } } });
});

t.test("a redirect to a lock page, or with an error, is no acknowledgement", async (t) => {
  const { steps } = infer(t, entry("POST /notes", "a=b", "", to("/")));
  const isOk = (location: string) => fill(steps[0].ok, { status: 302, headers: { location } });
  t.strictSame(["/", "http://api/?saved", "/locked", "/?error=busy"].map(isOk), [
    true,
    true,
    false,
    false,
  ]);
});

t.test("a copy of the text in another field does not satisfy a check", async (t) => {
  const note = { id: 17, last: "My note", title: "My note" };
  const { steps } = infer(t, entry("POST /notes", { title: "My note" }, note));
  const value = { title: "v1" };
  const sent = fill(steps[0].body.title, { value });
  const holds = (body: object) => fill(steps[0].eventually.expect, { status: 200, value, body });
  t.strictSame([holds({ title: sent }), holds({ last: sent })], [true, false]);
});

t.test("an edit gets no check if its page lists the revisions", async (t) => {
  const { text } = infer(
    t,
    entry("POST /notes", "title=First+words", "", to("/notes/77")),
    entry("GET /notes/77", undefined, "<h1>First words</h1><li>First words"),
    entry("POST /notes/77/edit", "title=Second+try", "", to("/notes/77")),
    entry("GET /notes/77", undefined, "<h1>Second try</h1><li>First words<li>Second try"),
  );
  t.match(text, "a list of revisions could hide");
});

t.test("only a redirect to a new object is a certain acknowledgement of a form", async (t) => {
  const { steps } = infer(
    t,
    entry("POST /notes", "a=b", "", to("/notes/a77fXq")),
    entry("POST /notes/a77fXq/edit", "a=c", "", to("/notes/a77fXq")),
    entry("POST /notes/a77fXq/comments", "a=d", "", to("/notes/a77fXq#comment-3")),
    entry("POST /notes/a77fXq/like", { a: 1 }, { likes: 1 }),
  );
  const isOk = (at: number, location: string) =>
    fill(steps[at].ok, { status: 302, headers: { location } });
  t.strictSame(
    steps.map((step: { ambiguousOk?: true }) => step.ambiguousOk),
    [undefined, true, undefined, undefined],
  );
  t.strictSame([isOk(0, "/notes/bQxRtz"), isOk(0, "/notes/create")], [true, false]);
  t.strictSame([isOk(2, "/notes/9c#comment-8"), isOk(2, "/notes/9c")], [true, false]);
});
