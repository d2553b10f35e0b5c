import { join } from "node:path";
import { models } from "porcupine-ts";
import t, { type Test } from "tap";
import type { Completion, Invocation, Route } from "../../interfaces/system.ts";
import { readSystem } from "../read-system.ts";
import type { SystemClient, SystemFile } from "../system-file.ts";
import { type Answer, etagOperations, etagStore, listen } from "../testing/etag-store.ts";
import { openHttpClient } from "./open-http-client.ts";
import { VersionNumbers } from "./version-numbers.ts";

type HttpClient = Extract<SystemClient, { readonly kind: "http" }>;
const head = "system: s\nimage: s\nport: 1\nmodel: versioned-kv\n";

type Ask = (f: string, value?: unknown) => Promise<Completion>;

function clientOf(
  t: Test,
  ports: Readonly<Record<string, number>>,
  { route = "follow", ...changes }: Partial<SystemFile> & { readonly route?: Route } = {},
): Ask {
  const file = join(t.testdir({ "s.yaml": `${head}${etagOperations}` }), "s.yaml");
  const system = { ...readSystem(file, new Map(Object.entries(models))), ...changes };
  const addresses = Object.entries(ports).map(([node, port]) => [
    node,
    { host: "127.0.0.1", port },
  ]);
  const client = openHttpClient(system, system.client as HttpClient, {
    addresses: Object.fromEntries(addresses),
    nodes: Object.keys(ports),
    home: "n1",
    route,
    timeoutMs: 2000,
    versions: new VersionNumbers(),
  });
  t.teardown(() => client.close());
  return (f, value) =>
    new Promise((resolve) => client.invoke({ f, key: "k", value } as Invocation, resolve));
}

t.test("any token works as a version, and versions are numbered from 1", async (t) => {
  const ask = clientOf(t, { n1: await listen(t, etagStore()) });
  const put = (value: string, version: number) => ask("put", { value, version });

  t.match(await ask("get"), { type: "ok", value: { value: null, version: 0 } });
  t.match(await put("v1", 0), { type: "ok", value: { value: "v1", version: 0 }, node: "n1" });
  t.match(await put("v2", 1), { type: "ok" }, "its version was read first");
  t.match(await ask("get"), { type: "ok", value: { value: "v2", version: 2 } });
  t.match(await put("v3", 1), { type: "fail", error: "ErrVersion" }, "an old version is refused");
  t.match(await put("v4", 0), { type: "fail", error: "ErrVersion" });
  t.match(await put("v5", 2), { type: "ok" });
});

t.test("only a response that confirms success is ok", async (t) => {
  const answers: readonly (readonly [Answer, string, RegExp])[] = [
    [
      (_, response) => response.writeHead(500).end("leadership lost"),
      "info",
      /^500 leadership lost$/,
    ],
    [(_, response) => response.writeHead(503).end("no leader"), "fail", /^503 no leader$/],
    [(_, response) => response.socket?.destroy(), "info", /closed|ECONNRESET/],
    [(_, response) => response.writeHead(200, { "content-length": 9 }).end("ab"), "info", /./],
    [() => undefined, "info", /^timeout$/],
  ];
  for (const [answer, type, error] of answers) {
    const ask = clientOf(t, { n1: await listen(t, answer) }, { fail: [/^503/] });
    t.match(await ask("get"), { type, error });
  }
  const nowhere = clientOf(t, { n1: 1 });
  t.match(await nowhere("get"), { type: "fail", error: "ECONNREFUSED" }, "nothing was sent");
});

t.test("a request moves to the next node only if it certainly had no effect", async (t) => {
  const leader = await listen(t, etagStore());
  const follower = await listen(t, (_, response) => response.writeHead(503).end("not the leader"));
  const redirecting = await listen(t, ({ url }, response) =>
    response.writeHead(307, { location: `http://n2:8080${url}` }).end(),
  );
  const tryNextNode = [/not the leader/];

  const pinned = clientOf(t, { n1: follower, n2: leader }, { tryNextNode, route: "pinned" });
  t.match(await pinned("get"), { type: "ok", node: "n2" });
  const redirected = clientOf(t, { n1: redirecting, n2: leader });
  t.match(await redirected("put", { value: "v1", version: 0 }), { type: "ok", node: "n2" });
  const leaderless = clientOf(t, { n1: follower, n2: follower }, { tryNextNode });
  t.match(await leaderless("get"), { type: "fail", error: "503 not the leader" });
});

t.test("a pinned client skips a stopped node on its way to the leader", async (t) => {
  const leader = await listen(t, etagStore());
  const follower = await listen(t, (_, response) => response.writeHead(503).end("not the leader"));
  const settings = { tryNextNode: [/not the leader/], route: "pinned" } as const;

  const referred = clientOf(t, { n1: follower, n2: 1, n3: leader }, settings);
  t.match(await referred("get"), { type: "ok", node: "n3" });
  const stranded = clientOf(t, { n1: 1, n2: leader }, settings);
  t.match(await stranded("get"), { type: "fail", node: "n1" }, "but does not leave its own node");
});

t.test("the error says why a redirect to an unknown address was not followed", async (t) => {
  for (const status of [307, 308]) {
    const stranger = `127.0.0.1:${await listen(t, etagStore())}`;
    const port = await listen(t, (_, response) =>
      response.writeHead(status, { location: `http://${stranger}/k?token=secret` }).end(),
    );
    const error = `${status} (redirect not followed, because ${stranger} is not a known address of a node)`;
    t.has(await clientOf(t, { n1: port })("get"), { type: "info", error });
    const declared = clientOf(t, { n1: port }, { fail: [/^30\d $/] });
    t.has(await declared("get"), { type: "fail", error: `${status}` }, "`fail` still decides");
  }
});

t.test("the route `random` moves one client between the nodes", async (t) => {
  const port = await listen(t, etagStore());
  const ask = clientOf(t, { n1: port, n2: port }, { route: "random" });
  const nodes = new Set<unknown>();
  for (let count = 0; count < 10; count++) nodes.add((await ask("get")).node);

  t.same([...nodes].sort(), ["n1", "n2"]);
});
