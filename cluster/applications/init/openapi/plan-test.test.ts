// biome-ignore-all lint/suspicious/noTemplateCurlyInString: These strings are templates of a system file.

import t from "tap";
import { compileTemplate } from "../../../systems/compile-template.ts";
import { planTest } from "./plan-test.ts";
import { integer, object, operation, resource, stored, text } from "./testing/descriptions.ts";

const plan = (paths: object, rest = {}, only: string[] = []) =>
  planTest({ root: { paths, ...rest }, notes: [] }, only);
const stepsOf = (...args: Parameters<typeof plan>) =>
  plan(...args).journeys.flatMap(({ steps }) => steps);
const bodyOf = (fields: Record<string, object>) =>
  Object(stepsOf(resource("/notes/{id}", stored(fields)))[0]?.body);

t.test("a journey checks each write, and deletes only its extra object", async (t) => {
  const paths = {
    ...resource("/shops/{id}", stored(), "delete"),
    ...resource(
      "/shops/{shop}/notes/{noteId}",
      object({ data: stored() }),
      "put",
      "patch",
      "delete",
    ),
  };
  const servers = [{ url: "https://example.invalid/{v}/", variables: { v: { default: "v2" } } }];
  const steps = stepsOf(paths, { servers }, ["/shops/{shop}/notes"]);

  const notes = "/v2/shops/${shopForNote}/notes";
  const expect = "${body.data?.title === value.title}";
  const kept = `${notes}/\${newNote}`;
  const extra = `${notes}/\${extraNote.noteId}`;
  const other = `${notes}/\${otherNote}`;
  t.has(steps, [
    { name: "shopForNote", http: "POST /v2/shops" },
    {
      name: "newNote",
      args: { title: "unique" },
      value: "${body.data?.id}",
      eventually: { http: `GET ${notes}/\${result}`, expect },
    },
    { http: `GET ${kept}`, readOnly: true },
    { http: `PUT ${kept}`, eventually: { http: `GET ${kept}`, part: undefined, expect } },
    { name: "otherNote" },
    { http: `GET ${other}`, readOnly: true },
    { http: `PATCH ${other}`, eventually: { http: `GET ${other}`, part: "title", expect } },
    { name: "extraNote", value: "${{ noteId: body.data?.id, title: value.title }}" },
    {
      http: `DELETE ${extra}`,
      eventually: { http: `GET ${extra}`, expect: "${body.data?.title !== extraNote.title}" },
    },
  ]);
  t.strictSame(steps[1]?.body, { data: { title: "${value.title}" } });
});

t.test("links and Location headers pair unrelated paths", async (t) => {
  const parameters = { id: "$response.body#/job/no" };
  for (const [response, id] of [
    [{ links: { a: { operationId: "find", parameters } } }, 7],
    [{ links: { a: { operationRef: "#/paths/~1jobs~1{id}/get", parameters } } }, 7],
    [{ headers: { Location: { example: "https://example.invalid/jobs/1" } } }, "8"],
  ] as const) {
    const [step] = stepsOf({
      "/submit": { post: operation(stored(), undefined, response) },
      "/jobs/{id}": { get: { ...operation(undefined, stored()), operationId: "find" } },
    });
    const seen = { body: { job: { no: 7 } }, headers: { location: "/jobs/8/?a=b" } };

    t.equal(compileTemplate(step?.value ?? "", ["body", "headers"])(seen), id);
    t.has(step?.eventually, { http: "GET /jobs/${result}" });
  }
});

t.test("a chosen id needs no response, and an update keeps it", async (t) => {
  const tag = object({ name: text, "note?": text });
  const paths = resource("/tags/{name}", tag, "put", "delete");
  for (const steps of [stepsOf(paths), stepsOf({ ...paths, "/tags": {} })]) {
    t.has(steps[0], { value: "${value.name}", eventually: { http: "GET /tags/${value.name}" } });
    t.has(steps[4]?.eventually, { expect: "${status === 404 || status === 410}" });
    t.strictSame(steps[2]?.body, { name: "${newTag}", note: "${value.note}" });
  }
});

t.test("a foreign key gets a new object, and an unknown or circular key is listed", async (t) => {
  const paths = {
    ...resource("/authors/{slug}", stored({ slug: text, bookId: integer })),
    ...resource("/books/{id}", stored({ title: text, author_id: integer, shelf_id: integer })),
  };
  const { journeys, notes } = plan(paths, {}, ["/books"]);

  t.has(journeys[0]?.steps, [
    { value: "${{ slug: value.slug, id: body.id }}" },
    { body: { author_id: "${authorForBook.id}", shelf_id: 1 } },
  ]);
  t.match(notes, ["Set `bookId` in POST /authors", "Set `shelf_id` in POST /books"]);
});

t.test("the unique value fits its field", async (t) => {
  for (const [limits, expected] of [
    [{ minLength: 10 }, "xxv9000102"],
    [{ maxLength: 6 }, "000102"],
    [{ maxLength: 2 }, "te"],
    [{ pattern: "^[A-Z0-9]+$" }, "V9000102"],
    [{ format: "email" }, "v9000102@example.com"],
    [{ format: "uuid" }, "00000000-0000-4000-8000-000009000102"],
    [{ enum: ["a"] }, "a"],
  ] as const) {
    const { name } = bodyOf({ name: { ...text, ...limits } });

    t.equal(compileTemplate(name, ["value"])({ value: { name: "v9000102" } }), expected);
  }
});

t.test("required fields come from examples and schemas", async (t) => {
  const body = bodyOf({
    content: { ...text, writeOnly: true },
    "note?": { type: ["null", "string"] },
    "age?": integer,
    count: { ...integer, exclusiveMinimum: 10, multipleOf: 5 },
    site: { ...text, example: "https://shop.example/a" },
    days: { type: "array", items: { ...text, format: "date" } },
    size: {
      allOf: [
        object({ a: { const: 2 } }),
        { oneOf: [{ type: "null" }, object({ b: { default: true } })] },
      ],
    },
  });

  t.strictSame(body, {
    content: "test",
    note: "${value.note}",
    count: 15,
    site: "https://example.invalid/a",
    days: ["2040-01-01"],
    size: { a: 2, b: true },
  });
});

t.test("OpenAPI 2 has its base path, forms and parameters", async (t) => {
  const parameters = [
    { in: "formData", name: "title", ...text },
    { in: "query", name: "q", required: true, default: "a&b" },
    { in: "header", name: "X-Shop", required: true, ...integer },
  ];
  const responses = { 200: { schema: stored() } };
  const paths = {
    "/notes/": { post: { parameters, responses } },
    "/notes/{pk}/": { get: { responses } },
  };

  t.has(stepsOf(paths, { basePath: "/api" })[0], {
    http: "POST /api/notes/?q=a%26b",
    headers: { "X-Shop": "1" },
    form: { title: "${value.title}" },
    eventually: { http: "GET /api/notes/${result}/" },
  });
});

t.test("the login follows the security scheme", async (t) => {
  const account = object({ email: text, password: text });
  const forms = {
    "/register": { post: operation(account) },
    "/login": { post: operation(account, object({ jwt: text })) },
  };
  const body = { email: "${user.email}", password: "${user.password}" };
  const flows = { password: { tokenUrl: "https://example.invalid/oauth/token" } };
  const bearer = { Authorization: "Bearer ${token}" };
  for (const [scheme, paths, expected] of [
    [
      { scheme: "bearer" },
      forms,
      {
        users: { signUp: { http: "POST /register", body }, login: { body, value: "${body.jwt}" } },
        headers: bearer,
      },
    ],
    [
      { type: "apiKey", in: "cookie" },
      forms,
      { users: { login: { http: "POST /login", value: undefined } }, headers: undefined },
    ],
    [
      { flows },
      {},
      {
        users: { login: { http: "POST /oauth/token", form: { username: "${user.name}" } } },
        headers: bearer,
      },
    ],
    [
      { type: "basic" },
      {},
      { headers: { Authorization: "Basic ${base64(user.name + ':' + user.password)}" } },
    ],
    [{ type: "apiKey", name: "X-Key" }, {}, { headers: { "X-Key": "${secret.API_TOKEN}" } }],
    [{ type: "apiKey", in: "query", name: "k" }, {}, { query: ["k=${secret.API_TOKEN}"] }],
  ] as const) {
    t.has(plan(paths, { components: { securitySchemes: { scheme } } }).login, expected);
  }
});

t.test("each operation that is left out has its reason", async (t) => {
  const paths = Object.assign(
    { "/me/changePassword": { put: {} }, "/f/{id}/close": { post: {} }, "/purge": { post: {} } },
    ...[..."abcdef", "users/{id}/pets"].map((name) => resource(`/${name}/{id}`)),
    resource("/users/{id}", stored(), "delete"),
  );
  const { leftOut } = plan(paths, { securityDefinitions: { one: { type: "basic" } } });

  t.match(
    [...leftOut],
    [
      ["--paths", ["POST /e"]],
      ["break the test", ["PUT /me/changePassword", "POST /users", "DELETE /users/{id}"]],
      ["creates the object", ["POST /users/{id}/pets"]],
      ["shows the effect", ["POST /purge"]],
    ],
  );
  t.equal(plan(paths, {}, ["/*"]).journeys.length, 9);
  t.throws(() => plan(paths, {}, ["/g"]), /--paths: expected a path .* got \/g/);
});

t.test("tuples, sets and narrow ranges get valid values", async (t) => {
  const set = (items: object) => ({ type: "array", uniqueItems: true, minItems: 2, items });
  const body = bodyOf({
    point: { type: "array", prefixItems: [integer, text] },
    words: set(text),
    sides: set({ enum: ["a", "b"] }),
    share: { type: "number", exclusiveMinimum: 0, exclusiveMaximum: 0.1 },
  });

  t.has(body, { point: [1, "test"], words: ["test", "test1"], sides: ["a", "b"] });
  t.ok(body.share > 0 && body.share < 0.1);
});

t.test("parameters are sent in their style", async (t) => {
  const parameters = [
    { in: "query", name: "pageable", schema: object({ "page?": integer }) },
    { in: "query", name: "q", example: "5% ${a}" },
    { in: "query", name: "update_mask", schema: text },
    { in: "cookie", name: "shop", schema: text },
    { in: "header", name: "Accept", schema: text },
  ].map((one) => ({ ...one, required: true }));
  const paths = resource("/notes/{id}", stored(), "patch");
  Object(paths["/notes/{id}"]).patch.parameters = parameters;
  const { http, headers } = stepsOf(paths)[2] ?? {};

  t.equal(http, "PATCH /notes/${newNote}?page=1&q=5%25%20%24%7Ba%7D&update_mask=title");
  t.strictSame(headers, { Cookie: "shop=test" });
});

t.test("the id and the text are found in each style of response", async (t) => {
  const open = { ...object({ id: text, attributes: {} }), example: { attributes: { title: "a" } } };
  const name = { ...text, description: "Format: notes/{note}" };
  for (const [returned, id, title] of [
    [undefined, "id", "title"],
    [object({ pk: integer, title: text }), "pk", "title"],
    [open, "id", "attributes?.title"],
    [object({ name, title: text }), "name?.split('/').at(-1)", "title"],
    [object({ version: text, note: stored() }), "note?.id", "note?.title"],
  ] as const) {
    const [step] = stepsOf({
      "/notes": { post: operation(stored(), returned) },
      "/notes/{note}": { get: operation(undefined, returned) },
    });

    t.has(step, {
      value: `\${body.${id}}`,
      eventually: { expect: `\${body.${title} === value.title}` },
    });
  }
});

t.test("a parent's id is not invented, and credentials may be nested", async (t) => {
  const { journeys, login } = plan({
    ...resource("/shops/{id}"),
    "/notes/{shopId}": { post: operation(stored()), get: operation(undefined, stored()) },
    "/login": { post: operation(object({ "code?": text, "local?": object({ password: text }) })) },
  });

  t.strictSame(
    journeys.map(({ name }) => name),
    ["shop"],
  );
  t.has(login.users, { login: { body: { local: { password: "${user.password}" } } } });
});
