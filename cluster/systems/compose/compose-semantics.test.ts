// The results that compare-with-compose.slow.test.ts checks against Compose itself, for machines without it.
import { chmodSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import t from "tap";
import { hideByName } from "../archive/redact.ts";
import { parseTimeouts } from "../timeouts.ts";
import { ComposeSource } from "./compose-source.ts";
import { type Compose, readCompose } from "./read-compose.ts";

const folder = t.testdir({
  ".env": "TAG=7\nFROM_DOTENV=from-dotenv\n",
  "first.env": "A=1\nREMOVED=1\n",
  "second.env": 'B=${A:-none}\nC=${A}\nD="p\\$word"\nCOLOUR=#fff\n',
  "raw.env": 'A="$TAG" # kept\n',
  "included.yaml": "services:\n  coordinator: { image: coordinator }\n",
  "start.sh": "#!/bin/sh\n",
  "cluster.key": "a key of the cluster\n",
  data: { "dump.rdb": "old" },
});

// The samples must not see the variables of whoever runs the tests.
// `t.intercept` would record a stack for each token, because the YAML parser reads a variable that often.
const { env } = process;
process.env = {};
t.teardown(() => Object.assign(process, { env }));

function read(text: string, ignored: readonly string[] = []): Compose {
  const nodes = [...text.matchAll(/^ {2}(db\d+):/gm)].map(([, name = ""]) => name);
  return readCompose(join(folder, "compose.yaml"), text, { nodes, ignored });
}

function sample(name: string): string {
  return readFileSync(new URL(`testing/samples/${name}.yaml`, import.meta.url), "utf8");
}

const oneNode = (line: string): string => `services:\n  db1:\n    image: store\n    ${line}\n`;
const sideNames = ({ topology }: Compose): string[] => topology.sidecars.map(({ name }) => name);

t.test("included services start, unless include is ignored", async (t) => {
  t.same(sideNames(read(sample("include"))), ["coordinator"]);
  t.match(read(sample("include"), ["include"]).notes, [
    { line: 6, message: /dependency on coordinator is dropped/ },
  ]);
});

t.test("a service with a profile starts if the profile is active or a node needs it", async (t) => {
  t.same(sideNames(read(sample("profiles-of-nodes"))), ["coordinator", "always"]);
  const needed = read(sample("profiles-of-dependencies"));
  t.same(sideNames(needed), ["coordinator", "metadata"]);
  t.match(needed.notes, [{ line: 8, message: /dependency on exporter is dropped/ }]);
  t.intercept(process, "env", { value: { COMPOSE_PROFILES: "metrics,tools" } });
  t.same(sideNames(read(sample("profiles-from-variable"))), ["exporter", "shell"]);
});

t.test("links and optional dependencies set the start order", async (t) => {
  t.strictSame(read(sample("start-order")).topology.startsAfter["n1"], [
    { name: "setup", until: "ended" },
    { name: "cache", until: "healthy", isOptional: true },
    { name: "coordinator", until: "started" },
  ]);
});

t.test("environment variables get the values that Compose gives them", async (t) => {
  const envOf = (text: string) => read(text).containers["n1"]?.env;
  t.strictSame(envOf(oneNode("env_file: [first.env, second.env]\n    environment: [REMOVED]")), {
    A: "1",
    B: "1",
    C: "1",
    D: "p$word",
    COLOUR: "#fff",
  });
  t.strictSame(envOf(sample("env-file-options")), { A: '"$TAG" # kept' });
  t.has(envOf(sample("numbers")), { INT64: "9223372036854775807", OCTAL: "493", QUOTED: "0755" });
  t.has(envOf(oneNode(`environment: { A: '\${TAG:-{"a":1}}' }`)), { A: "7" });
});

t.test("a service is isolated if all its networks are internal", async (t) => {
  const isolated = (text: string, ignored: readonly string[] = []): string[] =>
    Object.entries(read(text, ignored).topology.places).flatMap(([name, { isInternal }]) =>
      isInternal ? name : [],
    );
  const onDefault = (line: string, internal: string): string =>
    `${oneNode(line)}  init: { image: job }\nnetworks: { default: { internal: ${internal} } }\n`;

  t.same(isolated(sample("several-networks")), ["n2"]);
  t.same(isolated(onDefault("", "true")), ["n1", "init"]);
  t.same(isolated(onDefault("networks: []", '"${OFFLINE:-true}"')), ["n1", "init"]);
  t.same(isolated(onDefault("", '"${OFFLINE:-false}"')), []);
  t.match(read(onDefault("", "ture")).problems, [{ message: /internal: expected true or false/ }]);
  for (const key of ["internal", "networks"]) t.same(isolated(onDefault("", "true"), [key]), []);
});

t.test("pre_start and pull_refresh_after are not taken for typos", async (t) => {
  const steps = oneNode("pre_start: [{ command: migrate }]");
  t.match(read(steps).problems, [{ message: /^pre_start: move each step .*ignore: \[pre_start/ }]);
  t.same(read(steps, ["pre_start"]).problems, []);
  const { problems, notes } = read(oneNode("pull_refresh_after: 12h"));
  t.same(problems, []);
  t.match(notes, [{ message: "pull_refresh_after is not applied" }]);
});

t.test("the top-level name is the project name", async (t) => {
  const { run, topology } = read(sample("project-name"));
  t.equal(topology.places["n1"]?.hostname, "my-store_7");
  t.same(run.images, [{ build: join(folder, "image") }]);
});

t.test("booleans from variables, scale: 1 and !reset are understood", async (t) => {
  const { problems, containers } = read(sample("booleans"));
  t.same(problems, []);
  t.hasStrict(containers, {
    n1: { hasInit: true, copies: [{ to: "/seed", files: null }], health: { command: null } },
    n2: { hasInit: false },
  });
  t.equal(read(sample("reset-and-override")).containers["n1"]?.command, null);
});

t.test("a command is split as Compose splits it", async (t) => {
  const { containers } = read(sample("command-operators"));
  t.same(
    Object.values(containers).map(({ command }) => command),
    [["serve", "--port", "1"], ["sh", "-c", "a && b"], ["serve"]],
  );
});

t.test("configs and secrets keep their mode and owner", async (t) => {
  chmodSync(join(folder, "start.sh"), 0o755);
  chmodSync(join(folder, "cluster.key"), 0o400);
  const { uid, gid } = statSync(join(folder, "cluster.key"));
  t.hasStrict(read(sample("configs-and-secrets")).containers["n1"]?.fileAccess, {
    "/script": { mode: 0o755, uid, gid },
    "/run/secrets/key": { mode: 0o400, uid, gid },
    "/etc/store.conf": { mode: 0o444, uid: 0, gid: 0 },
    "/bin/run": { mode: 0o755 },
    "/relative": { mode: 0o440, uid: 999, gid: 998 },
  });
});

t.test("ulimits, mount options, build options and address ranges are passed on", async (t) => {
  t.match(read(sample("limits")).containers["n1"]?.ulimits, [
    { name: "nproc", soft: 65535, hard: 65535 },
    { name: "memlock", soft: -1, hard: -1, place: /compose\.yaml:9:7$/ },
    { name: "nofile", soft: 1024, hard: 4096 },
  ]);
  t.same(read(sample("tmpfs")).containers["n1"]?.inMemory, [
    ...["/fast:size=1048576,mode=1777", "/run", "/scratch:size=16m,exec,uid=999"],
  ]);
  t.hasStrict(read(sample("volumes")).containers["n1"]?.disks, {
    "/certs": { isReadOnly: true },
    "/cache": { isEmpty: true },
    "/logs": { name: "volume data/logs" },
  });
  const { run } = read(sample("build"));
  t.has(run.images[0], { network: "none" });
  t.has(run.ownImages?.["n3"]?.[0], {
    dockerfileInline: "FROM store:7\nRUN echo $PATH\n",
    secrets: { key: { file: join(folder, "cluster.key") }, npm: { value: "from-dotenv" } },
    contexts: { seed: join(folder, "data"), base: "docker-image://store:1" },
  });
  t.has(read(sample("fixed-addresses")).topology, {
    subnet: "10.99.0.0/24",
    ipRange: "10.99.0.128/25",
    gateway: "10.99.0.254",
  });
});

t.test("restart policies come from deploy too, and on-failure is not always", async (t) => {
  t.equal(read(sample("deploy")).isRestarted, true);
  t.same(
    read(sample("restart")).topology.sidecars.map(({ restarts }) => restarts),
    ["on-failure", "on-failure", "always"],
  );
});

t.test("the wait at the start is as long as a health check allows", async (t) => {
  const compose = read(sample("health"));
  t.has(compose.containers["n1"]?.health, { startPeriodMs: 90_000, startEveryMs: 1_000 });
  t.equal(parseTimeouts({}, compose).startMs, 90_000 + 20 * 300_000 + 2);
  t.equal(parseTimeouts({ start: "10s" }, compose).startMs, 10_000);
  t.equal(parseTimeouts({}, read(oneNode(""))).startMs, 120_000);
});

t.test("a key is reported once, where it is written, with its other lines", async (t) => {
  t.match(read(sample("anchors")).notes, [{ line: 6, message: /^ports is not applied$/ }]);
  const { notes } = read(sample("keys-without-effect"));
  t.match(
    notes.filter(({ message }) => message.startsWith("ports")),
    { length: 1, 0: { line: 4, message: "ports is not applied (also lines 12, 16)" } },
  );
});

t.test("invalid values are rejected with their line", async (t) => {
  const cases = {
    "ulimits: { files: 1 }": /^ulimits: expected one of .* got files/,
    "ulimits: { nofile: { soft: 2, hard: 1 } }": /soft limit 2 exceeds the hard limit 1/,
    "ulimits: { nofile: many }": /^nofile: expected a whole number/,
    "init: maybe": /^init: expected true or false/,
    "restart: sometimes": /^restart: expected no, always/,
    "cpus: half": /^cpus: expected a number/,
    "configs: [{ source: a, mode: rw }]": /^mode: expected an octal mode/,
    "build: { additional_contexts: { a: 'service:b' } }": /service:b is not supported/,
    "{ tmpfs: /etc, configs: [{ source: a, target: /etc/a }] }": /tmpfs \/etc would hide \/etc\/a/,
  };
  for (const [written, message] of Object.entries(cases)) {
    const keys = written.replace(/^\{ (.*) \}$/, "$1");
    const { problems } = read(
      `services:\n  db1: { image: store, ${keys} }\nconfigs: { a: { content: a } }\n`,
    );
    t.match(problems, { length: 1, 0: { line: 2, message } }, written);
  }
});

t.test("hiding a password in a stored Compose file keeps all other values", async (t) => {
  const text = `a: &a { mode: 0755, id: 9223372036854775807, quoted: "1", on: true }
b:
  <<: *a
  empty:
  command: !reset null
  PASSWORD: hunter2
`;
  const hidden = hideByName(Buffer.from(text), "yaml").toString();
  const parse = (text: string): unknown =>
    new ComposeSource(join(folder, "compose.yaml"), text, { ignored: [] }).peek();
  t.strictSame(parse(hidden), parse(text.replace("hunter2", '"***"')));
});

t.test("anchors can be used often, but cannot fill the memory", async (t) => {
  const often = (alias: string): string => `[${Array(150).fill(alias)}]`;
  const text = `x-a: &a 1\nx-b: &b ${often("*a")}\n${oneNode("")}`;
  t.same(read(text).problems, []);
  t.throws(() => read(`${text}x-c: ${often("*b")}`), /Excessive alias count/);
});

t.test("a missing path that ends in a slash is a new folder", async (t) => {
  t.same(read(oneNode("volumes: [./new.d/:/conf.d]")).problems, []);
});
