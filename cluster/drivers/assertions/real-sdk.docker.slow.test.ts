import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import t, { type Test } from "tap";
import type { RunResult } from "../../../reports/result.ts";
import { runCli } from "../../tools/testing/cli.ts";
import { requireDocker } from "../docker/testing/require-docker.ts";

const source = fileURLToPath(new URL("testing/store/main.go", import.meta.url));
const GOPATH = [process.env["GOPATH"] ?? [], "/usr/share/gocode"].flat().join(":");
const env = { ...process.env, GOPATH, GO111MODULE: "off", CGO_ENABLED: "0" };
const go = (...args: string[]) => spawnSync("go", args, { env, encoding: "utf8" });
const requireSdk =
  go("list", "github.com/antithesishq/antithesis-sdk-go/assert").status === 0
    ? {}
    : { skip: "needs Go, and antithesis-sdk-go in GOPATH or from Debian's package" };

const asProcesses = `local: ./store \${address} \${folder}
client: ./store client`;

/** The image has no shell, and its user is not root. */
function prepare(t: Test, options: { system?: string; script: string; tags?: string }): string {
  const folder = t.testdir({
    data: {},
    Dockerfile: `FROM scratch
COPY store /store
COPY --chown=1234 data /data
USER 1234
ENTRYPOINT ["/store", ":8080", "/data"]
`,
    "system.yaml": `system: store
image: { build: . }
nodes: 1
port: 8080
data: /data
model: register
operations: [read, write]
assertions: true
${options.system ?? asProcesses}`,
    "workload.yaml": `name: registers
system: ./system.yaml
model: register
clients: 2
duration: 10s
operations: [{ f: read }, { f: write, value: unique }]
nemesis: { script: [${options.script}] }
check: [{ checker: linearizable, model: register }]
`,
    "campaign.yaml": "name: nightly\nworkloads: [./workload.yaml]\nseeds: 1..2\n",
  });
  const built = go("build", "-tags", options.tags ?? "", "-o", join(folder, "store"), source);
  t.equal(built.status, 0, built.stderr);
  return folder;
}

const kill = "{ until: { writes: 50 }, fault: kill, nodes: n1 }, { after: 200ms, heal: kill }";

t.test(
  "a failure from before a kill and an upgrade makes the run invalid",
  { ...(await requireDocker()), ...requireSdk },
  async (t) => {
    const folder = prepare(t, {
      system: `env: { BUG: on }
versions: { next: { env: { NEXT: on } } }
client: { command: ./store client, image: { packages: [procps] } }`,
      script: `${kill}, { after: 1s, fault: upgrade, to: next, rollback: false }`,
    });
    const out = join(folder, "run");
    const run = await runCli("run", join(folder, "workload.yaml"), "--driver=docker", "--out", out);
    t.equal(run.code, 1, run.stdout + run.stderr);
    const said = run.stdout.replace(/\s+/g, " ");
    t.match(
      said,
      /n1 failed the always assertion "the index grows, one by one" \(\S*main\.go:\d+\)/,
    );
    t.match(said, 'Details: {"index":20}');
    const result: RunResult = JSON.parse(readFileSync(join(out, "result.json"), "utf8"));
    const seen = result.checks.flatMap(({ assertions = [] }) => assertions);
    t.same(Object.fromEntries(seen.map(({ message, status }) => [message, status])), {
      "the index grows, one by one": "failed",
      "a value is large": "untested",
      "a node recovers its data": "passed",
      "a client gets a response": "passed",
    });
  },
);

t.test("a campaign passes, and lists what was never true", requireSdk, async (t) => {
  const folder = prepare(t, { script: kill });
  const flags = ["--driver=process", "--jobs=1", "--out", join(folder, "campaign")];
  const { code, stdout, stderr } = await runCli(
    "campaign",
    join(folder, "campaign.yaml"),
    ...flags,
  );
  t.equal(code, 0, stdout + stderr);
  t.match(
    stdout.replace(/\s+/g, " "),
    /No run tested: the assertion "a value is large" .*\(never true\)/,
  );
});

t.test("a build without the SDK is vacuous", requireSdk, async (t) => {
  const folder = prepare(t, { script: kill, tags: "no_antithesis_sdk" });
  const flags = ["--driver=process", "--out", join(folder, "run")];
  const { code, stdout, stderr } = await runCli("run", join(folder, "workload.yaml"), ...flags);
  t.equal(code, 3, stdout + stderr);
  t.match(stdout.replace(/\s+/g, " "), "Check that the build includes an Antithesis SDK");
});
