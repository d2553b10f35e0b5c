// biome-ignore-all lint/suspicious/noTemplateCurlyInString: These strings are templates of a system file.

import t from "tap";
import type { Step } from "../steps.ts";
import { entry } from "./testing/entries.ts";
import { fill, infer } from "./testing/infer.ts";

const basic = (account: string) => ({ headers: { Authorization: `Basic ${btoa(account)}` } });
const admin = basic("root:hush-hush");
const get = (path: string, body: object) => entry(`GET ${path}`, undefined, body);
const account = { username: "bob", password: "hush-other" };

t.test("an admin with basic authentication creates an account", async (t) => {
  const { users, headers, steps } = infer(
    t,
    entry("POST /notes", { title: "My note", copy: "hush-hush" }, {}, admin),
    entry("POST /users", account, { id: 2 }, admin),
    entry("POST /users", { username: "eve", password: "hush", again: "hush" }, {}, admin),
    entry("DELETE /users/2", undefined, {}, admin),
  );
  t.equal(users, undefined);
  t.equal(headers.authorization, "Basic ${base64('root:' + secret.APP_PASSWORD)}");
  t.notOk(steps.some((step: Step) => step.headers));
  t.match(steps, [
    { name: "createNote" },
    { args: { username: "unique" } },
    { http: "createUser.id" },
  ]);
});

t.test("a sign-up behind a gateway, and an API key as the name", async (t) => {
  const signUp = ["/users", "/login"].map((path) => entry(`POST ${path}`, account, {}, admin));
  t.hasProps(infer(t, ...signUp, entry("POST /notes", {}, {}, admin)).users, ["signUp", "login"]);
  for (const key of [
    "hush:",
    "hush:X",
    "hush-of-my-company:anything",
    "hush:x-oauth-basic",
    "hush1a2b3c:long-word",
  ])
    t.match(infer(t, entry("POST /notes", {}, {}, basic(key))).text, "APP_AUTHORIZATION");
});

t.test("a login method named password, which gains no header of the writes", async (t) => {
  const user = { name: "ann", realm: { id: "main" }, password: "hush" };
  const write = entry("POST /notes", {}, {}, { headers: { Accept: "text/csv" } });
  const { users, headers } = infer(
    t,
    entry("POST /auth", { password: { user, again: "hush" } }),
    write,
    write,
  );
  t.equal(users.accounts[0].name, "ann");
  t.has(users.login[0].body.password.user, { name: "${user.name}", realm: { id: "main" } });
  t.equal(headers.accept, undefined);
});

t.test("keys that the client chooses are unique, also within other values", async (t) => {
  const zone = get("/zones/oak.test", { apex: "oak.test" });
  const { steps, text } = infer(
    t,
    entry("POST /zones", { apex: "oak.test", slug: "oak-tree", mode: "open" }, {}),
    zone,
    entry("POST /boxes", { box: "info@oak.test", hook_url: "http://hooks/a" }, {}),
    zone,
    entry("DELETE /zones/oak.test"),
  );
  const value = { apex: "v1", slug: "v2" };
  t.strictSame(
    fill([steps[0].body, steps[1].body.box, steps[2].http], { value, createZone: value }),
    [
      { apex: "test-v1.test", slug: "test-v2-text", mode: "open" },
      "info@test-v1.test",
      "DELETE /zones/test-v1.test",
    ],
  );
  t.match(text, "createBox always sends the same `hook_url`");
  t.match(text, "createBox has no check: no page");
});

t.test("a result with a suffix is linked, unless the suffix may be secret", async (t) => {
  const folder = "store:/hush1a2b3c/files";
  const { steps } = infer(
    t,
    entry("POST /jobs", {}, { folder }),
    entry("POST /copies", {
      from: `${folder}/out`,
      a: `${folder}/hush4d5e6f`,
      b: `${folder}:hush`,
    }),
  );
  const createJob = fill(steps[0].value, { body: { folder: "new" } });
  t.equal(fill(steps[1].body.from, { createJob }), "new/out");
  t.has(steps[1].body, { a: "${secret.APP_A}", b: "${secret.APP_B}" });
});

t.test("each write is observed, and its own object comes before shared lists", async (t) => {
  const { explore } = infer(
    t,
    ...[..."abcdefghijkl"].flatMap((letter) => {
      const [path, item] = [`/kind${letter}s`, { id: 1, title: `Text ${letter}` }];
      const reads = [path, `${path}?all`, `${path}/1`].map((one) => get(one, item));
      return [entry(`POST ${path}`, { title: item.title }, item), ...reads];
    }),
  );
  t.equal(explore.reads.length, 30);
  t.match(explore.reads, Array(12).fill(/\.id/));
});

t.test("no address is guessed for the one kind that the client only lists", async (t) => {
  const { text } = infer(
    t,
    entry("POST /tags", { title: "My tag" }, { id: 1, title: "My tag" }),
    entry("POST /notes", {}, { id: 2 }),
    get("/notes/2", {}),
  );
  t.notMatch(text, "GET /tags/");
});

t.test("an error field that the recording lacks is a failure", async (t) => {
  const bodies = [{ error: { code: 1 } }, { errors: ["a"] }, { error: null, errors: [] }];
  const failuresFor = (recorded: object) => {
    const { errorIf } = infer(t, entry("POST /jobs", {}, recorded));
    return bodies.map((body) => fill(errorIf, { body }));
  };
  t.strictSame(failuresFor({ errors: {} }), [true, true, false]);
  t.strictSame(failuresFor({ error: "none" }), [false, true, false]);
});

t.test("a step is named after its action and its resource", async (t) => {
  const names = {
    "PUT /v1/notes/7.json": "updateNote",
    "POST /notes/7/tags": "createNoteTag",
    "POST /api/books/set-cover": "setBookCover",
    "POST /api.php?action=delete": "deleteItem",
    "POST /cart?action=hush1a2b3c": "postCart",
  };
  const { steps } = infer(t, ...Object.keys(names).map((line) => entry(line)));
  t.strictSame(
    steps.map(({ name }: Step) => name),
    Object.values(names),
  );
});

t.test(
  "a write that failed with status 200 is left out, and an error in a success is noted",
  async (t) => {
    const note = entry("POST /notes", {}, { id: 1 });
    const error = { code: "denied" };
    const failed = infer(
      t,
      note,
      ...[{ error }, { ok: false, error: "no" }].map((body) => entry("POST /moves", {}, body)),
    );
    t.equal(failed.steps.length, 1);
    t.equal(fill(failed.errorIf, { body: { error } }), true);
    t.notMatch(failed.text, "edit `errorIf`");
    for (const body of [{ id: 2, error }, { error: { code: 0 } }])
      t.match(infer(t, note, entry("POST /jobs", {}, body)), {
        steps: { length: 2 },
        text: "edit `errorIf`",
      });
  },
);

t.test("the refresh of an object is a step, and that of a session is not", async (t) => {
  const paths = ["/feeds/7", "/v1", "/sessions/7"];
  const { steps } = infer(t, ...paths.map((path) => entry(`PUT ${path}/refresh`)));
  t.strictSame(
    steps.map(({ http }: Step) => http),
    ["PUT /feeds/7/refresh"],
  );
});

t.test("a parent is an object of the same kind", async (t) => {
  const { steps } = infer(
    t,
    entry("POST /tags", {}, { id: 4 }),
    entry("POST /folders", {}, { id: 4 }),
    entry("POST /folders", { parent_id: 4 }, { id: 5 }),
  );
  t.equal(fill(steps[2].body.parent_id, { createFolder: { id: 9 } }), 9);
});

t.test("a name that becomes a key stays as recorded", async (t) => {
  const table = { name: "stock", columns: [{ name: "price" }] };
  const { steps } = infer(t, entry("POST /tables", table), entry("POST /rows", { price: 3 }));
  t.match(steps[0].body, { name: "value.name", columns: [{ name: /^price$/ }] });
});
