import { type AddressInfo, createServer } from "node:net";
import type { Duplex } from "node:stream";
import t, { type Test } from "tap";
import { agentPort } from "../../agent/agent-protocol.ts";
import { openEngine } from "../engine/engine.ts";
import { serveEngine } from "../testing/serve-engine.ts";
import { findClientAddresses } from "./client-addresses.ts";
import { type Pod, type PodPlan, startHolder } from "./pod.ts";

const portsOf: PodPlan["portsOf"] = () => ({ client: 7000, ready: 7000 });
const boot = "1234abcd";
const engine = { address: "unix:///var/run/docker.sock", namedBy: "", tls: null };

/** A local port that sends one of `texts` on each connection, as a pod's agent does. */
async function speakingPort(t: Test, ...texts: string[]): Promise<number> {
  const server = createServer((socket) => socket.end(texts.shift() ?? ""));
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  t.teardown(() => server.close());
  return (server.address() as AddressInfo).port;
}

/** A pod at an address where nobody listens. */
function podWith(published: Pod["published"]): Pod {
  return { node: "n1", address: "127.0.0.99", published } as Pod;
}

t.test("clients use the published port if the pod responds there", async (t) => {
  // The forwarder drops the first connection.
  const agent = await speakingPort(t, "", boot);

  const { addresses, ready } = await findClientAddresses(
    [podWith({ client: 5, ready: 6, agent })],
    {
      boot,
      portsOf,
      engine,
    },
  );

  t.match(addresses, { n1: { host: "127.0.0.1", port: 5, forwarderMs: Number } });
  t.same(ready, { n1: { host: "127.0.0.1", port: 6 } });
});

t.test("a boot with unreachable nodes fails, and lists the addresses that it tried", async (t) => {
  const agent = await speakingPort(t, "somebody else");
  const pods = [podWith({ client: 5, ready: 6, agent })];

  await t.rejects(findClientAddresses(pods, { boot, portsOf, engine }), {
    code: "E_DOCKER",
    message: new RegExp(
      `cannot reach them at 127\\.0\\.0\\.99:\\d+ or 127\\.0\\.0\\.1:${agent}\\. Run`,
    ),
  });
});

/** Responds to the first request of the attach stream, as a pod's agent does. */
function attachAgent(socket: Duplex): void {
  socket.write("HTTP/1.1 101 UPGRADED\r\nConnection: Upgrade\r\nUpgrade: tcp\r\n\r\n");
  socket.on("end", () => socket.end());
  socket.on("data", (chunk: Buffer) => {
    if (!chunk.includes('"hello"')) return;
    const response = '{"id":1}\n';
    socket.write(Buffer.from([1, 0, 0, 0, 0, 0, 0, response.length]));
    socket.write(response);
  });
}

t.test("a pod waits for published ports that the engine reports late", async (t) => {
  const on = (port: number) => [{ HostIp: "127.0.0.1", HostPort: String(port) }];
  const reports = [
    null,
    { "7000/tcp": [], [`${agentPort}/tcp`]: null },
    { "7000/tcp": on(5), [`${agentPort}/tcp`]: on(0) },
    { "7000/tcp": on(5), [`${agentPort}/tcp`]: on(6) },
  ];
  const server = await serveEngine(t, ({ url = "" }, response) => {
    if (url.endsWith("/start")) return response.writeHead(204).end();
    const ports = url.endsWith("/json") ? reports.shift() : null;
    return response.end(
      JSON.stringify({ Id: "c", NetworkSettings: { Networks: {}, Ports: ports } }),
    );
  });
  server.on("upgrade", (_request, socket) => attachAgent(socket));
  const plan = {
    boot,
    portsOf,
    publishOn: "127.0.0.1",
    topology: { places: {} },
    hasOpenNetwork: true,
    agentCode: new Uint8Array(),
    nodeCode: null,
  } as PodPlan;

  const { agent, published } = await startHolder(openEngine(), plan, "n1");
  agent.close();

  t.same(published, { client: 5, ready: 5, agent: 6 });
});
