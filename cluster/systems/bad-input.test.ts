import { once } from "node:events";
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer as createHttpsServer } from "node:https";
import { type AddressInfo, createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import t, { type Test } from "tap";
import { run } from "../cli/library.ts";
import { errorExitCode } from "../cli/terminal/errors.ts";
import { etagOperations } from "./testing/etag-store.ts";
import { writeCertificates } from "./testing/write-certificates.ts";

const composed = `system: store
compose: ./compose.yaml
nodes: [db1, db2]
port: 8080
model: versioned-kv
${etagOperations}`;

/** Runs these files and returns the rejection. Nothing boots, and there is no verdict. */
async function refusalOf(
  t: Test,
  folder: string,
): Promise<{ readonly code: number; readonly message: string }> {
  const before = readdirSync(folder);
  const out = join(folder, "run");
  const error = await run(join(folder, "system.yaml"), { duration: "1s", out }).then(
    ({ sentence }) => new Error(`it ended with a verdict: ${sentence}`),
    (error: Error) => error,
  );
  rmSync(out, { recursive: true, force: true });
  t.same(readdirSync(folder), before, "the user's folder is as it was");
  return { code: errorExitCode(error), message: error.message };
}

t.test("a Compose file that needs a missing .env is reported with its line", async (t) => {
  const service = "{ image: 'store:$STORE_TAG_OF_NOBODY' }";
  const text = `services:\n  db1: ${service}\n  db2: { image: store, env_file: .env }\n`;
  const folder = t.testdir({ "system.yaml": composed, "compose.yaml": text });
  const { code, message } = await refusalOf(t, folder);
  t.equal(code, 64);
  t.match(message, /compose\.yaml:2:\d+: the variable STORE_TAG_OF_NOBODY has no value.*\.env/);
  t.match(message, /compose\.yaml:3:\d+: .*cannot read .*\.env/);
});

t.test("a Compose file that mounts a socket such as the engine's is refused", async (t) => {
  // The path of a socket may have 107 characters.
  const folder = mkdtempSync(join(tmpdir(), "socket-"));
  t.teardown(() => rmSync(folder, { recursive: true }));
  const server = createServer().listen(join(folder, "engine.sock"));
  t.teardown(() => server.close());
  await once(server, "listening");
  const text = `services:
  db1: { image: store, volumes: ["${folder}/engine.sock:/var/run/docker.sock"] }
  db2: { image: store }
`;
  const files = t.testdir({ "system.yaml": composed, "compose.yaml": text });
  const { code, message } = await refusalOf(t, files);
  t.equal(code, 64);
  t.match(message, /compose\.yaml:2:\d+: volumes: .*engine\.sock is a socket/);
});

t.test("two nodes on one fixed address are refused, with both names", async (t) => {
  const text = `services:
  db1: { image: store, networks: { ring: { ipv4_address: 10.99.0.2 } } }
  db2: { image: store, networks: { ring: { ipv4_address: 10.99.0.2 } } }
networks: { ring: { ipam: { config: [{ subnet: 10.99.0.0/24 }] } } }
`;
  const folder = t.testdir({ "system.yaml": composed, "compose.yaml": text });
  const { code, message } = await refusalOf(t, folder);
  t.equal(code, 64);
  t.match(message, /compose\.yaml:3:\d+: ipv4_address: db2 and db1 both have 10\.99\.0\.2/);
});

t.test("an expired certificate is reported, whether it is the client's or a node's", async (t) => {
  const folder = t.testdir({});
  writeCertificates(folder, "old.pem");
  const [key, cert] = ["key.pem", "old.pem"].map((name) => readFileSync(join(folder, name)));
  const server = createHttpsServer({ key, cert }, (_, response) => response.end("here"));
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  t.teardown(() => server.close());
  const { port } = server.address() as AddressInfo;
  const write = (ca: string): void =>
    writeFileSync(
      join(folder, "system.yaml"),
      `system: store
nodes: [https://127.0.0.1:${port}]
tls: { ca: ${ca}, name: localhost }
model: versioned-kv
${etagOperations}`,
    );

  write("old.pem");
  const ours = await refusalOf(t, folder);
  t.equal(ours.code, 64);
  t.match(ours.message, /system\.yaml:3:\d+: tls\.ca: old\.pem expired on /);

  write("good.pem");
  const theirs = await refusalOf(t, folder);
  t.equal(theirs.code, 69);
  t.match(theirs.message, /system\.yaml:3:1: .*n1 .*\(certificate has expired\)/);
});
