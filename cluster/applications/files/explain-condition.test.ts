import t from "tap";
import { addSecret } from "../../interfaces/secrets/secrets.ts";
import { firstMissing, pathsIn, unguardedPaths } from "../../systems/expression-paths.ts";
import { read } from "../../systems/testing/open-lookups.ts";

const body = {
  title: "a",
  resetToken: "undeclared",
  tags: [1],
  items: [{ id: 7, state: "open" }],
  key: 'quoted"secret-17',
};
addSecret(body.key);

const cases = [
  [
    "body.title === 'a' && (body.tags.join() === '2' && false)",
    "body.tags.join() === '2'",
    "body.tags=[1]",
  ],
  ["value.id === body?.tags[0]", undefined, "body?.tags[0]=1 value.id=7"],
  ["body.owner.name === 'x'", undefined, "body.owner=undefined"],
  ["status === 404 || !body.title", undefined, 'status=200 body.title="a"'],
  ["status === 200 ? body.tags.length > 1 : true", "body.tags.length > 1", "body.tags.length=1"],
  ["body.tags.some((one) => one === Math.abs(value.id))", undefined, "body.tags=[1] value.id=7"],
  [
    "body.items.find((x) => x.id).state === 'done'",
    undefined,
    'body.items.find((x) => x.id).state="open"',
  ],
  ["!body.resetToken", undefined, 'body.resetToken="***"'],
  ["body.key === ''", undefined, 'body.key="***"'],
];
for (const [expect, condition = expect, values] of cases)
  t.test(`why ${expect} is false`, async (t) => {
    const system = read(t, {
      add: { http: "POST /", eventually: { http: "GET /", expect: `\${${expect}}` } },
    });
    const { falseParts } = system.customOperations.get("add")?.eventually || {};

    const found = falseParts?.(
      { f: "add", value: { id: 7 } },
      { summary: "", values: { status: 200, body } },
    )[0]?.describe();

    t.equal(found?.condition, condition);
    t.equal(found?.values.map(({ source, value }) => `${source}=${value}`).join(" "), values);
  });

t.test("the fields of an expression exclude its strings, comments and methods", async (t) => {
  t.same(pathsIn("${body['a b']?.c.includes('result.id' /* value.x */)}"), [["body", "a b", "c"]]);
});

t.test("a value is missing unless the template allows for that", async (t) => {
  const paths = unguardedPaths("/${encodeURIComponent(result.id)}?after=${result.next ?? ''}");
  for (const result of [null, {}, { id: "" }])
    t.equal(firstMissing(paths.slice(1), { result }), "result.id");
  t.equal(firstMissing(paths.slice(1), { result: { id: 0 } }), undefined);
});
