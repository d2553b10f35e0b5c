import { dirname, join } from "node:path";
import { models } from "porcupine-ts";
import t, { type Test } from "tap";
import type { ContainerPlan } from "../interfaces/container.ts";
import { readSystem } from "./read-system.ts";
import type { RequestOperation, SystemFile } from "./system-file.ts";
import { etagOperations } from "./testing/etag-store.ts";

const known = new Map(Object.entries(models));
const place = { node: "n2", nodes: ["n1", "n2", "n3"], ip: "10.1.2.3" };

const etcd = `system: etcd
image: [quay.io/coreos/etcd:v3.5.17, { packages: [etcd-server] }]
port: 2379
command: >-
  etcd --name \${node}
  --initial-cluster \${nodes.map((n) => n + "=http://" + n + ":2380")}
model: versioned-kv
operations:
  get:
    http: POST /v3/kv/range
    body: { key: "\${base64(key)}" }
    value: "\${{ value: unbase64(body.kvs?.[0].value), version: Number(body.kvs?.[0].version ?? 0) }}"
  put:
    http: POST /v3/kv/txn
    body: { compare: [{ key: "\${base64(key)}", target: VERSION, version: "\${version}" }], success: [] }
fail: ['"code":(3|8)\\b']
leader: { http: POST /v3/maintenance/status, isLeader: "\${body.leader === 1}" }
`;

/** The body of an HTTP request. */
function bodyOf(
  operation: RequestOperation | undefined,
  values: Readonly<Record<string, unknown>>,
): unknown {
  return operation !== undefined && "body" in operation ? operation.body?.(values) : undefined;
}

function read(t: Test, files: Parameters<Test["testdir"]>[0], file = "system.yaml"): SystemFile {
  return readSystem(join(t.testdir(files), file), known);
}

t.test("a pattern that treats a possibly applied write as rejected causes a warning", async (t) => {
  const warningsOf = (patterns: string): readonly string[] => {
    const warnings: string[] = [];
    const text = etcd.replace(/fail: .*/, patterns);
    const file = join(t.testdir({ "system.yaml": text }), "system.yaml");
    readSystem(file, known, (warning) => warnings.push(warning));
    return warnings;
  };
  const wrong = ["leadership lost", "^5", "timed out", "40003", '"error_code":20', "WriteConcern"];
  for (const key of ["fail", "tryNextNode", "tryNextNode"]) {
    for (const pattern of wrong) {
      const [warning, ...others] = warningsOf(`${key}: ["^400", '${pattern}']`);
      t.match(
        warning,
        new RegExp(`system.yaml:16:\\d+: ${key}: .* matches .* may have taken effect`),
      );
      t.same(others, [], pattern);
    }
  }
  t.same(warningsOf("fail: ['\"code\":(3|8|9|11|12|16)\\b', '^400', '^503 not the leader']"), []);
});

function containersOf({ deployment }: SystemFile): ContainerPlan {
  if (deployment.kind !== "containers") throw new Error("its nodes run already");
  return deployment;
}

t.test("a system file describes containers and requests", async (t) => {
  const system = read(t, { "system.yaml": etcd });
  const container = containersOf(system).containerOf(place);
  const cluster = "n1=http://n1:2380,n2=http://n2:2380,n3=http://n3:2380";
  t.same(container.command, ["etcd", "--name", "n2", "--initial-cluster", cluster]);
  t.equal(container.prefersInit, true);
  t.same(containersOf(system).images, [
    { name: "quay.io/coreos/etcd:v3.5.17" },
    { packages: ["etcd-server"] },
  ]);
  t.match(system, {
    name: "etcd",
    nodesDefault: 3,
    consistency: "linearizable",
    fail: [/"code":(3|8)\b/],
  });
  if (system.client.kind !== "http") return t.fail("expected requests");
  const { get, put } = system.client.operations;
  t.same(bodyOf(get, { key: "k1" }), { key: "azE=" });
  t.same(bodyOf(put, { key: "k1", version: 3 }), {
    compare: [{ key: "azE=", target: "VERSION", version: 3 }],
    success: [],
  });
  const body = { kvs: [{ value: "djE=", version: "2" }] };
  t.same(get?.value?.({ body }), { value: "v1", version: 2 });
});

t.test("a block is a script for sh, and files are copied or filled in", async (t) => {
  const system = read(t, {
    "system.yaml": etcd
      .replace(
        /command: >-\n.*\n.*/,
        "command: |\n  mkdir /data\n  exec serve $PORT ${index}\nfiles: { /a: ./a.conf, /b: { from: ./a.conf, template: true } }",
      )
      .replace("nodes: 3", ""),
    "a.conf": "id = ${index}",
  });
  const { command, files } = containersOf(system).containerOf(place);
  t.same(command, { script: "mkdir /data\nexec serve $PORT 2\n" });
  t.equal(String(files["/a"]), "id = ${index}");
  t.equal(String(files["/b"]), "id = 2");
});

t.test("a file may override part of another one, and has its own name", async (t) => {
  const part = "extends: ./system.yaml\noperations: { get: { body: { serializable: true } } }\n";
  const system = read(t, { "system.yaml": etcd, "stale-reads.yaml": part }, "stale-reads.yaml");
  t.equal(system.name, "stale-reads");
  if (system.client.kind !== "http") return t.fail("expected requests");
  t.same(bodyOf(system.client.operations["get"], { key: "k1" }), {
    key: "azE=",
    serializable: true,
  });
});

t.test("a client container also gets the program's files outside its folder", async (t) => {
  const text = `{ system: log, image: log, port: 1, model: append-list, operations: [append, read],
  client: { command: python3 ../shared/client.py own.py, image: python } }`;
  const shared = { "client.py": "", "helper.py": "", "notes.txt": "" };
  const system = read(t, { log: { "system.yaml": text, "own.py": "" }, shared }, "log/system.yaml");

  t.same(containersOf(system).client?.outside, ["../shared/client.py", "../shared/helper.py"]);
});

t.test(
  "paths are relative to the file that names them, even if another file extends it",
  async (t) => {
    const base = `system: log
image: [{ build: ./image }]
port: 1
model: append-list
operations: [append, read]
client: { command: python3 client.py, image: { build: ./clients } }
files: { /a: ./a.conf }
`;
    const system = read(
      t,
      {
        log: { "system.yaml": base, "a.conf": "from log" },
        old: {
          "log-1.yaml": "extends: ../log/system.yaml\nfiles: { /b: b.conf }",
          "b.conf": "old",
        },
      },
      "old/log-1.yaml",
    );
    const folder = join(dirname(system.file), "..", "log");
    t.match(system.client, { folder });
    t.same(containersOf(system).images, [{ build: join(folder, "image") }]);
    t.same(containersOf(system).client, {
      images: [{ build: join(folder, "clients") }],
      folder,
      outside: [],
    });
    const { files } = containersOf(system).containerOf(place);
    t.same(Object.values(files).map(String), ["from log", "old"]);
  },
);

t.test("a mistake is reported with its location, the actual value and a remedy", async (t) => {
  const mistakes: readonly (readonly [string, string, RegExp])[] = [
    [
      "  put:\n",
      "  putt:\n",
      /system\.yaml:13:3: operations: the model versioned-kv has get, put, got putt; did you mean put\?/,
    ],
    [
      "--name ${node}",
      "--name ${D}",
      /system\.yaml:4:10: command: unknown variable `D`.* write \$D/,
    ],
    [
      "port: 2379",
      "port: 99999",
      /system\.yaml:3:7: port: expected an integer from 1 to 65535, got 99999/,
    ],
    ["model: versioned-kv", "model: kvv", /model: expected one of .*, got "kvv"/],
    [
      "model: versioned-kv",
      "model: mutex\nconsistency: session",
      /consistency: expected linearizable with model mutex \(a lock .*\), got "session"/,
    ],
    ["http: POST /v3/kv/txn", "http: /v3/kv/txn", /expected a method and a path such as GET/],
    ["http: POST /v3/kv/txn\n    body:", "tcp: PUT\n    body:", /put: `body` applies only to http/],
    ["http: POST /v3/kv/txn", 'tcp: "set k\\r\\nv"', /put: .* one line each.* client program/],
    ["http: POST /v3/kv/txn", "tcp: PUT", /put: a tcp request needs `ok`/],
    [
      "http: POST /v3/kv/txn",
      "ok: 'true'",
      /put: expected one of http .*, tcp, sql and redis, got none/,
    ],
    ["(3|8)", "(3|8", /fail: expected a regular expression/],
    ["port: 2379\n", "", /missing key port/],
    ["leader:", "files: { /x: ./none }\nleader:", /files: cannot read \.\/none/],
  ];
  for (const [from, to, message] of mistakes) {
    t.throws(() => read(t, { "system.yaml": etcd.replace(from, to) }), { message }, to);
  }
});

t.test("nodes may be services of a Compose file", async (t) => {
  const own = "system: own\ncompose: ./compose.yaml\nnodes: [db2, db1]\nport: 80\n";
  const model = `model: versioned-kv\n${etagOperations}`;
  const files = {
    "compose.yaml": "services: { db1: { image: one }, db2: { image: one, command: serve 2 } }",
    "system.yaml": own + model,
    "newer.yaml": "extends: ./system.yaml\nimage: two\n",
    "staging.yaml": "extends: ./system.yaml\nnodes: [http://10.0.0.1, http://10.0.0.2]\n",
    "both.yaml": `${own}command: serve\nenv: { A: 1 }\n${model}`,
    "count.yaml": own.replace("[db2, db1]", "3") + model,
    "absent.yaml": own.replace("db1", "db3") + model,
    "plain.yaml": own.replace("compose: ./compose.yaml", "image: one\nignore: [scale]") + model,
  };
  const system = read(t, files);
  t.match(system, { nodesDefault: 2, nodeCounts: [2], needsFiles: true });
  t.match(system.sources, [/system\.yaml$/, /compose\.yaml$/]);
  const plan = containersOf(system);
  t.same(plan.images, [{ name: "one" }]);
  t.same(plan.containerOf({ node: "n1", nodes: ["n1", "n2"], ip: "" }).command, ["serve", "2"]);
  t.same(containersOf(read(t, files, "newer.yaml")).images, [{ name: "two" }]);
  t.match(read(t, files, "staging.yaml").deployment, { addresses: { n2: {} } });
  t.throws(
    () => read(t, files, "both.yaml"),
    /:5:1: command: cannot be combined .*compose.*\n.*:6:1: env/,
  );
  t.throws(() => read(t, files, "count.yaml"), /:3:1: nodes: expected the services in/);
  t.throws(() => read(t, files, "absent.yaml"), /compose\.yaml:1:\d+: .* names db3, .* db1, db2/);
  t.throws(() => read(t, files, "plain.yaml"), /:3:1: ignore: applies only to a Compose file/);
});

t.test("a system has up to 50 nodes, and the error names that limit", async (t) => {
  const withNodes = (nodes: string): SystemFile =>
    read(t, { "system.yaml": `${etcd}nodes: ${nodes}` });
  const system = withNodes("50");
  t.equal(system.nodesDefault, 50);
  t.ok(system.nodeCounts.includes(9));
  t.throws(() => withNodes("51"), /nodes: expected a number from 1 to 50, .*got 51/);
  const addresses = Array.from({ length: 51 }, (_, at) => `http://127.0.0.1:${2000 + at}`);
  t.throws(() => withNodes(`[${addresses}]`), /nodes: expected .* a list of at most 50 /);
});
