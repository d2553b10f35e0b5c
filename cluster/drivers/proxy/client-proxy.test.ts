import { createServer } from "node:http";
import { type AddressInfo, connect, createServer as createTcpServer } from "node:net";
import t, { type Test } from "tap";
import type { MessageLoss } from "../../interfaces/control.ts";
import type { Outcome } from "../../interfaces/node-env.ts";
import { createHttpRequester } from "../http-requester.ts";
import { startClientProxy } from "./client-proxy.ts";

type Proxied = {
  readonly ask: (timeoutMs?: number) => Promise<Outcome>;
  readonly lose: (loss: MessageLoss) => Promise<unknown>;
  /** Requests that reached the node. */
  readonly arrived: () => number;
  readonly stopNode: () => void;
  count(): Promise<unknown> | undefined;
};

async function startProxied(
  t: Test,
  seed: number,
  protocol: "http" | "any" = "http",
): Promise<Proxied> {
  let arrived = 0;
  const node = createServer((_request, response) => {
    arrived += 1;
    response.setHeader("content-length", 2);
    response.end("42");
  });
  await new Promise<void>((resolve) => node.listen(0, "127.0.0.1", resolve));
  const { port } = node.address() as AddressInfo;
  const targets = { n1: { host: "127.0.0.1", port } };
  const proxy = await startClientProxy({ targets, seed, protocol });
  const requester = createHttpRequester(proxy.addresses);
  const stopNode = (): void => {
    node.closeAllConnections();
    node.close();
  };
  t.teardown(async () => {
    requester.close();
    stopNode();
    await proxy.close();
  });
  return {
    arrived: () => arrived,
    count: () => proxy.count?.("n1"),
    stopNode,
    ask: (timeoutMs = 5000) =>
      new Promise((resolve) =>
        requester.request("n1", { method: "GET", path: "/" }, timeoutMs, resolve),
      ),
    lose: (loss) => proxy.lose("n1", loss),
  };
}

t.test("without loss, every request gets a response through the proxy", async (t) => {
  for (const protocol of ["http", "any"] as const) {
    const { ask, arrived } = await startProxied(t, 1, protocol);

    const outcomes = await Promise.all(Array.from({ length: 20 }, () => ask()));

    t.ok(outcomes.every((outcome) => outcome.kind === "response"));
    t.equal(arrived(), 20);
  }
});

t.test("a lost request never reaches the node, but the request of a lost reply does", async (t) => {
  const { ask, lose, arrived } = await startProxied(t, 1);

  await lose({ requestsPermille: 1000, repliesPermille: 0 });
  t.same(await ask(50), { kind: "lost", error: "timeout" });
  t.equal(arrived(), 0, "never forwarded");

  await lose({ requestsPermille: 0, repliesPermille: 1000 });
  t.same(await ask(1000), { kind: "lost", error: "timeout" });
  t.equal(arrived(), 1, "forwarded, and its reply swallowed");

  await lose({ requestsPermille: 0, repliesPermille: 0 });
  t.equal((await ask()).kind, "response", "zeros heal");
});

t.test("requests and replies of any protocol are lost, on reused connections", async (t) => {
  const { ask, lose, arrived, count } = await startProxied(t, 1, "any");
  t.equal((await ask()).kind, "response");

  await lose({ requestsPermille: 1000, repliesPermille: 0 });
  t.same(await ask(50), { kind: "lost", error: "timeout" });
  t.equal(arrived(), 1, "never forwarded");

  await lose({ requestsPermille: 0, repliesPermille: 1000 });
  t.match(await ask(), { kind: "lost", error: /reset|closed/i });
  t.equal(arrived(), 2, "carried out, and its connection reset");

  await lose({ requestsPermille: 0, repliesPermille: 0 });
  t.equal((await ask()).kind, "response", "zeros heal");
  t.same(await count(), { requests: 4, lost: 2 });
});

t.test(
  "the same seed loses the same number of requests, and another seed loses others",
  async (t) => {
    const arrivals = await Promise.all(
      [7, 7, 8].map(async (seed) => {
        const { ask, lose, arrived } = await startProxied(t, seed);
        await lose({ requestsPermille: 500, repliesPermille: 0 });
        await Promise.all(Array.from({ length: 100 }, () => ask(4000)));
        return arrived();
      }),
    );

    t.equal(arrivals[0], arrivals[1]);
    t.not(arrivals[0], arrivals[2]);
    t.ok(
      arrivals.every((arrived) => arrived > 20 && arrived < 80),
      String(arrivals),
    );
  },
);

t.test("a request to a node that refuses the connection is lost", async (t) => {
  const { ask, stopNode } = await startProxied(t, 1);
  t.equal((await ask()).kind, "response");
  stopNode();

  const outcomes = [await ask(), await ask()];

  t.ok(
    outcomes.every(({ kind }) => kind === "lost"),
    "the proxy accepted, so bytes may have left",
  );
});

t.test("the next command fails after the proxy exits, and closing twice is harmless", async (t) => {
  const proxy = await startClientProxy({ targets: {}, seed: 1, protocol: "any" });

  await proxy.close();
  await proxy.close();

  const loss = { requestsPermille: 0, repliesPermille: 0 };
  await t.rejects(proxy.lose("n1", loss), { code: "E_PROXY" });
});

t.test(
  "closing a connection without data can be lost too, and shows whether the node is up",
  async (t) => {
    const node = createTcpServer((socket) => socket.resume().on("error", () => undefined));
    await new Promise<void>((resolve) => node.listen(0, "127.0.0.1", resolve));
    const { port } = node.address() as AddressInfo;
    const targets = { n1: { host: "127.0.0.1", port } };
    const proxy = await startClientProxy({ targets, seed: 1, protocol: "any" });
    t.teardown(proxy.close);
    /** How a connection ends when no data is sent on it. */
    const goodbye = (timeoutMs = 10_000): Promise<string> =>
      new Promise((resolve) => {
        const { host = "", port = 0 } = proxy.addresses["n1"] ?? {};
        const socket = connect({ host, port, allowHalfOpen: true }, () => socket.end());
        socket.resume().on("end", () => resolve("answered"));
        socket.on("error", ({ code }: NodeJS.ErrnoException) => resolve(code ?? ""));
        socket.setTimeout(timeoutMs, () => {
          socket.destroy();
          resolve("silence");
        });
      });

    t.equal(await goodbye(), "answered");
    await proxy.lose("n1", { requestsPermille: 1000, repliesPermille: 0 });
    t.equal(await goodbye(50), "silence");
    await proxy.lose("n1", { requestsPermille: 0, repliesPermille: 1000 });
    t.equal(await goodbye(), "ECONNRESET");
    t.same(
      await proxy.count?.("n1"),
      { requests: 0, lost: 0 },
      "a port probe is no client traffic",
    );
    await proxy.lose("n1", { requestsPermille: 0, repliesPermille: 0 });
    await new Promise((resolve) => node.close(resolve));
    t.equal(await goodbye(), "ECONNRESET", "nobody is there");
    while ((await goodbye()) !== "ECONNREFUSED");
    node.listen(port, "127.0.0.1");
    while ((await goodbye()) !== "answered");
    await new Promise((resolve) => node.close(resolve));
  },
);
