import { buffer } from "node:stream/consumers";
import type Docker from "dockerode";
import t from "tap";
import { pack } from "tar-stream";
import type { ContainerSettings } from "../../../interfaces/container.ts";
import type { Engine } from "../engine/engine.ts";
import { createDescribed } from "./create-described.ts";
import type { PodPlan } from "./pod.ts";

/** An engine that fails to start any container with a `memlock` limit. */
function mockEngine({ apiVersion = "1.44", failure = "error setting rlimit type 8" } = {}) {
  const existing = new Set<Docker.ContainerCreateOptions>();
  const warnings: string[] = [];
  const archives: Buffer[] = [];
  const engine = {
    version: async () => ({ ApiVersion: apiVersion }),
    createContainer: async (options: Docker.ContainerCreateOptions) => {
      existing.add(options);
      const isRefused = options.HostConfig?.Ulimits?.some(({ Name }) => Name === "memlock");
      return {
        start: () => (isRefused ? Promise.reject(new Error(failure)) : Promise.resolve()),
        wait: async () => undefined,
        inspect: async () => ({ Config: { User: "node" } }),
        putArchive: async (archive: NodeJS.ReadableStream) => archives.push(await buffer(archive)),
        getArchive: async () => {
          const archive = pack();
          archive.entry({ name: "passwd" }, "root:x:0:0::/:/bin/sh\nnode:x:1234:77::/:/bin/sh\n");
          archive.finalize();
          return archive;
        },
        remove: async () => existing.delete(options),
      };
    },
  } as unknown as Engine;
  const onLeftOut = (warning: string) => warnings.push(warning);
  const plan = {
    boot: "b",
    image: "base",
    labels: {},
    topology: {},
    onLeftOut,
  } as unknown as PodPlan;
  const create = async (name: string, settings: ContainerSettings) => {
    const described = { command: null, user: null, env: {}, files: {}, ...settings };
    await createDescribed(engine, plan, { name, image: "store", described, network: {} });
    return [...existing].find((options) => options.name?.endsWith(name));
  };
  return { create, existing, warnings, archives };
}

const ulimits = [
  { name: "memlock", soft: -1, hard: -1, place: "compose.yaml:5:7" },
  { name: "nofile", soft: 1024, hard: 4096, place: "compose.yaml:6:7" },
];

t.test("a ulimit that the engine cannot grant is ignored, and reported once", async (t) => {
  const { create, existing, warnings } = mockEngine();
  for (const node of await Promise.all([create("n1", { ulimits }), create("n2", { ulimits })])) {
    t.strictSame(node?.HostConfig?.Ulimits, [{ Name: "nofile", Soft: 1024, Hard: 4096 }]);
  }
  t.equal(warnings.length, 1);
  t.match(warnings[0], /^compose\.yaml:5:7: ulimits: memlock=-1:-1 is ignored/);
  t.equal(existing.size, 2, "the trial containers are removed");
});

t.test("another failure of the trial is not blamed on the ulimit", async (t) => {
  const { create, warnings } = mockEngine({ failure: "no space left on device" });
  await t.rejects(create("n1", { ulimits }), { code: "E_DOCKER" });
  t.same(warnings, []);
});

t.test("start_interval takes effect on old and new engines", async (t) => {
  const health = { command: ["ping"], everyMs: 300_000, startEveryMs: 1_000 };
  const checkOn = async (apiVersion: string, startPeriodMs: number) =>
    (await mockEngine({ apiVersion }).create("n1", { health: { ...health, startPeriodMs } }))
      ?.Healthcheck;
  t.has(await checkOn("1.44", 60_000), { Interval: 300e9, StartInterval: 1e9, StartPeriod: 60e9 });
  t.has(await checkOn("1.41", 60_000), { Interval: 1e9, StartPeriod: 60e9 });
  t.has(await checkOn("1.44", 0), { Interval: 1e9 });
});

t.test("on a Mac, a copied folder belongs to the container's user", async (t) => {
  const copies = [{ from: t.testdir({ "app.js": "" }), to: "/app", files: null }];
  const { create, archives } = mockEngine();
  t.intercept(process, "platform", { value: "darwin" });
  await create("n1", { copies });
  // A tar header has the owner and the group as octal numbers.
  const idAt = (at: number) => Number.parseInt(String(archives[0]?.subarray(at, at + 7)), 8);
  t.same([idAt(108), idAt(116)], [1234, 77]);
});
