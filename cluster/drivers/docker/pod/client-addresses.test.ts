import { type AddressInfo, createServer } from "node:net";
import t, { type Test } from "tap";
import { findClientAddresses } from "./client-addresses.ts";
import type { Pod } from "./pod.ts";

const boot = "1234abcd";
const engine = { address: "unix:///var/run/docker.sock", namedBy: "", tls: null };

/** A port of this machine at which somebody says `text`, as a pod's agent does. */
async function speakingPort(t: Test, text: string): Promise<number> {
  const server = createServer((socket) => socket.end(text));
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  t.teardown(() => server.close());
  return (server.address() as AddressInfo).port;
}

/** A pod at an address where nobody listens. */
function podWith(published: Pod["published"]): Pod {
  return { node: "n1", address: "127.0.0.99", published } as Pod;
}

t.test("clients take the published port when its pod answers there", async (t) => {
  const agent = await speakingPort(t, boot);

  const { addresses, ready } = await findClientAddresses(
    [podWith({ client: 5, ready: 6, agent })],
    {
      boot,
      port: 7000,
      engine,
    },
  );

  t.same(addresses, { n1: { host: "127.0.0.1", port: 5 } });
  t.same(ready, { n1: { host: "127.0.0.1", port: 6 } });
});

t.test("a boot whose nodes cannot be reached says so, and where it looked", async (t) => {
  const agent = await speakingPort(t, "somebody else");
  const pods = [podWith({ client: 5, ready: 6, agent })];

  await t.rejects(findClientAddresses(pods, { boot, port: 7000, engine }), {
    code: "E_DOCKER",
    message: new RegExp(
      `cannot reach them at 127\\.0\\.0\\.99:\\d+ or 127\\.0\\.0\\.1:${agent}: run`,
    ),
  });
});
