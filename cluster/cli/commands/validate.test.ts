import { join } from "node:path";
import t from "tap";
import { projectRoot } from "../../interfaces/utilities/project.ts";
import { callCli } from "../testing/call-cli.ts";

const files = {
  "workload.yaml": `name: workload
summary: a few puts
system: raft-kv
duration: 3s
operations: [{ f: put }]
check: [{ checker: linearizable, model: versioned-kv }]
`,
  "campaign.yaml":
    "name: campaign\nworkloads: [workload]\nschedules: [own, schedule]\nseeds: 1..3\n",
  "schedule.yaml": "faults: [{ fault: pause, nodes: leader, every: 5s, for: 1s }]\n",
  "script.yaml": "script: [{ at: 1s, action: heal, id: pause-1 }]\n",
  "typo.yaml": "faults: [{ fault: pause, nodes: laeder, for: 1s }]\n",
  "bug.yaml": "name: bug\nworkloads: [workload]\nbugs: [M999]\nseeds: [1]\n",
  "compose.yaml": "services: {}\n",
};

t.test("validate recognizes every kind of file by its keys", async (t) => {
  const folder = t.testdir(files);
  const names = ["workload", "campaign", "schedule", "script"];

  const { code, stdout, stderr } = await callCli(
    ...["validate", ...names.map((name) => join(folder, `${name}.yaml`)), "nightly", "partitions"],
  );

  t.equal(code, 0, stderr);
  t.match(stdout.split("\n"), [
    /workload\.yaml: valid workload, raft-kv with 5 nodes: a few puts$/,
    /campaign\.yaml: valid campaign, 6 runs$/,
    /schedule\.yaml: valid schedule, 1 fault$/,
    /script\.yaml: valid schedule, a script of 1 step$/,
    /nightly\.yaml: valid campaign, 300 runs: /,
    /partitions\.yaml: valid schedule/,
    "",
  ]);
});

t.test("each of several files gets a line, and the worst decides the exit code", async (t) => {
  const folder = t.testdir(files);
  const names = ["typo", "workload", "bug", "compose"].map((name) => join(folder, `${name}.yaml`));

  const { code, stdout, stderr } = await callCli("validate", ...names);
  t.equal(code, 64);
  t.match(stdout, /^\S+workload\.yaml: valid workload, [^\n]*\n$/);
  t.match(stderr, /typo\.yaml:1:33: .*laeder.*did you mean leader/);
  t.match(stderr, /expected a planted bug.*M999/);
  t.match(
    stderr,
    /compose\.yaml:1:1: this is a Compose file: write a system file that sets compose/,
  );

  const json = JSON.parse((await callCli("validate", ...names, "--json")).stdout);
  t.match(json, [{ problem: /laeder/ }, { kind: "workload", value: { nodes: 5 } }, {}, {}]);
});

t.test("the error for a file of another kind names that kind and its command", async (t) => {
  const folder = t.testdir(files);
  const at = (name: string): string => join(folder, name);
  for (const [args, says] of [
    [["run", at("campaign.yaml")], /campaign\.yaml:1:1: .*got a campaign .*whitewater campaign/],
    [["run", "nightly"], /nightly\.yaml:\d+:1: .*got a campaign .*whitewater campaign/],
    [["sim", at("schedule.yaml")], /expected a workload, got a schedule .*--nemesis/],
    [["campaign", at("workload.yaml")], /got a workload .*whitewater run/],
    [
      ["run", "quickstart", "--nemesis", at("workload.yaml")],
      /expected a schedule, got a workload/,
    ],
  ] as const) {
    const { code, stderr } = await callCli(...args);
    t.equal(code, 64, stderr);
    t.match(stderr, says);
  }
});

t.test("system files are validated, and workloads that name one", async (t) => {
  const { code, stdout, stderr } = await callCli(
    "validate",
    ...["etcd/system", "etcd/serializable", "http/system", "redis/known/lost-writes"].map((name) =>
      join(projectRoot, "workloads/systems", `${name}.yaml`),
    ),
  );
  t.equal(code, 0, stderr);
  t.match(
    stdout,
    /valid system, etcd with 3 nodes.*\n.*valid system, serializable.*\n.*valid system/,
  );
  t.match(stdout, /valid workload, redis-7.0.15 with 3 nodes/);

  const file = join(t.testdir({ "s.yaml": "system: s\nimage: s\nport: 99999\n" }), "s.yaml");
  t.match(await callCli("validate", file), { code: 64, stderr: /s\.yaml:3:7: port/ });
});

t.test("a schedule may name services, also a recorded one", async (t) => {
  const folder = t.testdir({
    "own.yaml":
      "faults: [{ fault: partition, groups: [[api, worker-2], [db]], every: 5s, for: 1s }]",
    "recorded.yaml":
      "script: [{ at: 1s, action: inject, id: a, fault: lose-responses, instance: { targets: [api], detail: { caller: api, callee: db } } }]",
  });
  const validate = (name: string) => callCli("validate", join(folder, name));

  t.match(await validate("own.yaml"), { code: 0, stderr: /must have .*: api, worker-2, db$/m });
  t.match(await validate("recorded.yaml"), { code: 0, stderr: /^.*: api\n$/ });
});
