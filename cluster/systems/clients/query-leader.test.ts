import { once } from "node:events";
import { type AddressInfo, createServer } from "node:net";
import { join } from "node:path";
import { models } from "porcupine-ts";
import t from "tap";
import { readSystem } from "../read-system.ts";
import { listen } from "../testing/etag-store.ts";
import { Connections } from "./connections.ts";
import { queryLeader } from "./query-leader.ts";

const queue = `system: s
image: s
port: 1
model: queue
operations:
  enqueue: { http: POST /put, body: "\${value}" }
  dequeue: { http: POST /take }
`;

t.test("a node counts as responding, however long its response is", async (t) => {
  const port = await listen(t, (_request, response) => {
    response.writeHead(200);
    response.write("and so on");
  });
  const get = queue
    .replace("queue", "register")
    .replace(/ {2}enqueue.*\n.*\n/, "  read: { http: GET / }\n");
  const file = join(t.testdir({ "system.yaml": get }), "system.yaml");
  const system = readSystem(file, new Map(Object.entries(models)));
  const connections = new Connections();
  t.teardown(() => connections.close());
  const address = { host: "127.0.0.1", port };
  const asked = await queryLeader(system, { connections, node: "n1", address, timeoutMs: 2_000 });
  t.same(asked, { kind: "answers", status: {} });
});

t.test("a store without reads is probed without removing any data from it", async (t) => {
  const asked: unknown[] = [];
  const port = await listen(t, ({ url }, response) => {
    asked.push(url);
    response.end();
  });
  const file = join(t.testdir({ "system.yaml": queue }), "system.yaml");
  const system = readSystem(file, new Map(Object.entries(models)));
  const connections = new Connections();
  const place = {
    connections,
    node: "n1",
    address: { host: "127.0.0.1", port },
    timeoutMs: 10_000,
  };

  t.same(await queryLeader(system, place), { kind: "answers", status: {} });
  t.same(asked, []);
});

t.test("a node that accepts connections but never responds is silent, also with TLS", async (t) => {
  const server = createServer().listen(0, "127.0.0.1");
  await once(server, "listening");
  const { port } = server.address() as AddressInfo;
  const connections = new Connections({ ca: null, cert: null, key: null, nameOf: () => "n1" });
  t.teardown(() => connections.close());
  t.teardown(() => server.close());
  const text = `tls: true
system: s
image: s
port: 1
model: register
operations: { read: { http: GET / } }
`;
  const file = join(t.testdir({ "system.yaml": text }), "system.yaml");
  const system = readSystem(file, new Map(Object.entries(models)));
  const address = { host: "127.0.0.1", port };
  const asked = await queryLeader(system, { connections, node: "n1", address, timeoutMs: 300 });
  t.same(asked, { kind: "silent" });
});

t.test("a response that `leader` cannot interpret is kept, with that key's location", async (t) => {
  const port = await listen(t, (_request, response) => response.writeHead(404).end("no such page"));
  const text = `${queue}leader: { http: GET /status, isLeader: "\${body.header.leads}" }\n`;
  const file = join(t.testdir({ "system.yaml": text }), "system.yaml");
  const system = readSystem(file, new Map(Object.entries(models)));
  const connections = new Connections();
  t.teardown(() => connections.close());
  const address = { host: "127.0.0.1", port };
  t.match(await queryLeader(system, { connections, node: "n1", address, timeoutMs: 10_000 }), {
    kind: "silent",
    unread: "404 no such page",
    place: /system\.yaml:8:1$/,
  });
});
