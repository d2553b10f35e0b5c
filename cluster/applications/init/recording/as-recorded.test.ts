// biome-ignore-all lint/suspicious/noTemplateCurlyInString: These strings are templates of a system file.

import t from "tap";
import type { Step } from "../steps.ts";
import { entry } from "./testing/entries.ts";
import { fill, infer } from "./testing/infer.ts";

const bearer = { headers: { Authorization: "Bearer hush-token" } };
const note = { id: 7, title: "My note" };
const create = entry("POST /notes", { title: note.title }, note, bearer);
const value = { title: "v1" };
const linesOf = ({ steps }: { steps: Step[] }) => steps.map(({ http }) => http);

/** Replaces fields of an entry's request. */
function withRequest(one: object, fields: object): object {
  return { ...one, request: { ...Object(one).request, ...fields } };
}

t.test("a large integer keeps its digits", async (t) => {
  const body = (title: string) =>
    `{"title":"${title}","ids":[9007199254740993,2],"kind":"9007199254740993\${1}"}`;
  const postData = { mimeType: "application/json", text: body("My note") };
  const [step] = infer(t, withRequest(create, { postData })).steps;

  t.equal(fill(step.body, { value }), body("Test v1 text"));
  t.equal(step.headers["content-type"], "application/json");
});

t.test("a form and a query keep their order and their spelling", async (t) => {
  const target = "POST /a?/notes/add&b[]=1+2&c=${1}";
  const [step] = infer(t, entry(target, "k=a&n=%26&title=My+note&k=b&2=c")).steps;

  t.equal(fill(step.http, {}), target);
  t.equal(fill(step.form, { value }), "k=a&n=%26&title=Test%20v1%20text&k=b&2=c");
});

t.test("parameters and cookies that only the lists have", async (t) => {
  const headers = { "X-CSRF": "hush-csrf", "Postman-Token": "hush", "Content-Encoding": "gzip" };
  const queryString = [
    { name: "a%5B%5D", value: "1" },
    { name: "b", value: "2" },
  ];
  const cookies = [{ name: "guard", value: "hush-csrf" }];
  const write = withRequest(entry("POST /notes?a%5B%5D=1", {}, {}, { headers }), {
    queryString,
    cookies,
  });
  const [step] = infer(t, write).steps;

  t.equal(step.http, "POST /notes?a%5B%5D=1&b=2");
  t.strictSame(step.headers, { "x-csrf": "${cookies.guard}" });
});

t.test("a form that Safari merged with its redirect is explained", async (t) => {
  const merged = withRequest(entry("POST /notes/7", "", "<p>"), { postData: { text: "a=b" } });
  t.match(infer(t, create, merged).text, /POST .notes.7: Safari .* redirect/);
});

t.test("which values are unique, constant or secret", async (t) => {
  const sent = {
    day: "/Date(1700000000000+0100)/",
    a: { id: "hush1a2b3c" },
    b: { id: "hush4d5e6f" },
    remark: "高大的植物",
  };
  const [step] = infer(
    t,
    entry("POST /notes", sent, {}, { headers: { "Idempotency-Key": "hush7g8h9i" } }),
  ).steps;

  t.strictSame(step.args, { key: "unique", remark: "unique" });
  t.has(step.body, {
    day: sent.day,
    a: { id: "${secret.APP_ID}" },
    b: { id: "${secret.APP_ID2}" },
  });
});

t.test("a read may use POST", async (t) => {
  const paths = ["getNote", "v1.Notes/ListNotes", "getOrCreateNote", "list-items", "gettysburg"];
  const file = infer(
    t,
    entry("POST /createNote", { title: note.title }, { id: 7 }),
    ...paths.map((path) => entry(`POST /${path}`, { id: 7 }, note)),
  );

  t.strictSame(linesOf(file), [
    "POST /createNote",
    "POST /getOrCreateNote",
    "POST /list-items",
    "POST /gettysburg",
  ]);
  t.match(file.text, /eventually:\\n +http: POST \/getNote/);
});

t.test("the login is the request that starts the session", async (t) => {
  const token = { token: "hush-token" };
  const elsewhere = entry(
    "POST https://id.invalid/token",
    { name: "ann", password: "hush" },
    token,
  );
  t.strictSame(linesOf(infer(t, elsewhere, create)), ["POST /notes"]);

  const translated = infer(
    t,
    entry("POST /anmelden", { email: "a@b.test", passwort: "hush" }, token),
    create,
  );
  t.equal(translated.users.login[0].body.passwort, "${user.password}");
  const unknown = infer(
    t,
    entry("POST /anmelden", { wer: "anna", passwort: "hush" }, token),
    create,
  );
  t.strictSame(linesOf(unknown), ["POST /notes"]);

  const share = entry("POST /shares", { name: "All", password: "hush-words" }, { id: 1 }, bearer);
  const session = (body: object) => entry("POST /classes/sessions", {}, body, bearer);
  const file = infer(t, create, share, session({ id: 2 }), session({}));
  t.strictSame(linesOf(file), ["POST /notes", "POST /shares", "POST /classes/sessions"]);
});

t.test(
  "GraphQL steps have their operations' names, and refuse other members of a union",
  async (t) => {
    const send = (name: string, add: object) =>
      entry(
        "POST /api",
        {
          query: `mutation ${name} { add { ... on Cart { id size } ... on StockError { code size } } }`,
        },
        { data: { add } },
      );
    const { steps, text } = infer(
      t,
      send("AddMany", { code: "SOLD_OUT", size: 0 }),
      send("AddOne", { id: 1, size: 1 }),
      send("Delete", { __typename: "Cart" }),
    );
    const isOk = (at: number, add: unknown) =>
      fill(steps[at].ok, { status: 200, body: { data: { add } } });

    t.strictSame(
      steps.map(({ name }: Step) => name),
      ["addOne", "deleteItem"],
    );
    t.match(text, "POST add: it did not succeed");
    t.strictSame(
      [{ id: 2, size: 0 }, { code: "", size: 0 }, null].map((add) => isOk(0, add)),
      [true, false, false],
    );
    t.strictSame(
      ["Cart", "Refusal"].map((__typename) => isOk(1, { __typename })),
      [true, false],
    );
  },
);

t.test("a generated code comes from the write that made it", async (t) => {
  const order = { code: "hush1a2b3c" };
  const { steps } = infer(
    t,
    ...["orders", "pay"].map((path) => entry(`POST /${path}`, {}, order)),
    entry("POST /ship", order),
  );
  t.equal(steps[2].body.code, "${createOrder.token}");
});

t.test("a read that shows an earlier write's text is an observation", async (t) => {
  const { explore } = infer(
    t,
    create,
    entry("POST /publish"),
    entry("GET /published", undefined, [note]),
  );
  t.ok(explore.reads.includes("GET /published"));
});
