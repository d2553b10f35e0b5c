import { readdirSync, readFileSync, rmSync, statSync } from "node:fs";
import { join } from "node:path";
import { models } from "porcupine-ts";
import t, { type Test } from "tap";
import { withEnvironment } from "../../interfaces/utilities/environment.ts";
import { keepSystem, readArchivedSystem, warnVariables } from "../archive/archived-system.ts";
import { readSystem } from "../read-system.ts";
import type { SystemFile } from "../system-file.ts";
import { environmentOf } from "../used-environment.ts";
import { mergedProjects } from "./testing/merged-projects.ts";

const known = new Map(Object.entries(models));
const application = "compose: compose.yaml\nentry: db1:80";
const cluster = "compose: compose.yaml\nnodes: [db1]\nport: 80";
const one = "services:\n  db1:\n    image: store\n";

// The projects must not see the variables of whoever runs the tests.
const { env } = process;
process.env = {};
t.teardown(() => Object.assign(process, { env }));

function open(t: Test, files: object, keys = application) {
  const text = `system: tiny\nmodel: register\noperations: [read, write]\nclient: ask\n${keys}`;
  const folder = t.testdir({ own: { ...files, "system.yaml": text }, run: {} });
  const [own, run] = [join(folder, "own"), join(folder, "run")];
  const system = readSystem(join(own, "system.yaml"), known);
  const store = async (): Promise<() => SystemFile> => {
    await keepSystem(system, run);
    rmSync(own, { recursive: true });
    return () => readArchivedSystem(run, known).system;
  };
  return { own, run, system, store };
}

function nodeOf({ deployment }: SystemFile, node: string) {
  if (deployment.kind !== "containers") throw new Error("it has containers");
  const [image] = deployment.ownImages?.[node] ?? deployment.images;
  return { ...deployment.containerOf({ node, nodes: [node], ip: "" }), image };
}

function textIn(folder: string): string {
  return readdirSync(folder, { recursive: true, encoding: "utf8" })
    .map((name) => join(folder, name))
    .map((path) => (statSync(path).isFile() ? readFileSync(path) : ""))
    .join("");
}

t.test("a list of files is merged by Compose's rules, also in a stored run", async (t) => {
  const keys = "compose: [compose.yaml, test/second.yaml, third.yaml]\nentry: db1:80";
  const { system, store } = open(t, mergedProjects.overrides, keys);
  for (const read of [system, (await store())()]) {
    const { command, user, env, disks } = nodeOf(read, "db1");
    t.strictSame([command, user, disks?.["/data"]?.name], [["serve"], null, "volume new"]);
    t.strictSame(env, { FILE: "two", KEPT: "1", CHANGED: "renamed", LATE: "1" });
    t.strictSame(nodeOf(read, "db2").capabilities, ["SYS_NICE", "KILL"]);
  }
});

t.test("an inherited path is relative to the file that names it", async (t) => {
  const { own, system, store } = open(t, mergedProjects.extended);
  t.match(nodeOf(system, "db1").copies, [{ from: join(own, "common/app.conf") }]);
  t.same(nodeOf(system, "db2").image, { build: join(own, "common/deep"), target: "second" });
  t.same(nodeOf((await store())(), "db2").env, { INNER: "1", OUTER: "1", LEVEL: "1", OWN: "1" });
});

t.test("each included project has its own variables, also in a stored run", async (t) => {
  const { run, system, store } = open(t, mergedProjects.included);
  for (const read of [system, (await store())()]) {
    t.has(nodeOf(read, "store").env, { V: "16", VERSION: "16", S: "outer", ADDED: "none" });
    t.has(nodeOf(read, "queue"), { image: { name: "queue:3" }, command: ["tuned"] });
  }
  t.notMatch(textIn(run), "never-stored");
});

t.test("a stored run asks for the secret of an included project", async (t) => {
  const db = { "db.yaml": `${one}    environment: [DB_PASSWORD]`, ".env": "DB_PASSWORD=pw-1" };
  const { run, store } = open(t, { "compose.yaml": "include: [db/db.yaml]", db });
  const read = await store();
  t.notMatch(textIn(run), "pw-1");
  t.throws(read, /INCLUDE_1_DB_PASSWORD: set this environment variable/);
  const restored = withEnvironment({ INCLUDE_1_DB_PASSWORD: "pw-1" }, read);
  t.same(nodeOf(restored, "db1").env, { DB_PASSWORD: "pw-1" });
});

t.test("every stored file loses its secrets, and keeps its tags", async (t) => {
  const secret = `${one}    user: !reset\n    environment: !override { DB_PASSWORD: pw-2 }`;
  const { run, store } = open(t, {
    "compose.yaml": `include: [a.yaml]\n${one}    extends: { file: b.yaml, service: db1 }`,
    ...{ "a.yaml": secret, "b.yaml": secret, "compose.override.yaml": secret },
  });
  await store();
  t.notMatch(textIn(run), "pw-2");
  t.equal(textIn(run).match(/!reset\s+environment: !override/g)?.length, 3);
});

for (const [title, keys, node, user] of [
  ["an application gets the override file", application, "db1", "other"],
  ["a list is complete", "compose: [compose.yaml]\nentry: db1:80", "db1", null],
  ["a cluster does not get the override file", cluster, "n1", null],
] as const) {
  t.test(title, async (t) => {
    const files = { "compose.yaml": one, "compose.override.yml": `${one}    user: other` };
    t.equal(nodeOf(open(t, files, keys).system, node).user, user);
  });
}

t.test("a run that was stored without the other files still repeats", async (t) => {
  const text = `include: [b.yaml]\n${one}  side: { extends: { file: b.yaml, service: db1 } }`;
  const { run, store } = open(t, { "compose.yaml": text, "b.yaml": one }, cluster);
  const read = await store();
  rmSync(join(run, "system/b.yaml"));
  t.doesNotThrow(read);
});

t.test("a mistake is reported in the file and line that has it", async (t) => {
  const extend = (file: string): string => `${one}    extends: { file: ${file}, service: db1 }`;
  const cases: [string, string, RegExp][] = [
    [extend("b.yaml"), `\n${one}    privileged: true`, /b\.yaml:5:5: privileged/],
    [
      `${extend("b.yaml")}\n    env_file: gone`,
      `${one}    env_file: b.yaml`,
      /compose\.yaml:5:5: env_file/,
    ],
    [
      `include: [b.yaml]\n${one}    environment: [A=1]`,
      `${one}    environment: { B: $NO }`,
      /b\.yaml:4:23: .* NO /,
    ],
    [extend("b.yaml"), extend("compose.yaml"), /cycle: .*compose\.yaml:4:5, .*b\.yaml:4:5\./],
    [`${one}    extends: db1`, "", /compose\.yaml:4:5: extends: .* cycle/],
    ["include: [b.yaml]", "include: [compose.yaml]", /compose\.yaml:1:11: include: .* cycle/],
    [extend("b.yaml"), "", /compose\.yaml:4:5: extends: .*b\.yaml has no service db1/],
    [extend("gone.yaml"), "", /compose\.yaml:4:16: extends: cannot read/],
    ["include: [b.yaml]", "\ninclude: [gone.yaml]", /b\.yaml:2:11: include: cannot read/],
    ["include: [b.yaml]", "a: 1\na: 2", /b\.yaml:2:1: a: duplicate key/],
    ["include: [b.yaml]", "- a", /b\.yaml:1:1: expected a mapping/],
    ["include: [{ file: b.yaml }]", "", /1:13: include: expected path or/],
    ["include: [oci://project]", "", /remote files are not supported/],
  ];
  for (const [main, other, error] of cases)
    t.throws(() => open(t, { "compose.yaml": main, "b.yaml": other }), error);
});

t.test("references that multiply reach a limit", async (t) => {
  const count = (length: number) => Array.from({ length }, (_, at) => at);
  const doubling = count(40).map((at) => [
    `${at}.yaml`,
    `include: [${at + 1}.yaml, ${at + 1}.yaml]`,
  ]);
  const chain = count(60).map((at) => `  db${at + 2}: { extends: db${at + 1} }\n`);
  for (const files of [
    { ...Object.fromEntries(doubling), "compose.yaml": "include: [0.yaml]", "40.yaml": one },
    { "compose.yaml": one + chain.join("") },
    { "compose.yaml": "include: [b.yaml, b.yaml]", "b.yaml": `${one}#${"x".repeat(2e6)}` },
  ])
    t.throws(() => open(t, files), { message: /^[^\n]*\.yaml:\d+:\d+: \w+: .* at most 1000 .*$/ });
});

t.test("a cluster starts a side service with `extends` only if it lists its files", async (t) => {
  const files = { "compose.yaml": `${one}  side: { extends: db1 }` };
  const sidecars = (keys: string) => {
    const { deployment } = open(t, files, keys).system;
    return deployment.kind === "containers" && deployment.topology?.sidecars.length;
  };
  t.equal(sidecars(cluster), 0);
  t.equal(sidecars(cluster.replace("compose.yaml", "[compose.yaml]")), 1);
});

t.test("a repeat never takes another value of a variable silently", async (t) => {
  const files = { "compose.yaml": `${one}    environment: [BUG]` };
  const { own, run, store } = withEnvironment({ BUG: "early-ack" }, () => open(t, files));
  const current = readSystem(join(own, "system.yaml"), known);
  const read = await store();

  t.same([...warnVariables(run, read())], []);
  t.match([...warnVariables(run, current)], [/BUG has changed .*system\.json/]);
  withEnvironment({ BUG: "none" }, () => {
    t.same(nodeOf(read(), "db1").env, { BUG: "early-ack" });
    t.match([...warnVariables(run, read())], [/your value of BUG is ignored/]);
  });
});

t.test("a secret may be in the working directory's .env, also for a stored run", async (t) => {
  const before = process.cwd();
  process.chdir(t.testdir({ ".env": "API_KEY=from-the-file" }));
  await t.test("in that directory", async (t) => {
    const keys = `${application}\nsetup: login \${secret.API_KEY}`;
    const files = {
      "compose.yaml": `${one}    environment: [API_KEY]`,
      ".env": "API_KEY=from-the-file",
    };
    const { run, system, store } = open(t, files, keys);
    const read = await store();

    t.same(environmentOf(system), {}, "the shell need not supply it");
    t.notMatch(textIn(run), "from-the-file");
    t.same(nodeOf(read(), "db1").env, { API_KEY: "from-the-file" });
    const shell = { API_KEY: "from-the-shell" };
    t.same(nodeOf(withEnvironment(shell, read), "db1").env, shell);
  });
  process.chdir(before);
});
