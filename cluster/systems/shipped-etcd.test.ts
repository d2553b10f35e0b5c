import { join } from "node:path";
import { models } from "porcupine-ts";
import t from "tap";
import type { Completion } from "../interfaces/system.ts";
import { projectRoot } from "../interfaces/utilities/project.ts";
import { openHttpClient } from "./clients/open-http-client.ts";
import { VersionNumbers } from "./clients/version-numbers.ts";
import { readSystem } from "./read-system.ts";
import { listen } from "./testing/etag-store.ts";

t.test("etcd's shutdown error is not a rejection, because the put may have happened", async (t) => {
  const file = join(projectRoot, "workloads/systems/etcd/system.yaml");
  const system = readSystem(file, new Map(Object.entries(models)));
  if (system.client.kind !== "http") throw new Error("asked over HTTP");
  const port = await listen(t, (_request, response) => {
    const body = { error: "etcdserver: server stopped", code: 14 };
    response.writeHead(503, { "content-type": "application/json" }).end(JSON.stringify(body));
  });
  const client = openHttpClient(system, system.client, {
    addresses: { n1: { host: "127.0.0.1", port } },
    nodes: ["n1"],
    home: "n1",
    route: "pinned",
    timeoutMs: 2000,
    versions: new VersionNumbers(),
  });
  t.teardown(() => client.close());
  const value = { value: "v1", version: 0 };
  const ended = await new Promise<Completion>((resolve) =>
    client.invoke({ f: "put", key: "k", value }, resolve),
  );
  t.match(ended, { type: "info", error: /server stopped/ });
});
