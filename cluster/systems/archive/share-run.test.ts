// Runs in its own process, because it adds secrets to those that the process knows.

import { existsSync, readFileSync, readlinkSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { models } from "porcupine-ts";
import t, { type Test } from "tap";
import { installCommand } from "../../campaign/diagnose/bundle/bug-report.ts";
import { readSystem } from "../read-system.ts";
import { keepSystem } from "./archived-system.ts";
import { redactFile } from "./redact.ts";
import { shareRun } from "./share-run.ts";
import { entriesIn } from "./shared-files.ts";

const known = new Map(Object.entries(models));
const asked = "system: tiny\nport: 80\nmodel: register\noperations: [read, write]\n";
const built = `${asked}image: { build: app }\nclient: ask\n`;
const keyLine = "-----BEGIN PRIVATE KEY-----";

async function share(t: Test, project: object, { log = "", mebibytesMax = 1 } = {}) {
  const run = { logs: { "n1.log": log }, "history.jsonl": "" };
  const folder = t.testdir({ project: project as Record<string, string>, run });
  process.env["HOME"] = "/home/node";
  const [file, runDir] = [join(folder, "project/system.yaml"), join(folder, "run")];
  const system = readSystem(file, known);
  await keepSystem(system, runDir);
  writeFileSync(join(runDir, "system.yaml"), system.text);
  writeFileSync(join(runDir, "workload.yaml"), `system: ${JSON.stringify(file)}`);
  const into = join(folder, "sent/run");
  const shared = await shareRun({
    ...{ runDir, systemDir: runDir, history: join(runDir, "history.jsonl"), into, mebibytesMax },
    ...{ startedMs: Date.now(), signal: new AbortController().signal, allowUnknownSecrets: true },
  });
  const isSame = (name: string): boolean => {
    const [own, sent] = [join(folder, "project", name), join(into, "system", name)];
    return (
      !statSync(own).isFile() || (existsSync(sent) && readFileSync(sent).equals(readFileSync(own)))
    );
  };
  return {
    ...shared,
    into,
    commands: shared.installs.map(installCommand),
    different: entriesIn(join(folder, "project")).filter((name) => !isSame(name)),
    read: (name: string) => readFileSync(join(into, name), "latin1"),
  };
}

t.test(
  "dependencies, documentation and code that only looks secret stay as they are",
  async (t) => {
    const examples = `const cookie = require('cookie');\npassword: "example-1234"\n${keyLine}\n`;
    const app = {
      Dockerfile: "FROM scratch\nWORKDIR /home/node/app\n",
      "README.md": examples,
      docs: { "setup.txt": examples },
      "package.json": '{"dependencies":{"jsonwebtoken":"^9.0.2","cookie":"0.7.1"}}',
      "pnpm-lock.yaml": "jsonwebtoken: 9.0.2(a@1.0.0)\ncookie: '*'\n",
      "main.js": `const ACCESS_TOKEN = "access_token", errors = { password: "Password is required" };
const type = isHidden ? "password" : "text"; // Basic Authentication
const isKey = pem.startsWith("${keyLine}"), example = "example-1234", development = "0123456789";`,
      "schema.yaml": "login: { password: string }",
      "loop.yaml": "a: &a { b: *a }",
      "Form.vue": "const token = session.token;",
      serve: "#!/usr/bin/env python3\npassword = options.password\n",
      "setup.sh": "rails runner 'admin.update!(must_change_passwd: false)'",
      "page.tmpl": "cookie = require('cookie')",
      vendor: { lib: { "a.go": examples } },
      node_modules: {
        ".bin": { tool: t.fixture("symlink", "../tool/index.js") },
        tool: {
          "index.js": `${examples} mode = "development"`,
          "test.key": "",
          "a.conf": examples,
        },
      },
    };
    const env = "env: { A_PASSWORD: development, B_PASSWORD: '12345678' }\n";

    const sent = await share(t, { "system.yaml": built + env, app }, { log: "example-1234" });

    t.same(sent.different, ["system.yaml"]);
    t.same([sent.masked, sent.omitted], [["system/system.yaml"], {}]);
    t.match(sent.read("logs/n1.log"), "example-1234");
    t.equal(readlinkSync(join(sent.into, "system/app/node_modules/.bin/tool")), "../tool/index.js");
  },
);

t.test("a source file changes only where it has a secret", async (t) => {
  const files = (long: string, word: string) => ({
    "a.yaml": `db:   {password: "${long}",   port: 0755}   # main\nrun: |\n      go ${long}\nflags: ['--password', "${word}"]\n`,
    "a.json": `{\n\t"password":  "${long}", "big": 1.0\n}\n`,
    "a.py": `# caf\xe9\nswordfish = connect("me", "${word}", '${long}')\n`,
    "README.md": `Log in with ${long}`,
    "node_modules/generated.js": `url = "db://me:${long}@db"`,
  });
  const { "node_modules/generated.js": generated, ...own } = files("LEAK-7-long", "swordfish");
  const app = {
    ...own,
    "a.py": Buffer.from(own["a.py"], "latin1"),
    node_modules: { "generated.js": generated },
    "key.js": `const key = "${keyLine}\\n" +\n"${"A".repeat(64)}";`,
    outside: t.fixture("symlink", "node_modules/../../system.yaml"),
  };
  const system = `${built}env: { C_PASSWORD: swordfish }\n`;

  const sent = await share(t, { "system.yaml": system, app }, { log: "LEAK-7-long swordfish" });

  const expected = Object.entries(files("***", "***"));
  for (const [name, text] of expected) t.equal(sent.read(`system/app/${name}`), text);
  const names = expected.map(([name]) => `system/app/${name}`);
  t.same(sent.masked.toSorted(), [...names, "system/system.yaml"].sort());
  t.same(Object.keys(sent.omitted), ["system/app/key.js", "system/app/outside"]);
  t.equal(sent.read("logs/n1.log"), "*** ***");
});

t.test(
  "packages over the limit are left out alone, with a command that restores them",
  async (t) => {
    const large = () => ({
      "package.json": "{}",
      node_modules: { large: "x".repeat(9 * 2 ** 20) },
    });
    const project = () => ({
      "system.yaml": `${asked}client: ask\ncompose: compose.yaml\nnodes: [db]\n`,
      "compose.yaml": 'services: { db: { build: "my app", volumes: ["./mounted:/app:ro"] } }',
      "my app": { Dockerfile: "FROM scratch", "package-lock.json": "{}", ...large() },
      mounted: large(),
    });

    await t.test("over the limit", async (t) => {
      const { different, commands } = await share(t, project());
      t.same(different, ["mounted/node_modules/large", "my app/node_modules/large"]);
      t.same(commands.sort(), [
        "(cd 'run/system/my app' && npm ci)",
        "(cd run/system/mounted && npm install)",
      ]);
    });
    await t.test("within the limit", async (t) => {
      t.same((await share(t, project(), { mebibytesMax: 20 })).different, []);
    });
  },
);

t.test("the password in a connection string is masked in a program", async (t) => {
  const files = (password: string) => ({
    "a.sql": `CREATE SUBSCRIPTION s CONNECTION 'host=db password=${password} port=1';
UPDATE users SET name=other.name, password=other.password;`,
    "a.cs": `Open("Server=db;User Id=me;Password=${password};Pooling=no", user, password=given);`,
  });

  const sent = await share(t, { "system.yaml": built, app: files("LEAK-in-dsn") });

  for (const [name, text] of Object.entries(files("***")))
    t.equal(sent.read(`system/app/${name}`), text);
});

t.test("a damaged or hostile run makes the copy write nothing elsewhere", async (t) => {
  const link = (target: string) => t.fixture("symlink", target);
  // Each link stays inside by its name, but the second is in a folder that the first leads to.
  const first = "a/b/c/first";
  const app = { a: { b: { c: { first: link("../../../real") } } } };
  const real = { second: link("../../../out") };
  const folder = t.testdir({
    one: { two: { project: { ...app, real } }, out: { planted: "" } },
    run: { "workload.yaml": "system: ../one/two/project/system.yaml", "history.jsonl": "" },
    sent: { out: {} },
  });
  const [runDir, into] = [join(folder, "run"), join(folder, "sent/run")];
  const shareWith = (more: object) => {
    const contents = { systemFile: "system.yaml", variables: {}, hidden: {}, lacks: {}, ...more };
    writeFileSync(join(runDir, "system.json"), JSON.stringify(contents));
    return shareRun({
      ...{ runDir, systemDir: runDir, history: join(runDir, "history.jsonl"), into },
      ...{
        mebibytesMax: 1,
        startedMs: 0,
        signal: new AbortController().signal,
        allowUnknownSecrets: true,
      },
    });
  };

  await shareWith({ builds: ["", first, `${first}/second`].map((folder) => ({ folder })) });
  t.same(entriesIn(join(folder, "sent/out")), []);

  await t.rejects(shareWith({ lacks: { "../../out/planted": "large" } }), /is outside the run/);
  t.same(entriesIn(join(folder, "sent/out")), []);
});

const venv = (path: string) => [`python3 -m venv ${path}`, `. ${path}/bin/activate`];
for (const [client, files, dependencies, commands] of [
  [
    "python3 a.py",
    {
      "a.py": "import json, tiny_wire as w\nfrom b import c",
      "b.py": 'from os.path import join\n"""\nimport these first\n"""',
    },
    ["tiny-wire"],
    [...venv(".venv"), "pip install tiny-wire"],
  ],
  [
    "venv/bin/python a.py",
    { "a.py": "import tiny", "requirements.txt": "# all\ntiny>=2 # the driver\n" },
    ["tiny>=2"],
    [...venv("run/system/venv"), "pip install 'tiny>=2'"],
  ],
  [
    "node a.js",
    {
      "a.js": 'require("fs"); require("./b"); require("@tiny/wire/sub")',
      "package.json": '{"dependencies":{"tiny":"2.0.0","whitewater":"1","own":"file:../own"}}',
    },
    ["@tiny/wire", "tiny@2.0.0"],
    ["npm install --prefix . @tiny/wire tiny@2.0.0"],
  ],
  [
    "go run .",
    { "a.go": "", "go.mod": "require (\n\ttiny.dev/a v1.0.0\n)" },
    ["tiny.dev/a v1.0.0"],
    [],
  ],
  [
    "ruby a.rb",
    { "a.rb": "", Gemfile: 'gem "tiny", "~> 1.0"\n# gem "other"' },
    ["tiny"],
    ["gem install --user-install tiny"],
  ],
  ["{ command: node a.js, image: tiny }", { "a.js": 'import "tiny"' }, ["tiny"], []],
] as const) {
  t.test(`the libraries of a client are listed: ${client}`, async (t) => {
    const sent = await share(t, {
      "system.yaml": `${asked}image: tiny\nclient: ${client}`,
      ...files,
    });
    t.same([sent.dependencies, sent.commands], [dependencies, commands]);
  });
}

t.test("a private key is masked in a log whose lines start with their times", async (t) => {
  const log = `-1.500 ${keyLine}\n-1.500 AAAA\n-1.500 -----END PRIVATE KEY-----\n-1.000 up`;
  t.equal(redactFile("api.log", log), "-1.500 ***\n-1.000 up");
});
