import { once } from "node:events";
import { type AddressInfo, connect, createServer } from "node:net";
import { setTimeout } from "node:timers/promises";
import t from "tap";
import { startLinkProxy } from "./link-proxy.ts";

t.test("on a two-way connection, a cut blocks only its own direction", async (t) => {
  const server = createServer().listen(0, "127.0.0.1");
  await once(server, "listening");
  const target = { host: "127.0.0.1", port: (server.address() as AddressInfo).port };
  const [forth, back] = [
    { from: "n1", to: "n2" },
    { from: "n2", to: "n1" },
  ];
  const proxy = await startLinkProxy([{ ...forth, target }], { isTwoWay: true });
  await proxy.cut([back]);
  const asker = connect(proxy.address(forth));
  const [asked] = await once(server, "connection");
  t.teardown(async () => {
    asker.destroy();
    asked.destroy();
    server.close();
    await proxy.close();
  });

  t.equal(await proxy.isUsed(), false, "a connection without data is a probe");
  asker.write("question");
  t.equal(String(await once(asked, "data")), "question");
  t.equal(await proxy.isUsed(), true);
  asked.write("answer");
  const answer = once(asker, "data").then(String);
  t.equal(await Promise.race([answer, setTimeout(200, "silence")]), "silence");
  await proxy.join([back]);
  t.equal(await answer, "answer");
});
