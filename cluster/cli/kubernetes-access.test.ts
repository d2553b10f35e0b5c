import { execFileSync } from "node:child_process";
import { chmodSync, readFileSync, writeFileSync } from "node:fs";
import { delimiter, join } from "node:path";
import { models } from "porcupine-ts";
import { formatHeader, formatOp } from "porcupine-ts/internal";
import t, { type Test } from "tap";
import { writeResult } from "../../reports/store/run-folder.ts";
import { syntheticRun } from "../../reports/testing/synthetic-run.ts";
import { prepareRun } from "../run/prepare/prepare-run.ts";
import { keepSystem } from "../systems/archive/archived-system.ts";
import { trustRun } from "../systems/archive/trusted-runs.ts";
import { readSystem } from "../systems/read-system.ts";
import { openTestbed } from "./choose-driver.ts";
import { callCliIn } from "./testing/call-cli.ts";

/** Logs its calls. The context `down` is unreachable, and `guest` may not create namespaces. */
const kubectl = `#!/bin/sh
echo "$*" >> "$0.log"
case "$*" in
  --context=down*) echo "connection refused" >&2; exit 1;;
  --context=guest*"can-i create"*) exit 1;;
  --context=strict*--dry-run*) echo "pods is forbidden: no hostPID" >&2; exit 1;;
  *os=linux*) echo '{"items":[{"metadata":{"name":"a"},"status":{"conditions":[{"type":"Ready","status":"True"}]}}]}'; exit;;
  *"create --filename"*) echo "the agent did not start" >&2; exit 1;;
esac
echo '{"items":[],"metadata":{"uid":"1"}}'
`;

const workload = (name: string, image: string): string => `---
apiVersion: apps/v1
kind: Deployment
metadata: { name: ${name} }
spec:
  selector: { matchLabels: { app: ${name} } }
  template:
    metadata: { labels: { app: ${name} } }
    spec: { containers: [{ name: main, image: "${image}" }, { name: side, image: sidecar }] }
---
{ apiVersion: v1, kind: Service, metadata: { name: ${name} }, spec: { selector: { app: ${name} }, ports: [{ port: 80 }] } }
`;

const system = `system: tiny
kubernetes: { manifests: [objects.yaml] }
model: register
operations: [read, write]
client: cat
roles:
  db: { pods: { app: db }, port: 80 }
`;

function openProject(t: Test) {
  const folder = t.testdir({
    kubectl,
    "kubectl.log": "",
    "objects.yaml": workload("db", "db:1") + workload("api", "app:1") + workload("jobs", "app:1"),
    "system.yaml": system,
    "two-roles.yaml": `${system}  api: { pods: { app: api }, port: 80 }\nentry: api\n`,
    "application.yaml": `system: shop
kubernetes: { manifests: [objects.yaml] }
entry: { service: api }
check: [{ name: none, in: db, run: cat, expect: empty }]
operations: { buy: { http: POST /buy } }`,
    run: {},
  });
  chmodSync(join(folder, "kubectl"), 0o755);
  const { PATH } = process.env;
  process.env["PATH"] = `${folder}${delimiter}${PATH}`;
  t.teardown(() => void Object.assign(process.env, { PATH }));
  return {
    folder,
    cli: (line: string) => callCliIn(folder, ...line.split(" ")),
    calls: () => readFileSync(join(folder, "kubectl.log"), "utf8"),
  };
}

async function storeFailure(folder: string): Promise<void> {
  const { result, ops } = syntheticRun({ verdict: "invalid", operations: 20 });
  const [file, run] = [join(folder, "system.yaml"), join(folder, "run")];
  await keepSystem(readSystem(file, new Map(Object.entries(models))), run);
  const header = formatHeader({
    whitewater: 1,
    run: "r",
    seed: 1,
    subject: "tiny",
    model: "versioned-kv",
  });
  writeFileSync(join(run, "history.jsonl"), [header, ...ops.map(formatOp), ""].join("\n"));
  writeFileSync(join(run, "system.yaml"), system);
  const load = {
    name: "load",
    system: file,
    duration: "1s",
    clients: 1,
    operations: [{ f: "read" }],
    check: [{ checker: "linearizable", model: "register" }],
  };
  writeFileSync(join(run, "workload.yaml"), JSON.stringify(load));
  const access = { context: "our-lab", allow: ["agent"], agentImage: "our-lab/node" };
  await writeResult(run, {
    ...result,
    subject: "tiny",
    bug: null,
    driver: "kubernetes",
    access,
    repeat: "whitewater run system.yaml --context our-lab",
  });
}

async function plan(file: string, { image = "", allow = ["agent"] } = {}) {
  const { signal } = new AbortController();
  const ignore = () => undefined;
  const watcher = { drainSignal: signal, abortSignal: signal, onProgress: ignore, onNote: ignore };
  const testbed = await openTestbed(watcher, { context: "my lab", allow, agentImage: "mine" });
  return prepareRun(file, { driver: "auto", seed: 1, ...(image && { image }) }, testbed);
}

t.test("no command reaches a cluster without its own context and permissions", async (t) => {
  const { folder, cli, calls } = openProject(t);
  await storeFailure(folder);
  const refusals = {
    "run system.yaml": /with --context NAME/,
    "try system.yaml": /with --context NAME/,
    "campaign system.yaml": /with --context NAME/,
    "run ./run --trust": /with --context NAME/,
    "run ./run --trust --context down": /the run used --allow agent/,
    "repro run": /with --context NAME/,
    "shrink run": /with --context NAME/,
    "bisect run --images a,b --context lab": /the run used --allow agent/,
    "clean --context=": /takes the name of a context/,
    "doctor --allow agent": /need --context/,
    "run system.yaml --context lab --allow all": /--allow takes/,
    "run system.yaml --context lab --driver sim": /Remove --driver/,
    "run quickstart --context lab --driver sim": /does not run on Kubernetes/,
    "campaign system.yaml --context lab --queue unused": /Remove --queue/,
  };
  for (const [line, stderr] of Object.entries(refusals))
    t.match(await cli(line), { code: 64, stderr }, line);
  t.match(await cli("validate system.yaml"), { code: 0 });
  t.equal(calls(), "");

  for (const command of ["repro", "shrink"])
    t.match(await cli(`${command} run --trust --context down --allow agent`), {
      code: 69,
      stderr: /context down: connection refused/,
    });
  t.match(calls(), /^(--context=down .*\n)+$/);
});

t.test("printed commands have the flags, but a bundle asks for the reader's context", async (t) => {
  const { folder, cli } = openProject(t);
  const { repeat } = await plan(join(folder, "system.yaml"));
  t.match(repeat, /system.yaml'? --context 'my lab' --allow agent --agent-image mine --seed 1$/);

  await storeFailure(folder);
  process.env["XDG_STATE_HOME"] = join(folder, "state");
  for (const command of ["report run", "bundle run"]) {
    const { stdout } = await cli(command);
    t.match(stdout, "YOUR_CONTEXT", `${command} from another machine`);
    t.notMatch(stdout, "our-lab");
  }
  t.notMatch(readFileSync(join(folder, "run/report.md"), "utf8"), "our-lab");

  await trustRun(join(folder, "run"));
  const { stdout } = await cli("report run");
  for (const command of ["run", "repro", "shrink", "bisect"])
    t.match(stdout, new RegExp(` ${command} .*run .*--context our-lab --allow agent`));

  const { archive } = JSON.parse((await cli("bundle run --json")).stdout);
  const packed = execFileSync("tar", ["-xzOf", archive], { cwd: folder, maxBuffer: 2 ** 26 });
  t.ok(packed.includes("whitewater run ./run --context YOUR_CONTEXT --allow agent\n"));
  t.notOk(packed.includes("our-lab"));
});

t.test("a campaign may run in parallel, and explains the agent once", async (t) => {
  const { stdout, stderr } = await openProject(t).cli(
    "campaign system.yaml --context lab --jobs 2 --seeds 1..2 --dry-run",
  );
  t.match(stdout, "kubernetes driver, 2 jobs");
  t.equal(stderr.match(/is root on/g)?.length, 1);
});

t.test("doctor and clean ask only the named cluster", async (t) => {
  const { cli, calls } = openProject(t);
  t.match(await cli("clean --context lab"), { code: 0, stdout: /^nothing to remove/ });
  t.match(calls(), /^--context=lab .*namespaces.*\n$/);
  t.match(await cli("doctor --context lab"), { code: 0, stdout: /agent: not allowed/ });
  t.notMatch(calls(), "--filename");
  t.match(await cli("doctor --context lab --allow agent"), { code: 69, stdout: /did not start/ });
  t.match(calls(), /create --filename.*\n.*delete --raw=\S+-agents /);
  t.match(await cli("doctor --context strict --allow agent"), { code: 69, stdout: /no hostPID/ });
  t.match(await cli("doctor --context guest"), { code: 69, stdout: /may not create them/ });
  t.match(await cli("doctor --context down"), { code: 69, stdout: /connection refused/ });
});

t.test("--image replaces the image of the roles, or of an application's entry", async (t) => {
  const { folder } = openProject(t);
  const imagesOf = async (file: string, image = "new") => {
    const { deployment } = (await plan(join(folder, file), { image, allow: [] })).system;
    const objects = deployment.kind === "kubernetes" && (await deployment.render("test"));
    return JSON.stringify(objects)
      .match(/(?<="image":")[^"]+/g)
      ?.join(" ");
  };
  t.equal(await imagesOf("system.yaml"), "new sidecar app:1 sidecar app:1 sidecar");
  t.equal(await imagesOf("application.yaml"), "db:1 sidecar new sidecar new sidecar");
  await t.rejects(imagesOf("two-roles.yaml"), /they use db:1 and app:1/);
  await t.rejects(imagesOf("system.yaml", "{ build: . }"), /that the cluster can pull/);
});
