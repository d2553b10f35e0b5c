import t from "tap";
import type { Engine } from "../engine/engine.ts";
import { findResourceProblems, NodeResources } from "./node-resources.ts";
import type { Container } from "./pod-software.ts";

const mebibyte = 2 ** 20;

/** A node that uses 100 MiB. Cgroup v1 refuses a lower limit, and with v2 the node is killed. */
function mockNode(cgroup: "v1" | "v2") {
  const state = { Running: true, OOMKilled: false, StartedAt: "once" };
  const host = { Memory: 0, MemorySwap: 0 };
  const allowed: boolean[] = [];
  const container = {
    inspect: async () => ({ State: state, HostConfig: { ...host } }),
    stats: async () => ({
      memory_stats: {
        usage: 120 * mebibyte,
        limit: host.Memory || 2 ** 60,
        stats: { [cgroup === "v1" ? "total_inactive_file" : "inactive_file"]: 20 * mebibyte },
      },
    }),
    update: async (change: typeof host) => {
      const isBelow = change.Memory < 100 * mebibyte;
      if (isBelow && cgroup === "v1") throw Object.assign(new Error("busy"), { statusCode: 500 });
      if (isBelow) Object.assign(state, { Running: false, OOMKilled: true });
      Object.assign(host, change);
    },
  } as unknown as Container;
  const node = { allowExit: (_cause: string, isAllowed: boolean) => allowed.push(isAllowed) };
  return {
    resources: new NodeResources({ node: "n1", container }, node, 2 ** 33),
    host,
    allowed,
    container,
  };
}

t.test("a refused memory limit becomes the lowest one that the kernel accepts", async (t) => {
  const { resources, allowed } = mockNode("v1");
  await resources.limitMemory({ permille: 100 });
  const { limitBytes, requestedBytes } = await resources.probe();
  t.equal(requestedBytes, 10 * mebibyte);
  t.ok(limitBytes >= 100 * mebibyte && limitBytes < 103 * mebibyte, `${limitBytes}`);
  await resources.limitMemory(null);
  t.has(await resources.probe(), { limitBytes: 2 ** 33, requestedBytes: undefined });
  t.same(allowed, [true, false]);
});

t.test("an accepted limit leaves no swap, and its OOM kill is counted once", async (t) => {
  const { resources, host } = mockNode("v2");
  await resources.limitMemory({ permille: 500 });
  t.same(host, { Memory: 50 * mebibyte, MemorySwap: 50 * mebibyte });
  await resources.probe();
  t.has(await resources.probe(), { isRunning: false, oomKills: 1 });
});

t.test("a node whose statistics are empty has exited, although its state lags", async (t) => {
  const { resources, container } = mockNode("v2");
  t.has(await resources.probe(), { isRunning: true, cachedBytes: 20 * mebibyte });
  Object.assign(container, { stats: async () => ({ memory_stats: {} }) });
  t.has(await resources.probe(), { isRunning: false });
});

t.test("an engine without a cgroup controller lacks that fault", async (t) => {
  const engine = { info: async () => ({ CpuCfsQuota: false, MemoryLimit: true }) };
  const problems = await findResourceProblems(engine as Pick<Engine, "info">);
  t.match([...problems], [["throttle-cpu", /cannot limit CPU time/]]);
  t.equal(problems.size, 1);
});
