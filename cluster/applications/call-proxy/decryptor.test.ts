import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";
import { connect as connectTls, TLSSocket } from "node:tls";
import { generate } from "selfsigned";
import t, { type Test } from "tap";
import { startProxy } from "./testing/start-proxy.ts";

const host = "127.0.0.1";
const generated = "MySQL_Server_8.4.2_Auto_Generated_CA_Certificate";
const own = "Whitewater call proxy";
const packet = (sequence: number, body: string) =>
  Buffer.concat([Buffer.of(body.length, 0, 0, sequence), Buffer.from(body, "latin1")]);
const greeting = packet(0, `\n8${"\0".repeat(14)}\x01\x08${"\0".repeat(16)}`);
const ok = packet(3, "\0\0\0\x02\0\0\0");
const query = packet(0, "\x03DELETE FROM a");

/** A MySQL server that offers TLS, and accepts everything after it. */
async function start(t: Test, issuer: string) {
  const subject = [{ name: "commonName", value: issuer }];
  const { cert, private: key } = await generate(subject, { algorithm: "sha256" });
  const server = createServer(async (socket) => {
    t.teardown(() => socket.destroy());
    socket.on("error", () => {}).write(greeting);
    socket.once("readable", () => {
      if (socket.read(36) === null) return;
      const secured = new TLSSocket(socket, { isServer: true, cert, key });
      secured.on("error", () => {}).on("data", () => secured.write(ok));
    });
  }).listen(0, host);
  t.teardown(() => server.close());
  await once(server, "listening");
  const proxy = await startProxy(t, (server.address() as AddressInfo).port);
  async function dial(): Promise<Socket> {
    const socket = connect(proxy.port, host);
    t.teardown(() => socket.destroy());
    t.same((await once(socket, "data"))[0], greeting, "the greeting still offers TLS");
    return socket;
  }
  async function logIn({ verifies = false, isMariadb = false } = {}) {
    const socket = await dial();
    const login = `${isMariadb ? "\0" : "\x01"}\x08${"\0".repeat(30)}`;
    socket.write(packet(1, login));
    const trust = { ca: cert, checkServerIdentity: () => undefined };
    const client = connectTls({ socket, rejectUnauthorized: verifies, ...trust });
    client.write(packet(2, login));
    await once(client, "data");
    return { client, issuer: client.getPeerCertificate().issuer.CN };
  }
  return { proxy, dial, logIn };
}

t.test("calls are read and failed through TLS, also after checks of the port", async (t) => {
  const { proxy, dial, logIn } = await start(t, generated);
  for (let count = 0; count < 3; count++) await once((await dial()).end(), "close");
  const { client } = await logIn();
  client.write(query);
  t.same((await once(client, "data"))[0], ok);
  const { calls, opaque } = proxy.core.takeLog();
  t.match([calls, opaque], [[{ text: "DELETE FROM a" }], { length: 0 }]);

  const disarm = proxy.arm(calls[0]?.name ?? "", "hold-before");
  client.write(query);
  await proxy.awaitHit();
  disarm();
  await once(client, "data");
  proxy.arm(calls[0]?.name ?? "", "reset-after");
  client.write(query);
  await t.rejects(once(client, "data"), { code: "ECONNRESET" });
});

t.test("a certificate that a client may verify reaches that client", async (t) => {
  const configured = await start(t, "Company CA");
  t.equal((await configured.logIn({ verifies: true })).issuer, "Company CA");
  t.match(configured.proxy.core.takeLog().opaque, [{ reason: /may verify.*sslMode=DISABLED/ }]);
  const mariadb = await start(t, "MariaDB Server");
  t.equal((await mariadb.logIn({ isMariadb: true })).issuer, "MariaDB Server");
  t.equal((await mariadb.logIn()).issuer, own);
});

t.test("a client that verifies a generated certificate gets it after one failure", async (t) => {
  const { logIn } = await start(t, generated);
  await t.rejects(logIn({ verifies: true }), /self.signed/);
  t.equal((await logIn({ verifies: true })).issuer, generated);
});
