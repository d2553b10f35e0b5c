import t from "tap";
import type { Container } from "./pod-software.ts";
import { startInOrder } from "./start-in-order.ts";

const { signal } = new AbortController();

t.test("a container stops waiting for a node that has exited for good", async (t) => {
  const container = {
    inspect: async () => ({ State: { Status: "exited", ExitCode: 3, Running: false } }),
    logs: async () => Buffer.from("\u0001\0\0\0\0\0\0\u0008no token"),
  } as unknown as Container;
  const started: string[] = [];
  const startable = (name: string) => ({
    container,
    hasCrashed: () => true,
    start: async () => started.push(name),
  });
  const containers = new Map([
    ["n1", startable("n1")],
    ["n2", startable("n2")],
  ]);
  const startsAfter = { n2: [{ name: "n1", until: "healthy" }] } as const;
  await t.rejects(startInOrder(containers, startsAfter, { startMs: 60_000, signal }), {
    code: "E_NODE_UNHEALTHY",
    message: "n1 exited with code 3, and n2 depends on it. Its log ends with: no token",
  });
  t.same(started, ["n1"]);
});

t.test(
  "a dependency that stays unhealthy names timeouts.start, and is quoted without colors",
  async (t) => {
    const container = {
      inspect: async () => ({
        State: { Status: "running", Running: true, Health: { Status: "starting" } },
      }),
      logs: async () => Buffer.from("\u0001\0\0\0\0\0\0\u000c\u001b[31mloading"),
    } as unknown as Container;
    const startable = { container, hasCrashed: () => true, start: async () => undefined };
    const containers = new Map(["n1", "n2"].map((name) => [name, startable]));
    const startsAfter = { n2: [{ name: "n1", until: "healthy" }] } as const;
    await t.rejects(startInOrder(containers, startsAfter, { startMs: 1, signal }), {
      message:
        /^n1 did not become healthy within 1ms, .*: loading\n.*raise timeouts\.start \(now 1ms\)/,
    });
  },
);

t.test("a container starts without an optional dependency that fails", async (t) => {
  const container = {
    inspect: async () => ({
      State: { Status: "running", Running: true, ExitCode: 0, Health: { Status: "unhealthy" } },
    }),
    logs: async () => Buffer.alloc(0),
  } as unknown as Container;
  const started: string[] = [];
  const containers = new Map(
    ["metrics", "n1"].map((name) => [name, { container, start: async () => started.push(name) }]),
  );
  const warnings: string[] = [];
  await startInOrder(
    containers,
    { n1: [{ name: "metrics", until: "healthy", isOptional: true }] },
    { startMs: 1_000, signal, onLeftOut: (warning) => warnings.push(warning) },
  );
  t.same(started, ["metrics", "n1"]);
  t.match(warnings, [/^n1 starts without its optional dependency metrics/]);
});

t.test("a kill by Whitewater does not end the wait for an optional job", async (t) => {
  const codes = [137, 0];
  const inspect = async () => ({ State: { Status: "exited", ExitCode: codes.shift() } });
  const one = { container: { inspect } as never, hasCrashed: () => true, start: async () => 0 };
  await startInOrder(
    new Map(Object.entries({ job: one, n1: one })),
    { n1: [{ name: "job", until: "ended", isOptional: true }] },
    { startMs: 60_000, signal, isInterrupted: () => true },
  );
  t.same(codes, []);
});
