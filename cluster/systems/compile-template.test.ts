import t from "tap";
import { TemplateError } from "../../workloads/src/yaml/expressions.ts";
import { compileTemplate, variablesIn } from "./compile-template.ts";

const values = { node: "n2", nodes: ["n1", "n2", "n3"], body: { kvs: [{ value: "djE=" }] } };
const fill = (text: string): unknown => compileTemplate(text, Object.keys(values))(values);

t.test("expressions are filled in", async (t) => {
  t.equal(fill("--name ${node} --data /data"), "--name n2 --data /data");
  t.equal(
    fill('${nodes.map((n) => n + "=http://" + n).join(" ")}'),
    "n1=http://n1 n2=http://n2 n3=http://n3",
  );
  t.equal(fill("a ${nodes} b"), "a n1,n2,n3 b", "a list by commas");
  t.equal(fill('${`${node}}`} ${"}"}'), "n2} }", "braces inside an expression are its own");
  t.equal(fill("$D $${node} ${ node }"), "$D ${node} n2", "the shell's stay");
});

t.test("a single expression keeps its type", async (t) => {
  t.same(fill("${{ value: unbase64(body.kvs?.[0].value), version: 3 }}"), {
    value: "v1",
    version: 3,
  });
  t.same(fill("${({ node })}"), { node: "n2" });
  t.equal(fill("${body.none?.value}"), undefined);
  t.equal(fill("${unbase64(body.none)}"), null);
  t.equal(fill("${base64('v1')}"), "djE=");
});

t.test("a mistake is reported with its location", async (t) => {
  const mistakes: readonly (readonly [string, number, RegExp])[] = [
    [
      "cd ${D}",
      5,
      /^unknown variable `D`; expected one of node, nodes, body\. If it is a shell variable, write \$D$/,
    ],
    ["${nodes.map((n) => m)}", 19, /^unknown variable `m`/],
    ["${node", 6, /^expected \} to close the expression/],
    ["x ${node +}", 4, /^expected JavaScript between \$\{ and \}/],
    ["${process.exit()}", 2, /^unknown variable `process`/],
  ];
  for (const [text, offset, message] of mistakes) {
    t.throws(() => fill(text), { name: "TemplateError", offset, message }, text);
  }
  t.ok(new TemplateError("", 0) instanceof Error);
});

t.test("brackets may read an absent dimension, but no absent role", async (t) => {
  const constants = { variant: { size: 1 }, roles: { db: [] } };
  t.equal(compileTemplate('${variant["tls"] ?? "off"}', [], constants)({}), "off");
  t.throws(() => compileTemplate('${roles["web"]}', [], constants), /`roles` has db/);
});

t.test("an expression has a stated limit of nesting", async (t) => {
  const nested = (levels: number) => `\${${"(".repeat(levels)}1${")".repeat(levels)}}`;
  t.equal(fill(nested(200)), 1);
  t.equal(fill(`\${0${" + 1".repeat(500)}}`), 500);
  for (const text of [nested(201), nested(20_000), `\${body${".a".repeat(20_000)}}`]) {
    t.throws(() => fill(text), { name: "TemplateError", message: /at most 200 levels/ });
    t.same(variablesIn(text), []);
  }
});

t.test("formField finds a field in a script's template, unless the page has it", async (t) => {
  const read = compileTemplate("${formField(body, 'a')}", ["body"]);
  const body = '<script type="text/x-template"><input name="a" value="inner"></script>';
  t.equal(read({ body }), "inner");
  t.equal(read({ body: `${body}<input name=a value=outer>` }), "outer");
});
