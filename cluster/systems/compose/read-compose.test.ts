import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import t, { type Test } from "tap";
import { hideSecrets } from "../../interfaces/secrets/secrets.ts";
import { type Compose, readCompose } from "./read-compose.ts";

function readFile(file: string, options: Parameters<typeof readCompose>[2]): Compose {
  return readCompose(file, readFileSync(file, "utf8"), options);
}

type Files = Readonly<Record<string, string | Readonly<Record<string, string>>>>;

function read(
  t: Pick<Test, "testdir">,
  files: Files,
  { nodes = ["db1", "db2"], ignored = [] as readonly string[] } = {},
): Compose & { readonly folder: string; readonly told: readonly string[] } {
  const folder = t.testdir(files);
  const compose = readFile(join(folder, "compose.yaml"), { nodes, ignored });
  const told = [...compose.problems, ...compose.notes].map(
    ({ line, message }) => `${line}: ${message}`,
  );
  return { ...compose, folder, told };
}

t.test("services become nodes that run what they define", async (t) => {
  const compose = read(t, {
    ".env": "STORE_TAG=7\nROOT_PASSWORD=correct-horse\n",
    "store.env": "MODE=cluster\nSIZE=1\n",
    "compose.yaml": `version: "3"
x-node: &node
  image: store:\${STORE_TAG}
  restart: unless-stopped
  env_file: store.env
  networks: [ring]
services:
  db1:
    <<: *node
    container_name: store-1
    hostname: one.example
    command: serve --name "db 1" --price 5$$
    environment: [SIZE=2, ROOT_PASSWORD]
    ports: ["6379:6379"]
    mem_limit: 512m
    cap_add: [IPC_LOCK, NET_ADMIN]
  db2:
    <<: *node
    entrypoint: [serve, --name]
    command: [db2]
    networks: { ring: { aliases: [second] } }
    links: ["db1:first"]
    depends_on: { db1: { condition: service_healthy } }
    deploy: { resources: { limits: { cpus: "0.5" } } }
networks: { ring: { driver: bridge } }
`,
  });
  t.same(compose.problems, []);
  t.same(compose.run, { images: [{ name: "store:7" }] });
  t.equal(compose.isRestarted, true);
  t.match(compose.containers, {
    n1: {
      command: ["serve", "--name", "db 1", "--price", "5$"],
      env: { MODE: "cluster", SIZE: "2", ROOT_PASSWORD: "correct-horse" },
      memoryBytes: 2 ** 29,
      capabilities: ["IPC_LOCK"],
    },
    n2: { entrypoint: ["serve", "--name"], command: ["db2"], cpus: 0.5 },
  });
  t.match(compose.topology, {
    places: {
      n1: {
        hostname: "one.example",
        aliases: ["db1", "store-1", "one.example", "first"],
        ip: null,
      },
      n2: { hostname: "db2", aliases: ["db2", "second"] },
    },
    startsAfter: { n2: [{ name: "n1", until: "healthy" }] },
    sidecars: [],
  });
  t.equal(hideSecrets("it is correct-horse"), "it is ***");
  t.match(compose.told, [/^14: ports is not applied$/, /^16: cap_add: NET_ADMIN is ignored/]);
});

t.test("data folders start empty, and configuration is copied", async (t) => {
  const compose = read(
    t,
    {
      "store.conf": "port 1",
      conf: { a: "1" },
      init: { b: "1" },
      data: { log: "old", ".gitkeep": "" },
      "compose.yaml": `services:
  db1:
    image: store
    volumes:
      - logs:/logs
      - ./store.conf:/etc/store.conf
      - ./conf:/etc/store:ro
      - ./init:/init
      - ./data:/data
      - ./new:/new
      - { type: bind, source: ./data, target: /again }
      - { type: tmpfs, target: /fast }
    tmpfs: /faster
    configs: [{ source: extra, target: /etc/extra }]
    secrets: [key]
volumes: { logs: { driver_opts: { type: none, o: bind, device: /home/somebody } } }
configs: { extra: { content: more } }
secrets: { key: { file: ./store.conf } }
`,
    },
    { nodes: ["db1"] },
  );
  const { folder } = compose;
  const git = (...args: readonly string[]) => execFileSync("git", args, { cwd: folder });
  git("init", "--quiet");
  git("add", "init", "data/.gitkeep");
  const { containers, problems, notes } = readFile(join(folder, "compose.yaml"), {
    nodes: ["db1"],
    ignored: [],
  });
  t.same(problems, []);
  const { disks = {}, copies = [], inMemory, files = {} } = containers["n1"] ?? {};
  const copied = copies.map(({ from, to, files }) => [from.slice(folder.length), to, files]);
  t.same(copied, [
    ["/store.conf", "/etc/store.conf", null],
    ["/conf", "/etc/store", null],
    ["/init", "/init", ["b"]],
    ["/data", "/data", [".gitkeep"]],
    ["/data", "/again", [".gitkeep"]],
  ]);
  t.same(
    Object.entries(disks).map(([path, { isEmpty }]) => [path, isEmpty]),
    [
      ["/logs", false],
      ...["/etc/store", "/init", "/data", "/new", "/again"].map((at) => [at, true]),
    ],
  );
  t.equal(disks["/data"]?.name, disks["/again"]?.name, "one folder is one disk");
  t.same(inMemory, ["/fast", "/faster"]);
  t.same(
    Object.entries(files).map(([path, bytes]) => [path, String(bytes)]),
    [
      ["/etc/extra", "more"],
      ["/run/secrets/key", "port 1"],
    ],
  );
  t.equal(notes.length, 2);
  t.match(notes, [
    {
      line: 9,
      message:
        /\.\/data starts with only the files that Git tracks, .* read-only \(:ro\) \(also line 11\)$/,
    },
    { line: 16, message: "volumes.logs.driver_opts is not applied" },
  ]);
});

t.test(
  "a folder that Git does not track is copied if it contains only configuration",
  async (t) => {
    const { containers } = read(
      t,
      {
        conf: { "redis.conf": "port 1", "users.acl": "" },
        data: { "redis.conf": "port 1", "dump.rdb": "old" },
        ring: { "nodes-6379.conf": "old" },
        "compose.yaml":
          "services:\n  db1: { image: store, volumes: [./conf:/a, ./data:/b, ./ring:/c] }\n",
      },
      { nodes: ["db1"] },
    );
    const copied = containers["n1"]?.copies?.map(({ files }) => [...(files ?? [])].sort());
    t.same(copied, [["redis.conf", "users.acl"], [], []]);
  },
);

t.test("an unset variable is reported once, along with the missing .env", async (t) => {
  const text = "services:\n  db1: { image: $MISSING_HERE }\n  db2: { image: $MISSING_HERE }\n";
  const { told } = read(t, { "compose.yaml": text });
  t.match(told, [/^2: the variable MISSING_HERE .*\(that file does not exist\) \(also line 3\)$/]);
  t.equal(told.length, 1);
});

t.test("a key whose omission would change the store is rejected with its location", async (t) => {
  const cases: Readonly<Record<string, RegExp>> = {
    "network_mode: host": /^4: network_mode: .*write `ignore: \[network_mode\]`/,
    "privileged: true": /^4: privileged: /,
    "extra_hosts: [db2:10.0.0.2]": /^4: extra_hosts: nodes reach each other by/,
    "scale: 3": /^4: scale: write a service for each node/,
    "deploy: { replicas: 3 }": /^4: replicas: write a service for each node/,
    "volumes: [/dev/null:/etc/x]": /^4: volumes: \/dev\/null is a system path/,
    "volumes: [./absent.conf:/etc/x:ro]": /^4: volumes: \.\/absent\.conf does not exist/,
    "volumes: [data:/data]": /^4: volumes: data is not declared/,
    "env_file: ./store.env": /^4: .*cannot read \.\/store\.env/,
    "command: serve $MISSING_HERE": /^4: the variable MISSING_HERE has no value/,
    "comand: serve": /^4: unknown key comand: .* did you mean command\?/,
    "depends_on: [db1]": /^4: depends_on: db1 has a circular dependency/,
  };
  for (const [line, message] of Object.entries(cases)) {
    const text = `services:\n  db1:\n    image: store\n    ${line}\n`;
    const { problems, told } = read(t, { "compose.yaml": text }, { nodes: ["db1"] });
    t.equal(problems.length, 1, line);
    t.match(told[0], message);
  }
  const ignored = { nodes: ["db1"], ignored: ["privileged"] };
  const text = "services:\n  db1: { image: store, privileged: true }\n";
  t.same(read(t, { "compose.yaml": text }, ignored).told, []);
});

t.test("a warning says that the override file is not read", async (t) => {
  const files = {
    "compose.yaml": "services:\n  db1: { image: store }\n",
    "compose.override.yaml": "services:\n  db1: { command: other }\n",
  };
  t.match(read(t, files, { nodes: ["db1"] }).told, [/^1: compose\.override\.yaml is ignored/]);
});

t.test("each node may have its own image", async (t) => {
  const text = `services:
  db1: { image: "store:2" }
  db2: { image: "store:2" }
  db3: { image: "store:3" }
`;
  const { run, told } = read(t, { "compose.yaml": text }, { nodes: ["db1", "db2", "db3"] });
  t.same(told, []);
  t.same(run, { images: [{ name: "store:2" }], ownImages: { n3: [{ name: "store:3" }] } });
});

t.test("keys that only tune or confine a container are ignored, and reported once", async (t) => {
  const text = `services:
  db1:
    image: store
    init: true
    read_only: true
    sysctls: { net.core.somaxconn: 511 }
    security_opt: ["no-new-privileges:true"]
    extra_hosts: ["host.docker.internal:host-gateway"]
    develop: { watch: [] }
`;
  const { containers, told } = read(t, { "compose.yaml": text }, { nodes: ["db1"] });
  t.equal(containers["n1"]?.hasInit, true);
  t.match(told, [
    "5: read_only is not applied",
    "6: sysctls is not applied",
    "7: security_opt is not applied",
    /^8: extra_hosts is ignored/,
    "9: develop is not applied",
  ]);
});

t.test("a service that calls its own published port on the host reaches itself", async (t) => {
  const healthcheck = { test: "mongosh --eval \"initiate('host.docker.internal:27017')\"" };
  const services = {
    db1: { image: "store", healthcheck, ports: ["27017:27017"] },
    db2: { image: "store", healthcheck, ports: ["27018:27017"] },
  };
  const { places } = read(t, { "compose.yaml": JSON.stringify({ services }) }).topology;
  t.same(places["n1"]?.aliases, ["db1", "host.docker.internal"]);
  t.same(places["n2"]?.aliases, ["db2"]);
});

t.test("a socket is never mounted, because the Docker socket controls the host", async (t) => {
  // The path of a socket may have 107 characters.
  const folder = mkdtempSync(join(tmpdir(), "compose-"));
  t.teardown(() => rmSync(folder, { recursive: true }));
  const server = createServer().listen(join(folder, "engine.sock"));
  t.teardown(() => server.close());
  await once(server, "listening");
  const file = join(folder, "compose.yaml");
  writeFileSync(
    file,
    "services:\n  db1:\n    image: store\n    volumes: [./engine.sock:/engine.sock]\n",
  );
  const { problems } = readFile(file, { nodes: ["db1"], ignored: [] });
  t.match(problems, [{ file, line: 4, message: /engine\.sock is a socket/ }]);
});

t.test("fixed addresses need a range, and each belongs to one node", async (t) => {
  const fixed = (second: string, network: string): string => `services:
  db1: { image: store, networks: { ring: { ipv4_address: 10.99.0.2 } } }
  db2: { image: store, networks: { ring: { ipv4_address: ${second} } } }
networks: { ring: ${network} }
`;
  const range = "{ ipam: { config: [{ subnet: 10.99.0.0/24 }] } }";
  const { topology, told } = read(t, { "compose.yaml": fixed("10.99.0.3", range) });
  t.same(told, []);
  t.match(topology, { subnet: "10.99.0.0/24", places: { n2: { ip: "10.99.0.3" } } });
  const twice = read(t, { "compose.yaml": fixed("10.99.0.2", range) });
  t.match(twice.told, [/^3: ipv4_address: db2 and db1 both have 10\.99\.0\.2/]);
  for (const [ip, message] of [
    ["10.99.1.3", /^3: .*not in 10\.99\.0\.0\/24/],
    ["10.99.0.1", /^3: .*the gateway/],
  ] as const) {
    t.match(read(t, { "compose.yaml": fixed(ip, range) }).told, [message]);
  }
  const without = read(t, { "compose.yaml": fixed("10.99.0.3", "{ driver: bridge }") });
  t.match(without.told, [/^2: .* expected ipam\.config .*\(also line 3\)$/]);
});

t.test("other services run next to the nodes, except those that cannot", async (t) => {
  const { topology, run, problems, told } = read(
    t,
    {
      Dockerfile: "FROM scratch",
      "compose.yaml": `services:
  db1: { image: own, build: { context: ., args: { MODE: fast } } }
  db2: { image: "own:latest" }
  init: { image: own, command: found db1 db2, depends_on: [db1, db2] }
  viewer: { image: viewer, volumes: ["/dev/null:/x"] }
  load: { image: load }
`,
    },
    { ignored: ["load"] },
  );
  t.same(problems, []);
  t.equal(run.ownImages, undefined, "own:latest is own");
  t.match(run, { images: [{ build: /read-compose/, args: { MODE: "fast" } }] });
  t.match(topology.sidecars, [{ name: "init", images: run.images, restarts: "on-failure" }]);
  t.equal(topology.sidecars.length, 1);
  t.match(topology.startsAfter["init"], [{ name: "n1" }, { name: "n2" }]);
  t.match(told, [/^5: viewer is ignored: volumes: \/dev\/null is a system path/]);
});
