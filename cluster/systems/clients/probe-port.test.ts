import { once } from "node:events";
import { type AddressInfo, createServer, type Server, type Socket } from "node:net";
import t, { type Test } from "tap";
import { startClientProxy } from "../../drivers/proxy/client-proxy.ts";
import { createStreamProxy } from "../../drivers/proxy/stream-proxy.ts";
import type { Address } from "../../interfaces/node-env.ts";
import { probePort } from "./probe-port.ts";

const patientMs = 10_000;

async function listen(t: Test, server: Server): Promise<Address> {
  server.on("connection", (socket) => t.teardown(() => socket.destroy()));
  t.teardown(() => server.close());
  await once(server.listen(0, "127.0.0.1"), "listening");
  return { host: "127.0.0.1", port: (server.address() as AddressInfo).port };
}

/** A server that calls `onEnd` when a client has closed its side of a connection. */
function serverThat(onEnd: (socket: Socket) => void): Server {
  return createServer({ allowHalfOpen: true }, (socket) => {
    socket.on("error", () => undefined).on("end", () => onEnd(socket));
  });
}

function proxyTo(t: Test, address: Address): Promise<Address> {
  const noLoss = { isRequestLost: false, isReplyLost: false };
  return listen(
    t,
    createStreamProxy(address, () => noLoss),
  );
}

t.test("a server that closes or resets a closed connection is up", async (t) => {
  for (const method of ["end", "resetAndDestroy"] as const) {
    const server = serverThat((socket) => socket[method]());
    const address = await listen(t, server);
    t.equal(await probePort(address, patientMs), "answers", method);
    t.equal(await probePort(await proxyTo(t, address), patientMs), "answers", `${method}, proxied`);
  }
});

t.test("a frozen server is silent, also behind the proxy", async (t) => {
  const frozen = serverThat(() => undefined);
  const address = await listen(t, frozen);
  t.equal(await probePort(address, 100), "silent");
  t.equal(await probePort(await proxyTo(t, address), 100), "silent");
});

t.test("a reset from a server that dies during the probe does not count as up", async (t) => {
  const server = serverThat((socket) => {
    server.close();
    socket.resetAndDestroy();
  });
  t.equal(await probePort(await listen(t, server), patientMs), "refused");
});

t.test("a dead node behind a slow forwarder does not count as up", async (t) => {
  const forwarder = createServer({ allowHalfOpen: true }, (socket) => {
    setTimeout(() => socket.end(), 40);
  });
  const address = { ...(await listen(t, forwarder)), forwarderMs: 1_000 };
  t.equal(await probePort(address, patientMs), "refused");

  const proxy = await startClientProxy({ targets: { n1: address }, seed: 1, protocol: "any" });
  t.teardown(proxy.close);
  t.equal(await probePort(proxy.addresses["n1"] as Address, patientMs), "refused", "proxied");
});
