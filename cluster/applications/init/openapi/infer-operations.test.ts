// biome-ignore-all lint/suspicious/noTemplateCurlyInString: These strings are templates of a system file.

import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import t, { type Test } from "tap";
import { parse } from "yaml";
import { writeTemplate } from "../../../cli/commands/init.ts";
import { compileTemplate } from "../../../systems/compile-template.ts";
import { listen } from "../../../systems/testing/etag-store.ts";
import { object, operation, resource, stored, text } from "./testing/descriptions.ts";

/** Runs `init` in a folder next to `outside.yaml`. `output` has a "Fix" for each mistake in the written file. */
async function init(t: Test, paths: object | string, others: object = {}, flags = {}) {
  const app = {
    "compose.yaml": "services: { api: { image: api, expose: [80] } }",
    "api.yaml": typeof paths === "string" ? paths : JSON.stringify({ openapi: "3.1.0", paths }),
    ...others,
  };
  const before = process.cwd();
  process.chdir(join(t.testdir({ app, "outside.yaml": "example: private" }), "app"));
  try {
    const lines = await writeTemplate("system", undefined, "compose.yaml", {
      openapi: "api.yaml",
      ...flags,
    });
    return { output: lines.join("\n"), written: readFileSync("system.yaml", "utf8") };
  } finally {
    process.chdir(before);
  }
}

t.test("a file with a login, an operation and a journey loads", async (t) => {
  const post = operation(object({ username: text, password: text }), object({ token: text }));
  const { output, written } = await init(t, {
    "/signup": { post },
    "/login": { post },
    ...resource("/keys/{id}"),
    ...resource("/keys/{key}/classes/{id}", stored(), "put", "patch", "delete"),
  });

  t.match(output, "uses 9 of the 9 operations");
  t.notMatch(output, "Fix");
  t.has(parse(written), {
    operations: { newKey: { http: "POST /keys" } },
    journeys: { class: [{ name: "keyForClass" }] },
  });
});

t.test("each write gets its own idempotency key, and each check is a guess", async (t) => {
  const parameters = [{ name: "Idempotency-Key", in: "header", required: true, schema: text }];
  const paths = resource("/notes/{id}", stored(), "delete");
  for (const one of Object.values(paths)) Object.assign(Object(one), { parameters });
  const { output, written } = await init(t, paths);

  t.notMatch(output, "Fix");
  t.match(parse(written).journeys.note.at(-1), {
    args: { requestKey: "unique" },
    headers: { "Idempotency-Key": /value\.requestKey/ },
    eventually: { inferred: true, headers: { "Idempotency-Key": /^test$/ } },
  });
});

t.test("a description without a resource names the cause", async (t) => {
  const { output, written } = await init(t, { "/send": { post: {} } });

  t.match(output, "No write in api.yaml could be paired");
  t.match(written, /ping:.*# +POST \/send/s);
});

t.test("a $ref is followed only to nearby files", async (t) => {
  let requestCount = 0;
  const server = createServer((_, response) => response.end(`example: ${++requestCount}`));
  await once(server.listen(0, "127.0.0.1"), "listening");
  t.teardown(() => server.close());
  const schema = stored({
    title: text,
    tree: { $ref: "my parts/tree.yaml" },
    remote: { $ref: `http://127.0.0.1:${(server.address() as AddressInfo).port}/a.yaml` },
    above: { $ref: "../outside.yaml" },
    linked: { $ref: "link.yaml" },
    hidden: { $ref: ".keys.yaml" },
    broken: { $ref: "#/nowhere" },
  });
  const tree =
    "<<: { required: [size, children] }\nproperties: { size: { example: 4 }, children: { type: array, items: { $ref: '#' } } }";
  const { output, written } = await init(t, resource("/notes/{id}", schema), {
    "my parts": { "tree.yaml": tree },
    ".keys.yaml": "example: private",
    "link.yaml": t.fixture("symlink", "../outside.yaml"),
  });

  t.match(written, /it is hidden.*A \$ref reads my parts/s);
  t.strictSame(parse(written).operations.newNote.body.tree, { size: 4, children: [] });
  t.equal(requestCount, 0);
  t.notMatch(written, "private");
  for (const note of [
    /a.yaml .* remote/,
    /outside.yaml .* outside/,
    /link.yaml .* outside/,
    /nowhere/,
  ])
    t.match(output, note);
});

t.test("no text of a description becomes code or leaves a comment", async (t) => {
  const odd = "\"]}'`\\${boom()}$${boom()}\r\nlocal: boom\u2028\u001b#$";
  const schema = stored({ [odd]: text, kind: { enum: [odd] }, [`${odd}_id`]: text });
  const paths = { ...resource("/a${\n`/{id}", schema, "patch"), [`/${odd}`]: { post: {} } };
  const { output, written } = await init(t, paths);
  const { journeys, ...rest } = parse(written);
  const { http, args, body, eventually } = journeys.item[2];
  const values = { value: { [Object.keys(args).join()]: "v1" }, body: { [odd]: "v1" }, newItem: 3 };
  const fill = (template: string) => compileTemplate(template, Object.keys(values))(values);

  t.strictSame(Object.keys(rest), ["system", "compose", "entry", "explore"]);
  t.equal(fill(rest.explore.reads[0]), "GET /a$%7B%0A%60/3");
  t.strictSame([http, body.kind, eventually.part, eventually.expect].map(fill), [
    "PATCH /a$%7B%0A%60/3",
    odd,
    odd,
    true,
  ]);
  t.notMatch(output, "Fix");
  t.notMatch(output + written, "\u001b");
});

for (const [source, message] of [
  ["# Compose\nservices: {}", /^api.yaml:2:1: expected an OpenAPI description.*--from/],
  [
    '{\n"openapi": "3.0.0"\n"paths": {} }',
    /^api.yaml:3:1: expected an OpenAPI description in JSON/,
  ],
  ["info: {}\nswagger: '1.2'", /^api.yaml:2:10: swagger: expected version .* got 1.2/],
  ["openapi: 3.1.0\n\npaths: []", /^api.yaml:3:8: paths: expected at least one/],
  ["", /^api.yaml:1:1: expected an OpenAPI description/],
] as const) {
  t.test(`${JSON.stringify(source)} is refused with its line`, (t) =>
    t.rejects(init(t, source), { message }),
  );
}

t.test("the flags need each other", async (t) => {
  await t.rejects(writeTemplate("system", "a", "etcd", { openapi: "b" }), /needs a Compose file/);
  await t.rejects(writeTemplate("system", "a", "c.yaml", { paths: ["/"] }), /Add --openapi/);
});

t.test("references keep their names and required fields, however many are linked", async (t) => {
  const to = (name: string) => ({ $ref: `kinds.json#/${name}` });
  const ring = Array.from({ length: 3_000 }, (_, at) => [
    `r${at}`,
    object({ "next?": to(`r${(at + 1) % 3_000}`) }),
  ]);
  const kinds = {
    Dog: object({ bark: text, "age?": text }),
    Cat: object({ purr: text }),
    ...Object.fromEntries(ring),
  };
  const pet = (mapping?: object) => ({
    oneOf: [to("Dog"), to("Cat")],
    discriminator: { propertyName: "tag", mapping },
  });
  const schema = stored({
    title: text,
    mapped: pet({ cat: "#/Cat", dog: "#/Dog" }),
    named: pet(),
    older: { ...to("Dog"), required: ["age"] },
    ring: to("r0"),
  });
  const { written } = await init(t, resource("/notes/{id}", schema), {
    "kinds.json": JSON.stringify(kinds),
  });

  t.has(parse(written).operations.newNote.body, {
    mapped: { tag: "dog", bark: "test" },
    named: { tag: "Dog" },
    older: { bark: "test", age: "test" },
  });
});

t.test("a pointer may have escapes, and may lead through another reference", async (t) => {
  const to = (pointer: string) => ({ $ref: `kinds.json#${pointer}` });
  const kinds = {
    "a/{b} ~": object({ size: { example: 4 } }),
    described: { ...to("/a~1%7Bb%7D ~0"), description: "the same" },
    loop: to("/loop"),
  };
  const schema = stored({
    title: text,
    size: to("/described/properties/size"),
    anchor: to("name"),
    loop: to("/loop"),
  });
  const { written } = await init(t, resource("/notes/{id}", schema), {
    "kinds.json": JSON.stringify(kinds),
  });

  t.equal(parse(written).operations.newNote.body.size, 4);
  t.match(written, "#name was not followed");
  t.match(written, "#/loop was not followed");
});

t.test("the name of a field in a header is no expression", async (t) => {
  const parameters = [
    { name: "X-Filter", in: "header", required: true, schema: object({ "${6 * 7}": text }) },
  ];
  const { written } = await init(t, {
    ...resource("/notes/{id}"),
    "/notes": { parameters, post: operation(stored(), stored()) },
  });

  const header = parse(written).operations.newNote.headers["X-Filter"];
  t.equal(compileTemplate(header, [])({}), "${6 * 7},test");
});

t.test("--learn sends nothing to an existing cluster", async (t) => {
  const methods: unknown[] = [];
  const port = await listen(
    t,
    ({ method }, response) => void response.end(`${methods.push(method)}`),
  );
  const files = { "own.yaml": `entry: api:80\nnodes: ["127.0.0.1:${port}"]` };

  await t.rejects(
    init(t, resource("/notes/{id}"), files, { learn: true, extends: "own.yaml" }),
    /never writes to an existing cluster/,
  );
  t.strictSame(methods, []);
});
