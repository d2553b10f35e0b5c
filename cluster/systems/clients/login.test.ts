import { join } from "node:path";
import { models } from "porcupine-ts";
import t from "tap";
import { hideSecrets } from "../../interfaces/secrets/secrets.ts";
import type { Completion } from "../../interfaces/system.ts";
import { readSystem } from "../read-system.ts";
import { listen } from "../testing/etag-store.ts";
import { requestClient } from "../testing/request-client.ts";
import { RunClients } from "./run-clients.ts";

const system = `system: guarded
image: guarded
port: 8080
auth:
  http: POST /login
  headers: { X-Asked: "\${address}" }
  body: { name: root, password: "\${secret.GUARDED_PASSWORD}" }
  token: "\${body.token}"
headers: { Authorization: "Bearer \${token}", X-Key: "\${secret.GUARDED_PASSWORD}" }
model: register
operations:
  read: { http: "GET /\${key}" }
fail: [^401]
`;

t.test("clients log in once, and again when the store has forgotten their token", async (t) => {
  process.env["GUARDED_PASSWORD"] = "correct-horse";
  t.teardown(() => delete process.env["GUARDED_PASSWORD"]);
  const logIns: string[] = [];
  let valid = "";
  const port = await listen(t, ({ url, headers }, response, body) => {
    if (url === "/login") {
      logIns.push(`${headers["x-asked"]} ${body}`);
      valid = `token-of-login-${logIns.length}`;
      return void response.end(JSON.stringify({ token: valid }));
    }
    const isKnown = headers.authorization === `Bearer ${valid}`;
    response.writeHead(isKnown && headers["x-key"] === "correct-horse" ? 200 : 401).end("");
  });
  const file = join(t.testdir({ "system.yaml": system }), "system.yaml");
  const clients = new RunClients(readSystem(file, new Map(Object.entries(models))), {
    addresses: { n1: { host: "127.0.0.1", port } },
  } as unknown as ConstructorParameters<typeof RunClients>[1]);
  t.teardown(() => clients.end());
  const [one, other] = [0, 1].map((number) =>
    clients.open({
      name: `client-${number}`,
      number,
      home: "n1",
      route: "pinned",
      timeoutMs: 10_000,
    }),
  );
  const read = (client: typeof one): Promise<Completion> =>
    new Promise((resolve) => client?.invoke({ f: "read", key: "k" }, resolve));

  t.match(await Promise.all([read(one), read(other)]), [{ type: "ok" }, { type: "ok" }]);
  t.same(logIns, ['n1:8080 {"name":"root","password":"correct-horse"}']);
  t.equal(hideSecrets("token-of-login-1"), "***");

  valid = "another";
  t.match(await read(one), { type: "fail", error: /^401/ });
  t.match(await read(other), { type: "ok" });
  t.equal(logIns.length, 2);
});

t.test("a login that a follower declines goes to the next node, and shows no token", async (t) => {
  process.env["GUARDED_PASSWORD"] = "correct-horse";
  t.teardown(() => delete process.env["GUARDED_PASSWORD"]);
  const bodies = ["0123456789abcdef01234567", '{"token":"from-the-leader"}'];
  const follower = await listen(
    t,
    ({ url }, response) => void response.writeHead(url === "/login" ? 400 : 200).end(),
  );
  const leader = await listen(t, (_, response) => void response.end(bodies.shift()));
  const file = join(t.testdir({ "system.yaml": system }), "system.yaml");
  const clients = new RunClients(readSystem(file, new Map(Object.entries(models))), {
    addresses: {
      n1: { host: "127.0.0.1", port: follower },
      n2: { host: "127.0.0.1", port: leader },
    },
  } as never);
  const client = clients.open({
    name: "",
    number: 0,
    home: "n1",
    route: "pinned",
    timeoutMs: 10_000,
  });
  t.teardown(() => client.close());
  const read = () => new Promise((resolve) => client.invoke({ f: "read", key: "k" }, resolve));

  t.match(await read(), { error: /The response was 200 \*\*\*$/ });
  t.match(await read(), { type: "ok" });
});

t.test("a login skips a stopped node, which may also be the only one to accept it", async (t) => {
  const keys = `auth: { http: POST /login, token: "\${body.token}" }
headers: { Authorization: "Bearer \${token}" }
model: register
operations: { read: { http: "GET /\${key}" } }`;
  const follower = await listen(
    t,
    ({ url }, response) => void response.writeHead(url === "/login" ? 400 : 200).end(),
  );
  const leader = await listen(t, (_, response) => void response.end('{"token":"of-the-leader"}'));

  t.match(await requestClient(t, keys, [follower, 1, leader])("read"), { type: "ok" });
  t.match(await requestClient(t, keys, [follower, 1, follower])("read"), {
    error: /login failed: ECONNREFUSED/,
  });
});
