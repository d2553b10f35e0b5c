import { Ajv } from "ajv";
import t from "tap";
import { formatSchema, resolveAliases, withAlias } from "./aliases.ts";
import { boolean, integer, mapping } from "./schema.ts";
import { findSchemaProblems } from "./schema-problems.ts";
import { parseYamlSource } from "./yaml-source.ts";

const node = mapping("a node", { leader: withAlias("leads", boolean) }, "leader");
const schema = mapping("a file", {
  size: withAlias("bulk", integer(1, 9)),
  nodes: withAlias("hosts", { type: "array", items: node }),
  named: { anyOf: [boolean, { type: "object", additionalProperties: node }] },
  env: { type: "object" },
});

function read(text: string) {
  const { value, problems, locate } = resolveAliases(parseYamlSource("f", text), schema);
  const all = [...problems, ...findSchemaProblems(value, schema).map(locate)];
  return { value, errors: all.map(({ line, column, message }) => `${line}:${column} ${message}`) };
}

t.test("aliases are renamed at every depth, but only where the schema has them", async (t) => {
  t.same(
    read("bulk: 2\nhosts: [{ leads: true }]\nnamed: { a: { leads: false } }\nenv: { bulk: 1 }"),
    {
      value: {
        size: 2,
        nodes: [{ leader: true }],
        named: { a: { leader: false } },
        env: { bulk: 1 },
      },
      errors: [],
    },
  );
});

t.test("an error has the position and the spelling in the file", async (t) => {
  t.match(read("bulk: size\nhosts:\n  - leader: 1\n  - leads: 2\n").errors, [
    /^1:7 bulk: .*got "size"/,
    /^3:13 hosts\[0\]\.leader: /,
    /^4:12 hosts\[1\]\.leads: /,
  ]);
});

t.test("both spellings in one mapping are an error at the old one", async (t) => {
  t.same(read("size: 1\nbulk: 1\n").errors, [
    "2:1 bulk: this is the old name of size, and both are set; remove bulk",
  ]);
});

t.test("the published schema accepts either spelling, and offers the current one", async (t) => {
  const published = JSON.parse(formatSchema(schema));
  const accepts = new Ajv({ strict: false }).compile(published);

  t.same(Object.keys(published.properties), ["size", "nodes", "named", "env"]);
  t.ok(accepts({ size: 1, nodes: [{ leader: true }] }));
  t.ok(accepts({ bulk: 1, hosts: [{ leads: true }] }));
  t.notOk(accepts({ bulk: 10 }), "an alias has the schema of its key");
  t.notOk(accepts({ bulk: 1, size: 1 }));
  t.notOk(accepts({ hosts: [{}] }), "a required key needs one spelling");
});
