import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import t, { type Test } from "tap";
import type { SeenCall } from "../../interfaces/named-calls.ts";
import { startProxy } from "./testing/start-proxy.ts";

const host = "127.0.0.1";
const read = async (socket: Socket) => (await once(socket, "data"))[0].toString("latin1");

async function start(t: Test) {
  const server = createServer({ allowHalfOpen: true }, (socket) =>
    t.teardown(() => socket.destroy()),
  ).listen(0, host);
  t.teardown(() => server.close());
  await once(server, "listening");
  const serverPort = (server.address() as AddressInfo).port;
  const upstreams: Socket[] = [];
  const [proxy] = await Promise.all([
    startProxy(t, serverPort, (socket) => upstreams.push(socket)),
    once(server, "connection"),
  ]);
  function dial(): Socket {
    const caller = connect({ port: proxy.port, host, allowHalfOpen: true });
    t.teardown(() => caller.destroy());
    return caller.on("error", () => {});
  }
  async function open(): Promise<[caller: Socket, callee: Socket]> {
    return [dial(), (await once(server, "connection"))[0].on("error", () => {})];
  }
  return { proxy, server, serverPort, upstreams, dial, open };
}

t.test("a half-close waits for a held call, and leaves the other direction open", async (t) => {
  const { proxy, open } = await start(t);
  const [caller, callee] = await open();
  const disarm = proxy.arm("PING", "hold-before");
  caller.end("PING\r\n");
  await proxy.awaitHit();
  disarm();
  t.same(await Promise.all([read(callee), once(callee, "end")]), ["PING\r\n", []]);
  callee.end("+PONG\r\n");
  t.equal(await read(caller), "+PONG\r\n");
});

t.test(
  "a call in flight is pending, and an aim can hold the response on its connection",
  async (t) => {
    const { proxy, open } = await start(t);
    const [[first, firstCallee], [second, secondCallee]] = [await open(), await open()];
    first.write("PING\r\n");
    await read(firstCallee);
    second.write("PING\r\n");
    await read(secondCallee);
    const { pending = [] } = proxy.core.takeLog();
    t.match(pending, [{ name: "PING" }, { name: "PING" }]);

    const { caller, callee, name, connection } = pending[1] as SeenCall;
    const aim = { caller, callee, name, connection, occurrence: 1, fault: "hold-after" } as const;
    proxy.core.setAim(aim, true);
    firstCallee.write("+PONG\r\n");
    t.equal(await read(first), "+PONG\r\n");
    secondCallee.write("+PONG\r\n");
    await proxy.awaitHit();
    t.same([second.bytesRead, proxy.core.takeLog().pending], [0, []]);
    proxy.core.setAim(aim, false);
    t.equal(await read(second), "+PONG\r\n");
  },
);

t.test("a gate holds each connection on its own, whatever happens to the aim", async (t) => {
  const { proxy, open } = await start(t);
  const [[first, firstCallee], [second, secondCallee]] = [await open(), await open()];
  async function pause(caller: Socket): Promise<SeenCall> {
    caller.write("PING\r\n");
    for (; ; await sleep(1)) {
      const call = proxy.core.takeLog().calls.find(({ hit }) => hit === "paused");
      if (call) return call;
    }
  }
  first.write("PING\r\n");
  await read(firstCallee);
  const { pending = [] } = proxy.core.takeLog();
  const { caller, callee, name, connection } = pending[0] as SeenCall;
  const gate = { caller, callee, name, occurrence: 1, fault: "hold-before", isGate: true } as const;
  proxy.core.setAim(gate, true);
  await pause(first);
  proxy.arm("PING", "reset-before")();
  await pause(second);
  proxy.core.setAim({ ...gate, connection }, false);
  await read(firstCallee);
  await pause(first);
  t.same([firstCallee.bytesRead, secondCallee.bytesRead], [12, 0]);

  proxy.arm("PING", "hold-before");
  proxy.core.setAim(gate, false);
  await Promise.all([read(firstCallee), read(secondCallee)]);
  first.write("PING\r\n");
  await proxy.awaitHit();
  t.same([firstCallee.bytesRead, secondCallee.bytesRead], [18, 6]);
});

t.test("a reset is an RST, and a close is a FIN", async (t) => {
  const { proxy, open } = await start(t);
  for (const [fault, ending] of [
    ["reset-after", "ECONNRESET"],
    ["close-after", "FIN"],
  ] as const) {
    const [caller, callee] = await open();
    proxy.arm("PING", fault);
    caller.write("PING\r\n");
    await read(callee);
    callee.write("+PONG\r\n");
    t.equal(
      await once(caller.resume(), "end").then(
        () => "FIN",
        ({ code }) => code,
      ),
      ending,
    );
    t.equal(caller.bytesRead, 0);
  }
});

t.test("a caller that does not read slows the callee down", async (t) => {
  const { open, upstreams } = await start(t);
  const [caller, callee] = await open();
  const megabyte = Buffer.alloc(1_000_000);
  const isPaused = () => upstreams[0]?.isPaused();
  while (!isPaused() && callee.bytesWritten < 200e6) {
    if (!callee.writableNeedDrain) callee.write(megabyte);
    await sleep(1);
  }
  t.ok(isPaused());
  callee.end();
  await once(caller.resume(), "end");
  t.equal(caller.bytesRead, callee.bytesWritten);
});

t.test("the port refuses connections while the callee is down", async (t) => {
  const { server, serverPort, dial } = await start(t);
  server.close();
  await t.rejects(read(dial()), { code: "ECONNRESET" });
  await t.rejects(read(dial()), { code: "ECONNREFUSED" });
  const late = await startProxy(t, serverPort);
  await t.rejects(read(connect(late.port, host)), { code: "ECONNREFUSED" }, "also at first");
  server.listen(serverPort, host);
  while (!(await once(dial(), "connect").catch(() => false))) await sleep(10);
});

t.test("TLS is declined until a client hangs up for that", async (t) => {
  const { proxy, open } = await start(t);
  const sslRequest = Buffer.from("0000000804d2162f", "hex");
  const [first, firstCallee] = await open();
  first.write(sslRequest);
  t.equal(await read(first), "N");
  first.end();
  await once(firstCallee.resume(), "end");
  const [second, callee] = await open();
  second.write(sslRequest);
  callee.once("data", () => callee.write("S"));
  t.equal(await read(second), "S");
  t.match(proxy.core.takeLog().opaque, [{ reason: "it uses TLS" }]);
});

t.test(
  "a hang-up at the question for the password asks for TLS, unless it ends a check",
  async (t) => {
    const { open } = await start(t);
    const sslRequest = Buffer.from("0000000804d2162f", "hex");
    for (const name of ["pg_isready", "channel binding"]) {
      const [caller, callee] = await open();
      caller.write(sslRequest);
      t.equal(await read(caller), "N");
      const settings = `\0\x03\0\0application_name\0${name}\0\0`;
      caller.write(`\0\0\0${String.fromCharCode(settings.length + 4)}${settings}`);
      await read(callee);
      callee.write("R\0\0\0\x08\0\0\0\x0a");
      await read(caller);
      caller.end();
      await once(callee.resume(), "end");
    }
    const [caller, callee] = await open();
    caller.write(sslRequest);
    callee.once("data", () => callee.write("S"));
    t.equal(await read(caller), "S");
  },
);
