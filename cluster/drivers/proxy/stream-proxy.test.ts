import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Server, type Socket } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import t from "tap";
import { createStreamProxy } from "./stream-proxy.ts";

async function listen(server: Server): Promise<{ host: string; port: number }> {
  await once(server.listen(0, "127.0.0.1"), "listening");
  return { host: "127.0.0.1", port: (server.address() as AddressInfo).port };
}

t.test("a client that does not read holds back the node, and later gets everything", async (t) => {
  // Far more than the kernel's buffers of both connections hold.
  const bytes = 96 * 2 ** 20;
  const node = createServer();
  const proxy = createStreamProxy(await listen(node), () => ({
    isRequestLost: false,
    isReplyLost: false,
  }));
  const client = connect(await listen(proxy));
  t.teardown(() => [node.close(), proxy.close(), client.destroy()]);
  const [stream] = (await once(node, "connection")) as [Socket];

  stream.end(Buffer.alloc(bytes));
  await Promise.race([once(stream, "finish"), sleep(1000)]);
  t.notOk(stream.writableFinished);
  let received = 0;
  for await (const chunk of client) received += chunk.length;
  t.equal(received, bytes);
});
