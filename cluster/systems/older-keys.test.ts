import { join } from "node:path";
import { models } from "porcupine-ts";
import t from "tap";
import { readSystem } from "./read-system.ts";
import type { SystemFile } from "./system-file.ts";

const known = new Map<string, { functions: readonly string[] }>([
  ...Object.entries(models),
  ["list-append", { functions: ["txn"] }] as const,
]);
const head = "system: store\nimage: store\nport: 80\n";
const current = `${head}model: register
consistency: session
admin: { promote: pg_ctl promote }
files: { /a: { from: ./a.conf, template: true } }
operations:
  read: { http: GET /k, rejected: "\${null}" }
tryNextNode: ["^421"]
leader: { http: GET /role, isLeader: "\${true}" }
`;
const older = current
  .replace("consistency:", "promise:")
  .replace("admin:", "orders:")
  .replace("template:", "fill:")
  .replace("rejected:", "refused:")
  .replace("tryNextNode:", "elsewhere:")
  .replace("isLeader:", "leads:");
const transactions = `${head}model: list-append\noperations: [txn]\nclient: ./client\n`;

function read(text: string, base = ""): SystemFile {
  const folder = t.testdir({ "system.yaml": text, "base.yaml": base, "a.conf": "" });
  return readSystem(join(folder, "system.yaml"), known, (warning) => t.fail(warning));
}

t.test("older key names mean the same as the current ones, without a warning", async (t) => {
  t.equal(read(older).text, read(current).text);
  t.match(read(older), { promise: "session", tryNextNode: [/^421/] });
});

t.test("a file overrides an inherited key in either spelling", async (t) => {
  for (const [base, key] of [
    [older, "tryNextNode"],
    [current, "elsewhere"],
  ]) {
    t.same(read(`extends: base.yaml\n${key}: ["^409"]`, base).tryNextNode, [/^409/]);
  }
  t.equal(read("extends: base.yaml\npromise: linearizable", current).promise, "linearizable");
  t.match(read("extends: base.yaml\nadmin: { stop: halt }", older).text, /promote: .*\n +stop:/);
});

t.test("both spellings in one mapping are an error at the older one", async (t) => {
  t.throws(() => read(`${current}orders: {}`), /system\.yaml:12:1: orders: .*admin/);
  t.throws(
    () => read("extends: base.yaml\nconsistency: session\npromise: eventual", current),
    /system\.yaml:3:1: promise: .*consistency/,
  );
});

t.test("an error has the file, line and spelling that the user wrote", async (t) => {
  for (const [before, after, error] of [
    ['"^421"', '"("', /base\.yaml:10:\d+: elsewhere: /],
    ["${true}", "${nope}", /base\.yaml:11:\d+: leader\.leads: /],
    ["${null}", "${nope}", /base\.yaml:9:\d+: operations\.read\.refused: /],
    ["promise: session", "promise: weak", /base\.yaml:5:\d+: promise: /],
    ["port: 80", "port: 80\nlocal: ./store", /base\.yaml:7:1: orders: /],
  ] as const) {
    t.throws(() => read("extends: base.yaml", older.replace(before, after)), error);
  }
});

t.test("promise: linearizable leaves an isolation level in force", async (t) => {
  const level = `${transactions}consistency: serializable\n`;
  const expected = { consistency: "serializable" };
  t.same(read(`${level}promise: linearizable`).checkOptions, expected);
  t.same(read("extends: base.yaml\npromise: linearizable", level).checkOptions, expected);
  t.same(read("extends: base.yaml\nconsistency: linearizable", level).checkOptions, {});
  t.throws(() => read(current.replace("session", "serializable")), /:5:1: consistency: /);
});
