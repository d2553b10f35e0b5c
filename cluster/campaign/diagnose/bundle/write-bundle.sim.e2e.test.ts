import { execFileSync } from "node:child_process";
import {
  mkdirSync,
  readFileSync,
  rmSync,
  statSync,
  truncateSync,
  utimesSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { inflateRawSync } from "node:zlib";
import { models } from "porcupine-ts";
import { formatHeader, formatOp } from "porcupine-ts/internal";
import t, { type Test } from "tap";
import { writeResult } from "../../../../reports/store/run-folder.ts";
import { syntheticRun } from "../../../../reports/testing/synthetic-run.ts";
import { callCli } from "../../../cli/testing/call-cli.ts";
import { saveStarts } from "../../../run/lifecycle/saved/saved-starts.ts";
import { assignments } from "../../../run/planning/repeat-command.ts";
import {
  environmentOfRun,
  keepSystem,
  readArchivedSystem,
} from "../../../systems/archive/archived-system.ts";
import { redactFile } from "../../../systems/archive/redact.ts";
import { shareRun } from "../../../systems/archive/share-run.ts";
import { entriesIn } from "../../../systems/archive/shared-files.ts";
import { readSystem } from "../../../systems/read-system.ts";
import { writeBundle } from "./write-bundle.ts";

const known = new Map(Object.entries(models));
const system = `system: tiny
image: { build: ../store }
port: 80
model: register
operations: [read, write]
client: python3 client.py
`;

const { result, ops } = syntheticRun({ verdict: "invalid", operations: 100 });

/** Stores an invalid run of the system in `home/project/test`. */
async function storeRun(t: Test, project: object, log = ""): Promise<string> {
  const folder = t.testdir({ alice: { project: project as Record<string, string> }, run: {} });
  process.env["HOME"] = join(folder, "alice");
  const [file, run] = [join(folder, "alice/project/test/system.yaml"), join(folder, "run")];
  const read = readSystem(file, known);
  await keepSystem(read, run);
  const header = formatHeader({
    whitewater: 1,
    run: "r",
    seed: 1,
    subject: "tiny",
    model: "versioned-kv",
  });
  const failed = ops.map((op) =>
    op.type === "ok" || op.type === "invoke" ? op : { ...op, error: log },
  );
  mkdirSync(join(run, "logs"));
  for (const [name, text] of Object.entries({
    "system.yaml": read.text,
    "workload.yaml": `clients: 3\noperations: [{ f: read }]\nsystem: ${JSON.stringify(file)}\n`,
    "history.jsonl": [header, ...failed.map(formatOp), ""].join("\n"),
    "logs/n1.log": `${log}\nFile "${file}"\n`,
    "notes.txt": "LEAK",
  }))
    writeFileSync(join(run, name), text);
  await writeResult(run, {
    ...result,
    driver: "docker",
    repeat: `run ${file}`,
    environment: [log],
  });
  return run;
}

async function bundle(run: string, mebibytesMax = 1, out = run) {
  const { signal } = new AbortController();
  const options = { out, signal, mebibytesMax, faults: new Map(), share: shareRun };
  const written = await writeBundle(run, options);
  rmSync(join(run, "../unpacked"), { recursive: true, force: true });
  const top = join(run, "../unpacked");
  mkdirSync(top);
  execFileSync("tar", ["-xzf", written.archive, "-C", top, "--strip-components=1"]);
  return { ...written, top, report: readFileSync(written.bugReport, "utf8") };
}

t.test(
  "the archive has the build context and no secret, and its report says what to supply",
  async (t) => {
    process.env["TINY_LOGIN"] = "LEAK-named-variable";
    const project = {
      test: {
        "system.yaml": `${system}env: { A: "\${secret.TINY_LOGIN}", DB_PASSWORD: LEAK, URL: "db://me:LEAK-in-url@db" }
command: tiny --password LEAK-in-flag # token=LEAK-in-comment
files: { /tiny.conf: tiny.conf, /node.key: node.key }`,
        "client.py": 'token = response.token\npassword = "LEAK-in-source"\n',
        "tiny.conf": "requirepass LEAK-in-conf\n",
        "node.key": "LEAK",
      },
      store: {
        Dockerfile: "FROM scratch\nENV LICENSE_KEY=LEAK-in-build\n",
        ".dockerignore": "ignored\n",
        ".env": "API_TOKEN=LEAK-in-env-file",
        ".git": { config: "LEAK" },
        ignored: "LEAK",
        binary: "\0LEAK-in-url",
        earlier: { "history.jsonl": "LEAK" },
      },
    };
    const log = `LEAK-in-url LEAK-in-flag LEAK-in-source LEAK-in-conf LEAK-in-build LEAK-in-env-file LEAK-inherited
Authorization: Bearer LEAK-in-header GET /?access_token=LEAK {"password":"a LEAK"} "{\\"apiKey\\":\\"LEAK\\"}"
-----BEGIN PRIVATE KEY-----\nLEAK\n-----END PRIVATE KEY-----`;
    const run = await storeRun(t, project, log);
    process.env["OTHER_TOKEN"] = "LEAK-inherited";
    // The user restores what the run left out, in order to repeat it.
    writeFileSync(join(run, "system/system.yaml"), project.test["system.yaml"]);
    writeFileSync(join(run, "system/node.key"), "LEAK");

    const { top, report, archive } = await bundle(run);

    const files = entriesIn(top).filter((name) => statSync(join(top, name)).isFile());
    const contents = files.map((name): [string, string] => [
      name,
      readFileSync(join(top, name), "utf8"),
    ]);
    const page = readFileSync(join(top, "run/report.html"), "utf8");
    for (const [, part = "", data = ""] of page.matchAll(/data-part="(\w+)">([^<]+)/g))
      contents.push([part, inflateRawSync(Buffer.from(data, "base64")).toString()]);
    t.match(new Map(contents).get("logs"), "~/project/test/system.yaml");
    t.same(
      contents.filter(([, text]) => /LEAK|alice/.test(text)).map(([name]) => name),
      [],
    );
    t.notMatch(execFileSync("tar", ["-tvzf", archive], { encoding: "utf8" }), "alice");
    t.same(files.filter((name) => name.startsWith("run/system/")).sort(), [
      ...["run/system/store/.dockerignore", "run/system/store/Dockerfile"],
      ...["run/system/test/client.py", "run/system/test/system.yaml", "run/system/test/tiny.conf"],
    ]);
    t.match(readFileSync(join(top, "run/system/test/client.py"), "utf8"), "token = response.token");
    t.match(
      report,
      /was not measured.*not minimal.*`TINY_LOGIN`.*test\/tiny\.conf.*test\/node\.key/s,
    );
    t.match(report, "requirepass ***");
    t.throws(() => readArchivedSystem(join(top, "run"), known), /tiny\.conf: replace each \*\*\*/);
  },
);

t.test("the archive holds the shrunk run, and a context over the limit is left out", async (t) => {
  const test = { "system.yaml": system, "client.py": "" };
  const run = await storeRun(t, { test, store: { Dockerfile: "FROM scratch" } });
  execFileSync("cp", ["-r", run, `${run}-shrunk`]);
  execFileSync("mv", [`${run}-shrunk`, join(run, "shrunk")]);
  writeFileSync(
    join(run, "shrunk/workload.yaml"),
    "clients: 1\nrate: 9/s\nsystem: ../system/system.yaml\n",
  );
  const [before, after] = [{ faults: 9 }, { faults: 1, nodes: 3, clients: 1, clientsMax: 10 }];
  mkdirSync(join(run, "shrunk/checks"));
  writeFileSync(join(run, "shrunk/checks/rule.mjs"), "// the rule");
  const store = (name: string, value: object) =>
    writeFileSync(join(run, name), JSON.stringify(value));
  store("shrink.json", { before: after, after, verified: true, stopped: "done" });
  t.match((await bundle(run, 0)).report, "No smaller test failed. The test has 3 nodes");
  store("shrink.json", { before, after, verified: true, stopped: "done" });
  store("shrunk/repro.json", { same: 6, other: 0, clean: 4, undecided: 0 });

  const { top, report, omitted } = await bundle(run, 0);

  t.match(report, /6 of 10 runs.*1 to 10 clients.*down from 9.*from 1 client.*busy, up to 10\./s);
  t.match(report, /The workload below has the planned times.*rule\.mjs.*the rule/s);
  t.match(report, /^\| Whitewater \| [^`]*, seed \d+ \|$/m);
  t.notMatch(report, /`[^`\n]* or later`/);
  t.same(omitted, { "system/store": "it may be private, so it needs --context-limit" });
  rmSync(join(run, "../alice"), { recursive: true });
  t.equal(
    readArchivedSystem(join(top, "run"), known).system.file,
    join(top, "run/system/test/system.yaml"),
  );
});

t.test(
  "a Compose service keeps its build context, and a variable with a password must be set",
  async (t) => {
    process.env["DB_URL"] = "db://me:LEAK-in-compose@db";
    Object.assign(process.env, { DB_TAG: "7.2", DB_PIN: "hunter2", DB_PASS: "123" });
    const services = `services:
  db: { build: { context: ../store, dockerfile: db.Dockerfile }, environment: [DB_URL, DB_TAG, DB_PIN, DB_PASS] }
  app: { build: ../app }`;
    const ofCompose = system.replace(
      /image.*/,
      "compose: compose.yaml\nnodes: [db]\nignore: [app]",
    );
    const test = { "system.yaml": ofCompose, "compose.yaml": services, "client.py": "" };
    const run = await storeRun(t, { test, store: { "db.Dockerfile": "FROM scratch" }, app: {} });

    const { top, variables, contexts, report } = await bundle(run);

    t.same(
      { variables, contexts },
      { variables: ["DB_URL", "DB_PASS"], contexts: ["system/store"] },
    );
    t.match(report, "FROM scratch");
    const named = (name: string) => `${name}="\${${name}?}"`;
    t.match(report, `${named("DB_URL")} ${named("DB_PASS")} whitewater run ./run`);
    t.equal(
      assignments(environmentOfRun(run), ""),
      `DB_URL="\${DB_URL?: db://***@db}" DB_TAG=7.2 ${named("DB_PIN")} ${named("DB_PASS")} `,
    );
    t.notMatch(readFileSync(join(top, "run/system.json"), "utf8"), "LEAK");
    await t.rejects(bundle(run, 1, join(run, "notes.txt")), /Choose another folder/);
  },
);

t.test("the report has the commands, addresses, lost writes and missing images", async (t) => {
  const store = {
    Dockerfile: "FROM --platform=arm own-base:1 AS a\nFROM a\nfrom scratch",
  };
  const run = await storeRun(t, { test: { "system.yaml": system, "client.py": "" }, store });
  const env = { MODE: "a b", DB_PASSWORD: "LE'AK" };
  const starts = [
    { node: "n1", address: "10.0.0.3", words: ["sh", "-c", "cd /\ntiny"], setup: ["join n2"] },
    { node: "n2", address: "10.0.0.2", words: ["tiny", "-a", "LE'AK", "-pLEAK"], env },
    { node: "n3", address: "10.0.0.4", words: ["bash", "-c", "tiny --requirepass 'swordfish'"] },
  ];
  await saveStarts(run, starts, new Map([["ROOT_PASSWORD", "LEAK"]]));
  const stats = { totals: { lostWrites: { count: 471, keys: 10, isExact: true } } };
  const detail = { delayMs: 80, links: ["n1"] };
  await writeResult(run, {
    ...result,
    checks: result.checks.map((check) => ({ ...check, stats: { ...check.stats, ...stats } })),
    faults: result.faults.map((one) => ({ ...one, fault: "custom.mjs", detail })),
    provenance: {
      ...{ system: "tiny:dev sha256:1", "image of the nodes": "sha256:1" },
      ...{ "tag of the clients": "client:dev", "image of the clients": "sha256:2" },
      ...{
        "tag of etcd": "etcd:3",
        "image of etcd": "etcd@sha256:3",
        "image of built": "sha256:4",
      },
    },
  });

  const { report, missingImages } = await bundle(run);

  t.match(report, "471 acknowledged writes lost on 10 keys");
  t.match(report, "Settings: `{ delayMs: 80, links: [ n1 ] }`");
  t.match(report, "| `10.0.0.3` | n1 |\n| `10.0.0.2` | n2 |");
  t.match(report, /on n1:\n\n```sh\ncd \/\ntiny\n.*Setup.*join n2/s);
  t.match(report, "export MODE='a b'\nexport DB_PASSWORD='***'\ntiny -a '***' '-p***'");
  t.match(report, "`tiny:dev`. It is a local tag, and is missing from the archive.");
  t.same(report.match(/(?<=The image `)[^`]+/g), [
    "tiny:dev",
    "client:dev",
    "etcd:3",
    "own-base:1",
  ]);
  t.notMatch(readFileSync(join(run, "nodes.json"), "utf8"), "swordfish");
  t.same(missingImages, ["tiny:dev", "client:dev"]);
  t.match((await callCli("bundle", run)).stderr, /tiny:dev .*`build: FOLDER` in a Compose file/);
});

t.test("the report names a base image that a build argument selects", async (t) => {
  process.env["BASE"] = "local-base:7";
  const test = {
    "system.yaml": system.replace(/image: .*/, "compose: compose.yaml\nnodes: [db]"),
    "compose.yaml":
      "services: { db: { build: { context: ../store, args: { BASE: $BASE, V: '2' } } } }",
    "client.py": "",
  };
  const store = { Dockerfile: "ARG BASE=debian V=1\nFROM $BASE\nFROM tools:$V" };
  const run = await storeRun(t, { test, store });

  t.match((await bundle(run)).report, /The image `local-base:7`.*docker save.*\n.*`tools:2`/);

  const file = join(run, "system.json");
  writeFileSync(file, readFileSync(file, "utf8").replaceAll('"bases"', '"unknown"'));
  t.match((await bundle(run)).report, "The image `local-base:7`", "a run of an earlier release");
});

t.test("the report names changed sources, and its file has the name of its title", async (t) => {
  const run = await storeRun(t, { test: { "system.yaml": system, "client.py": "" }, store: {} });
  const anomalies = ["wrong-final-state", "lost-call"].map((name) => ({
    kind: name === "lost-call" ? ("lost-write" as const) : ("custom" as const),
    ...{ class: name, reason: name, related: [] },
  }));
  const check = { checker: "eventually", verdict: "invalid" as const, summary: "", tookMs: 0 };
  const checks = [{ ...check, class: "wrong-final-state", anomalies }];
  await writeResult(run, { ...result, checks, startedAt: "2100-01-01T00:00:00.000Z" });
  const added = join(run, "../alice/project/store/Dockerfile");
  writeFileSync(added, "FROM scratch");
  t.notMatch((await bundle(run)).report, "changed after the run");
  utimesSync(added, new Date("2101"), new Date("2101"));

  const { report, bugReport } = await bundle(run);

  t.match(
    report,
    "changed after the run, so the command may now pass: `run/system/store/Dockerfile`",
  );
  t.match(report, /^# Lost call in/);
  t.match(bugReport, /-lost-call\.md$/);
});

t.test("a trace is streamed, and a file or line over the limit is refused", async (t) => {
  const run = await storeRun(t, { test: { "system.yaml": system, "client.py": "" }, store: {} });
  const trace = (word: string) => `{"é":"${"é".repeat(50_000)}","password":"${word}"}\n`.repeat(3);
  mkdirSync(join(run, "trace"));
  writeFileSync(join(run, "trace/n1.jsonl"), trace("LEAK"));
  writeFileSync(join(run, "kubernetes.jsonl"), '{"message":"password=LEAK failed"}\n');
  const { top } = await bundle(run);
  t.ok(readFileSync(join(top, "run/trace/n1.jsonl"), "utf8") === trace("***"));
  t.equal(
    readFileSync(join(top, "run/kubernetes.jsonl"), "utf8"),
    '{"message":"password=*** failed"}\n',
  );

  for (const name of ["system/data", "logs/n2.log", "../alice/project/store/a", "trace/n2.jsonl"]) {
    writeFileSync(join(run, name), "");
    truncateSync(join(run, name), 200 * 2 ** 20);
    await t.rejects(bundle(run, 500), { message: `${join(run, name)} is larger than 64 MiB` });
    rmSync(join(run, name));
  }
});

t.test("no file of an example system looks like it has a secret", async (t) => {
  const files = entriesIn("workloads/systems").filter((name) => /\.(yaml|py|mjs|go)$/.test(name));
  t.ok(files.length > 50);
  const found: string[] = [];
  for (const name of files)
    redactFile(name, readFileSync(join("workloads/systems", name), "utf8"), (secret) =>
      String(found.push(`${name}: ${secret}`)),
    );
  t.same(found, []);
});

t.test("an exploration has the rate of its trials, and a name of whole words", async (t) => {
  const run = await storeRun(t, {
    test: { "system.yaml": system, "client.py": "" },
    store: { Dockerfile: "FROM scratch" },
  });
  const found = { headline: "n was 2", share: "4 of 5 trials", pairs: ["publish"] };
  const subject = "publications-".repeat(6);
  const detail = {
    kind: "trial",
    trial: 1,
    field: "n",
    differences: [],
    more: 0,
    ...found,
  } as const;
  const anomalies = [{ kind: "custom", class: "extra-effect", related: [], detail }] as const;
  const check = {
    checker: "trials",
    verdict: "invalid",
    summary: "",
    anomalies,
    tookMs: 0,
  } as const;
  await writeResult(run, { ...result, subject, driver: "docker", checks: [check] });

  t.match(await bundle(run), {
    hasRate: true,
    report: "occurred in 4 of 5 trials.",
    bugReport: /-publications\.md$/,
  });
});
