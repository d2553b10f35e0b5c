import { once } from "node:events";
import { createServer, request } from "node:http";
import type { AddressInfo } from "node:net";
import t from "tap";
import { exchangeText } from "./exchange-text.ts";

t.test("a body arrives with every method", async (t) => {
  const server = createServer((received, response) => received.pipe(response));
  await once(server.listen(0, "127.0.0.1"), "listening");
  t.teardown(() => void server.close());
  const { port } = server.address() as AddressInfo;

  for (const method of ["POST", "DELETE", "GET", "OPTIONS"]) {
    const open = () => request({ host: "127.0.0.1", port, method, agent: false });
    t.has(await exchangeText(open, "größe", 30_000), { status: 200, text: "größe" }, method);
  }
});
