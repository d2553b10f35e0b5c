import { once } from "node:events";
import { connect, createServer } from "node:net";
import { Transform } from "node:stream";
import { setTimeout as sleep } from "node:timers/promises";
import t from "tap";
import { LocalPort } from "./local-port.ts";
import { requireServices } from "./open-relay.ts";
import { Tunnel } from "./tunnel.ts";

async function listen(t, onSocket) {
  const server = createServer({ allowHalfOpen: true }, (socket) =>
    onSocket(socket.on("error", () => {})),
  );
  await once(server.listen(0, "127.0.0.1"), "listening");
  t.teardown(() => server.close());
  return { server, host: "127.0.0.1", port: server.address().port };
}

/** Returns the port, and a function that sends a text and resolves with the response or the error's code. */
async function openPort(t, target) {
  const transform = (chunk, _, done) => setImmediate(done, null, chunk);
  const [up, down] = [new Transform({ transform }), new Transform({ transform })];
  new Tunnel(up, down, "relay");
  const port = new LocalPort(new Tunnel(down, up, "host"), target);
  const address = await port.open();
  t.teardown(() => port.close());
  t.teardown(() => up.destroy());
  const send = (text, how = "end") => {
    const socket = connect(address);
    socket[how](text);
    return socket.toArray().then(
      (chunks) => chunks.join(""),
      ({ code }) => code,
    );
  };
  const untilOpen = async () => {
    while ((await send("")) === "ECONNREFUSED") await sleep(10);
  };
  await untilOpen();
  return { port, send, untilOpen };
}

t.test("a port refuses connections while its pod does, and follows the replacement", async (t) => {
  let pod = await listen(t, (socket) => socket.pipe(socket));
  const { port, send, untilOpen } = await openPort(t, () => pod);
  const large = "x".repeat(1_000_000);
  t.ok((await send(large)) === large);

  pod.server.close();
  await port.check();
  t.equal(await send("put"), "ECONNREFUSED");

  pod = await listen(t, (socket) => socket.resume().end("new"));
  await untilOpen();
  t.equal(await send("put"), "new");
});

t.test("a server's close reaches a client that sends nothing more", async (t) => {
  const pod = await listen(t, (socket) => socket.resume().end("rejected"));
  const { send } = await openPort(t, () => pod);

  t.equal(await send("put", "write"), "rejected");
});

t.test("a reset stays a reset", async (t) => {
  const pod = await listen(t, (socket) =>
    socket.on("data", () => socket.resetAndDestroy()).on("end", () => socket.end()),
  );
  const { send } = await openPort(t, () => pod);

  t.equal(await send("put", "write"), "ECONNRESET");
});

t.test("a Service that cannot spread the clients is refused", async (t) => {
  const plan = { services: { kv: { name: "kv", port: null, place: "system.yaml:3:1" } } };
  const check = (own) => () => {
    const spec = { clusterIP: "10.0.0.1", ports: [{ port: 80 }], ...own };
    requireServices({ plan, view: { all: () => [{ metadata: { name: "kv" }, spec }] } });
  };

  t.doesNotThrow(check({ sessionAffinity: "None" }));
  t.throws(check({ sessionAffinity: "ClientIP" }), /system.yaml:3:1: .*sessionAffinity/);
  t.throws(check({ clusterIP: "None" }), /no cluster IP/);
});
