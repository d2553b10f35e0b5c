import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createServer } from "node:https";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import t from "tap";
import { Connections } from "./connections.ts";

const folder = t.testdir({});
const request = { method: "GET", path: "/", headers: {}, body: null };

/** A node with a self-signed certificate. */
async function startNode(name: string) {
  const [key, cert] = [join(folder, `${name}.key`), join(folder, `${name}.pem`)];
  const kind = "req -x509 -nodes -newkey ec -pkeyopt ec_paramgen_curve:prime256v1".split(" ");
  const files = ["-keyout", key, "-out", cert, "-days", "2"];
  const names = ["-subj", `/CN=${name}`, "-addext", `subjectAltName=DNS:${name}`];
  execFileSync("openssl", [...kind, ...files, ...names], { stdio: "ignore" });
  const server = createServer({ key: readFileSync(key), cert: readFileSync(cert) });
  server.on("request", (_, response) => response.end("here"));
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  t.teardown(() => server.close());
  const { port } = server.address() as AddressInfo;
  return { address: { host: "127.0.0.1", port }, ca: readFileSync(cert) };
}

t.test("a node is trusted by its certificate, regardless of its address", async (t) => {
  const { address, ca } = await startNode("n1");
  for (const [trusted, name, outcome] of [
    [ca, "n1", { kind: "answer", status: 200, text: "here" }],
    [ca, "n2", { kind: "not-sent", error: /n2\. is not in the cert's altnames/ }],
    [null, "n1", { kind: "not-sent", error: "self-signed certificate" }],
  ] as const) {
    const tls = { ca: trusted, cert: null, key: null, nameOf: () => name };
    const connections = new Connections(tls);
    t.match(await connections.exchange("n1", address, request, 10_000), outcome);
    connections.close();
  }
});
