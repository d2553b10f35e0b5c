import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import t from "tap";
import { parse } from "yaml";
import { projectRoot, projectVersion } from "../../interfaces/utilities/project.ts";
import { loadRegistries } from "../../simulation/registry/registry.ts";
import { readSystem } from "../../systems/read-system.ts";
import { callCliIn } from "../testing/call-cli.ts";
import { writeTemplate } from "./init.ts";

/** Run outside the checkout, as users do. */
const folder = mkdtempSync(join(tmpdir(), "whitewater-init-"));
t.teardown(() => rmSync(folder, { recursive: true }));
const cli = (...args: string[]) => callCliIn(folder, ...args);

/** Runs `init` in this process, and returns its output. */
async function init(args: Parameters<typeof writeTemplate>, cwd = folder): Promise<string> {
  const before = process.cwd();
  // The folders of tap are inside this checkout.
  if (!cwd.endsWith("api")) mkdirSync(join(cwd, ".git"), { recursive: true });
  process.chdir(cwd);
  const lines = await writeTemplate(...args).finally(() => process.chdir(before));
  return `${lines.join("\n")}\n`;
}

t.test("init workload writes a file that runs unchanged, and never overwrites one", async (t) => {
  const first = await cli("init", "workload");
  t.equal(first.code, 0, first.stderr);
  t.match(first.stdout, /Wrote workload\.yaml\. Next:\n {2}.*whitewater.* run workload\.yaml\n$/);

  const run = await cli("run", "workload.yaml", "--driver", "sim", "--seed", "1", "--json");
  t.match(run, { code: 0 }, run.stderr);
  const { faults } = JSON.parse(run.stdout);
  t.ok(faults.length > 0 && faults.every(({ effective }: { effective: boolean }) => effective));

  writeFileSync(join(folder, "workload.yaml"), "mine");
  await t.rejects(init(["workload"]), {
    name: "InputError",
    message: /workload\.yaml already exists/,
  });
  t.equal(readFileSync(join(folder, "workload.yaml"), "utf8"), "mine");

  await init(["workload", "Two Locks.yaml"]);
  t.equal(parse(readFileSync(join(folder, "Two Locks.yaml"), "utf8")).name, "two-locks");
});

const templates =
  `6.5840 etcd etcd-helm etcd-lock etcd-members etcd-shards etcd-watch http jetstream maelstrom mariadb mongodb mongodb-changes mysql nats patroni patroni-haproxy
patroni-kubernetes postgres postgres-isolation program rabbitmq redis redis-cluster redis-streams zookeeper`.split(
    /\s/,
  );

t.test("init system writes a valid file for each store", async (t) => {
  const { models: known } = await loadRegistries();
  t.match(await init(["system"]), /Wrote system\.yaml\. Next:\n.* try .*\n.* run system\.yaml\n/);
  t.equal(readSystem(join(folder, "system.yaml"), known).name, "etcd");
  await init(["system", "own.yaml", "http"]);
  t.equal(readSystem(join(folder, "own.yaml"), known).name, "our-store");
  t.match(readFileSync(join(folder, "own.yaml"), "utf8"), /whitewater try own\.yaml/);

  t.match(await init(["system", "own/system.yaml", "http"]), /Next:\n {2}# First edit .*\n.* try /);
  t.match(await init(["system", "db/system.yaml", "redis"]), /and \S*client\.py\. Next:\n/);
  t.match(readSystem(join(folder, "db/system.yaml"), known).client, { kind: "program" });

  await init(["system", "ha/system.yaml", "patroni"]);
  t.match(readSystem(join(folder, "ha/system.yaml"), known).client, { command: / client\.py/ });
  t.match(readFileSync(join(folder, "ha/client.py"), "utf8"), "psycopg2", "a shared client");

  await init(["system", "sharded/cache.yaml", "redis-cluster"]);
  const { stdout } = await cli("validate", "sharded/reshard.yaml");
  t.match(stdout, "valid workload, redis-cluster", "a workload follows the system file's name");

  const systems = join(projectRoot, "workloads/systems");
  const fileOf = (store: string): string => join(systems, store, "system.yaml");
  const stores = readdirSync(systems).filter((name) => existsSync(fileOf(name)));
  // A chart needs Helm, so kubernetes-template.test.ts reads that example.
  for (const store of stores.filter((name) => name !== "etcd-helm")) {
    readSystem(fileOf(store), known);
  }
  const wrong = await cli("init", "system", "x.yaml", "--from", "etc");
  t.match(wrong, { code: 64 });
  t.match(wrong.stderr, `(${templates.join(", ")}), got etc; did you mean etcd?`);
  await t.rejects(init(["workload", "x.yaml", "etcd"]), { name: "InputError", message: /--from/ });
});

t.test("init says which verdict to expect from each product", async (t) => {
  const cwd = t.testdir();
  const forOwnCode = ["6.5840", "http", "maelstrom", "program"];

  for (const name of templates.filter((name) => !forOwnCode.includes(name))) {
    const printed = await init(["system", `${name}/system.yaml`, name], cwd);
    const isUnsafe = ["etcd-lock", "redis", "redis-cluster"].includes(name);
    t.match(printed, `# Expected verdict: ${isUnsafe ? "`invalid`. By design" : "`valid`"}`, name);
    if (name === "etcd") t.match(printed, /\n {2}# https:\S+20418\n$/, "with the whole reason");
  }
});

t.test("init writes a campaign, and the files that run it nightly from this folder", async (t) => {
  for (const what of ["workload", "campaign"]) await init([what, `nights/${what}.yaml`]);
  const valid = await cli("validate", "nights/campaign.yaml");
  t.match(valid.stdout, /^nights\/campaign\.yaml: valid campaign, 60 runs/, valid.stderr);

  for (const what of ["nightly", "systemd", "cron", "image", "devcontainer"]) {
    t.match(await init([what]), /^Wrote \S+( and \S+)?\. Next:\n {2}\S/, what);
  }
  const read = (file: string): string => readFileSync(join(folder, file), "utf8");
  const here = realpathSync(folder);
  t.match(read("whitewater.service"), `\nWorkingDirectory=${here}\n`);
  t.match(read("whitewater.cron"), `* * * cd ${here} && `);
  t.match(read("whitewater.timer"), "[Timer]");
  const nightly = read(".github/workflows/whitewater-nightly.yml");
  const { jobs } = parse(nightly);
  t.equal(jobs.campaign.steps.at(-1).with["include-hidden-files"], true);
  const campaigns = jobs.campaign.steps.filter(({ run = "" }) => run.includes("campaign.yaml"));
  t.match(campaigns, [{ run: /--shard "\$\{\{ matrix\.part \}\}\/.* --budget 5h/ }]);
});

t.test("init nightly uses the campaign and the baseline that exist", async (t) => {
  const cwd = t.testdir({
    "store.yaml": `{ system: store, env: { KEY: "\${secret.KEY}" }, image: a, port: 1, model: register, client: a, operations: [read, write] }`,
    "soak.yaml":
      "{ name: soak, workloads: [search], systems: [store.yaml], seeds: 1..9, budget: 2h }",
    "accepted.yaml": "store, stale read: known",
    "a-copy-of-findings.yaml": "store, lost write: seen in 1 of 9 runs",
  });
  const printed = await init(["nightly", "nightly"], cwd);
  const { jobs } = parse(readFileSync(join(cwd, "nightly"), "utf8"));
  const runOf = ({ steps }: { steps: { run: string }[] }, command: string) =>
    steps.find(({ run = "" }) => run.includes(command));

  t.match(runOf(jobs.campaign, "campaign soak.yaml"), {
    run: /--no-notify --baseline accepted\.yaml/,
    env: { KEY: /secrets/ },
  });
  t.match(runOf(jobs.merge, "whitewater merge")?.run, "--baseline accepted.yaml");
  t.match(printed, /git add nightly soak\.yaml store\.yaml .*git add accepted\.yaml/s);
  t.notMatch(printed, " init ");
});

t.test("init ci writes a workflow, and reports what GitHub would not find", async (t) => {
  t.match(await init(["ci"]), /cp \S*whitewater-\S+\.tgz \.[^\n]*\n {2}npm install --save-dev/);
  const workflow = readFileSync(join(folder, ".github/workflows/whitewater.yml"), "utf8");
  t.match(parse(workflow).jobs.run.steps.at(3).run, /^exec \S+whitewater run workload\.yaml /);
  t.equal(parse(workflow).jobs.run.steps.at(5).with["include-hidden-files"], true);

  for (const [spec, says] of [
    ["file:../w-1.tgz", /cp \.\.\/w-1\.tgz \.[\s\S]* \.\/w-1\.tgz\n$/],
    ["file:tools/w-1.tgz", /Next:\n {2}git add .* tools\/w-1\.tgz\n$/],
    ["git+https://host/w.git", /allow-git=root.* >> \.npmrc.*\n {2}git add .* \.npmrc\n$/],
    ["https://host/w-1.tgz", /allow-remote=root/],
  ] as const) {
    const text = JSON.stringify({ devDependencies: { whitewater: spec } });
    writeFileSync(join(folder, "package.json"), text);
    t.match(await init(["ci", `${encodeURIComponent(spec)}.yml`]), says, spec);
  }
});

t.test("workflows and campaigns run the system file, and get its secrets", async (t) => {
  const cwd = t.testdir({
    "system.yaml": `{ system: a, compose: c.yaml, nodes: [a], headers: { A: "\${secret.LOGIN}" } }`,
    "c.yaml": `services: { a: { command: "\${DB_PASSWORD} \${A_KEY:-x} $$B_KEY $TAG" } }`,
  });
  const read = (file: string) => parse(readFileSync(join(cwd, file), "utf8"));
  const env = { LOGIN: `\${{ secrets.LOGIN }}`, DB_PASSWORD: `\${{ secrets.DB_PASSWORD }}` };

  for (const what of ["ci", "nightly", "campaign", "cron"])
    t.notMatch(await init([what, what], cwd), "init workload");

  t.match(read("ci").jobs.run.steps[3], { run: / run search --system system\.yaml /, env });
  t.same(read("nightly").jobs.campaign.steps[4].env, env);
  t.match(read("campaign"), { workloads: ["search"], systems: ["system.yaml"], bugs: undefined });
  writeFileSync(join(cwd, "workload.yaml"), "system: ./system.yaml");
  t.match(await init(["ci"], cwd), /gh secret set LOGIN\n.*git add \S+ workload\.yaml/s);
});

t.test("init system adds requests to a file with `local`", async (t) => {
  const cwd = t.testdir({ "local.yaml": "system: shop\nlocal: npm start" });
  const output = await init(["system", undefined, "local.yaml"], cwd);
  t.notMatch(output, "# Fix");
  t.match(parse(readFileSync(join(cwd, "system.yaml"), "utf8")), {
    system: "shop",
    extends: "local.yaml",
    operations: { ping: {} },
  });
});

t.test("init ci runs the saved tests of an application, and explores it", async (t) => {
  const system = `system: shop\nlocal: npm start\nenv: { KEY: "\${secret.KEY}" }\njourneys: { one: [{ name: ping, http: POST /ping }] }`;
  const cwd = t.testdir({ "system.yaml": system, "whitewater-tests": {} });
  t.match(await init(["ci", "ci"], cwd), /steps that install it.*git add .*whitewater-tests/s);
  const { steps } = parse(readFileSync(join(cwd, "ci"), "utf8")).jobs.run;
  const env = { KEY: `\${{ secrets.KEY }}`, WHITEWATER_ALLOW_UNISOLATED: /github-hosted/ };
  t.match(steps.slice(3, 6), [
    { if: /github-hosted/, run: /apparmor_restrict_unprivileged_userns=0/ },
    { if: /whitewater-tests/, run: /whitewater test /, env },
    { if: /!cancelled/, run: /whitewater explore system\.yaml --sample --budget 3m /, env },
  ]);
});

t.test("a workflow for a subfolder is at the top of the repository", async (t) => {
  const top = t.testdir({ ".git": {}, "package-lock.json": "", services: { api: {} } });
  for (const [what, name] of [
    ["ci", "whitewater"],
    ["nightly", "whitewater-nightly"],
  ] as const) {
    t.match(await init([what], join(top, "services/api")), /git add .* \.\.\/\.\.\/package-lock/);
    const text = readFileSync(join(top, `.github/workflows/${name}-services-api.yml`), "utf8");
    t.same(parse(text).defaults, { run: { "working-directory": "services/api" } });
    t.match(text, 'cache-dependency-path: "package-lock.json"');
    t.match(text, "exec ../../node_modules/.bin/whitewater");
    t.match(text, "!services/api/whitewater-runs/**/history.jsonl");
    t.notMatch(text, /^ +!?(whitewater-runs|\$\{\{ env)/m);
  }
});

const added = (output: string): string[] => /git add (.*)/.exec(output)?.[1]?.split(" ") ?? [];
const packageFiles = ["package.json", "package-lock.json", `./whitewater-${projectVersion}.tgz`];

t.test("init and init ci provide for a client that needs a library", async (t) => {
  const cwd = t.testdir();
  const install = /python3 -m venv \.venv && \. \.venv\/bin\/activate && pip install nats-py/;

  t.match(await init(["system", undefined, "jetstream"], cwd), install);
  t.same(added(await init(["ci", "ci"], cwd)), ["ci", "system.yaml", "client.py", ...packageFiles]);
  const { steps } = parse(readFileSync(join(cwd, "ci"), "utf8")).jobs.run;
  t.match(steps[3].run, install);
  t.match(steps[3].run, '.venv/bin" >> "$GITHUB_PATH"');

  t.match(await init(["system", "a/system.yaml", "redis"], cwd), /needs Python 3\.\n.* try /);
  t.notMatch(await init(["system", "b/system.yaml", "rabbitmq"], cwd), /Python|pip/, "an image");
});

t.test("init nightly adds each file that the runs need, except those with secrets", async (t) => {
  const api = {
    build: "api",
    env_file: "api.env",
    environment: { A: "$DB_PASSWORD", B: "$TAG" },
    volumes: ["./schema.sql:/schema.sql", "./data:/data", "./conf:/conf"],
  };
  const cwd = t.testdir({
    "campaign.yaml": "{ workloads: [workload], schedules: [cut] }",
    "cut.yaml": "faults: [{ fault: ./faults/own.mjs }]",
    faults: { "own.mjs": 'import "../lib/shared.mjs";' },
    lib: { "shared.mjs": "" },
    "workload.yaml": "{ system: ./shop.yaml, check: [{ program: python3 check.py }] }",
    "check.py": "",
    "shop.yaml": "extends: ./base.yaml",
    "base.yaml": `{ system: a, compose: compose.yaml, entry: "api:80", operations: { a: { readOnly: true, http: GET / } } }`,
    "compose.yaml": JSON.stringify({ services: { api, web: { build: "." } } }),
    api: { Dockerfile: "" },
    conf: { "a.conf": "" },
    data: { "dump.rdb": "" },
    ...{ Dockerfile: "", "api.env": "", ".env": "TAG=1", "schema.sql": "", "notes.txt": "" },
  });

  const output = await init(["nightly", "nightly"], cwd);

  const yaml = ["campaign", "cut", "workload", "shop", "base", "compose"].map(
    (one) => `${one}.yaml`,
  );
  const code = ["faults/own.mjs", "lib/shared.mjs", "check.py"];
  const containers = ["api", "Dockerfile", "schema.sql", "conf/a.conf"];
  t.same(
    added(output).sort(),
    ["nightly", ...yaml, ...code, ...containers, ...packageFiles].sort(),
  );
  t.match(output, /also reads api\.env, \.env\. Commit no secrets/);
  t.match(output, "built from this folder");
});

t.test("the canary of the templates needs a fault, and shows in the history", async (t) => {
  for (const what of ["workload", "campaign"]) await init([what, `canary/${what}.yaml`]);
  const { expect } = parse(readFileSync(join(folder, "canary/campaign.yaml"), "utf8"));
  const run = ["run", "canary/workload.yaml", "--driver", "sim", "--seed", "1", "--bug"];
  const planted = [...run, ...Object.keys(expect)];

  t.match(await cli(...planted), { code: 1, stdout: /✗ linearizable/ });
  t.match(await cli(...planted, "--nemesis", "none", "--duration", "5s"), { code: 0 });
});
