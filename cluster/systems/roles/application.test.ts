import { join } from "node:path";
import { models } from "porcupine-ts";
import t, { type Test } from "tap";
import { drawNodes } from "../../../nemesis/targets/select-nodes.ts";
import { healthyView } from "../../../nemesis/testing/healthy-view.ts";
import { checkNemesis } from "../../../workloads/src/reader/check-nemesis.ts";
import { nemesisContext } from "../../../workloads/src/reader/nemesis-context.ts";
import type { ContainerPlan } from "../../interfaces/container.ts";
import { createRng } from "../../interfaces/utilities/rng.ts";
import { withImage } from "../../run/planning/with-image.ts";
import { loadRegistries } from "../../simulation/registry/registry.ts";
import { storeOf } from "../compose/known-stores.ts";
import { readSystem } from "../read-system.ts";
import { systemFromFile } from "../system-from-file.ts";

const compose = `volumes: { files: {}, index: {} }
services:
  primary: { image: "postgres:16", shm_size: 256mb, networks: [back] }
  search: { image: unheard-of, volumes: ["index:/data"] }
  schema: { image: app }
  django: { image: app, command: python manage.py migrate }
  db-seed: { image: app }
  unused: { image: app, scale: 0 }
  api:
    image: app
    build: { context: ., target: web }
    init: true
    ports: ["80:8080"]
    develop: { watch: [] }
    deploy: { replicas: 2 }
    volumes: [/scratch, "files:/files"]
    depends_on: { schema: { condition: service_completed_successfully } }
  worker:
    image: app
    volumes: ["files:/files"]
    restart: on-failure:3
    stop_signal: SIGQUIT
    stop_grace_period: 1m
    depends_on: [api]
`;

function read(t: Test, { keys = "", entry = "api:8080", more = "", operations = "" } = {}) {
  const folder = t.testdir({
    "compose.yaml": compose + more,
    "system.yaml": `system: shop\ncompose: compose.yaml\nentry: ${entry}\noperations: { buy: { http: POST /, args: { ref: unique } }, ${operations} }\n${keys}`,
  });
  const systemFile = readSystem(
    join(folder, "system.yaml"),
    new Map(Object.entries(models)),
    () => {},
  );
  const plan = systemFile.deployment as ContainerPlan;
  return {
    systemFile,
    system: systemFromFile(systemFile),
    topology: systemFile.topology([]),
    plan,
  };
}

t.test("a call has a key only if something may use it", async (t) => {
  const cases = {
    'show: { http: "GET /${key}" }': ["show"],
    "show: { http: GET /, key: true }": ["show"],
    'set: { http: PUT /, eventually: { http: "GET /${key}", expect: "${true}" } }': ["set"],
    'undo: { http: "PUT /${key}", args: { ref: { from: buy.ref } } }': ["buy", "undo"],
  };
  for (const [operations, expected] of Object.entries(cases)) {
    const all = [...read(t, { operations }).system.customOperations];
    t.same(
      all.flatMap(([f, { hasKey }]) => (hasKey ? f : [])),
      expected,
      operations,
    );
  }
});

t.test("long-running services become roles, and jobs do not", async (t) => {
  const { system, topology, plan } = read(t);

  t.same(system.nodeNames, ["api-1", "api-2", "primary-1", "search", "worker"]);
  t.same(topology.entry, ["api-1", "api-2"]);
  t.same(topology.application, {
    excluded: [],
    unkillable: ["primary", "search"],
    dependsOn: { api: ["schema"], primary: [], search: [], worker: ["api"] },
  });
  t.same(
    plan.topology?.sidecars.map(({ name }) => name),
    ["schema", "django", "db-seed"],
  );
  t.has(plan.topology, {
    places: { "api-2": { hostname: "api-2", aliases: ["api"] } },
    startsAfter: { worker: [{ name: "api-1" }, { name: "api-2" }] },
    services: { worker: { restartsMax: 3, stopSignal: "SIGQUIT", stopWithinMs: 60_000 } },
  });
  const disks = (node: string) => plan.containerOf({ node, nodes: [], ip: "" }).disks ?? {};
  t.same(disks("api-1")["/files"], disks("api-2")["/files"]);
  t.notSame(disks("api-1")["/scratch"], disks("api-2")["/scratch"]);
});

t.test("the file overrides each guess", async (t) => {
  const keys = `services: { primary: { survives: [kill] }, worker: { survives: [] }, search: { job: true }, db-seed: { job: false, faults: false } }`;
  const { excluded, unkillable } = read(t, { keys }).topology.application ?? {};
  t.same([excluded, unkillable], [["db-seed"], ["worker"]]);
});

t.test("another image replaces only the image of the entry", async (t) => {
  const byFlag = withImage(read(t).system, "next").deployment as ContainerPlan;
  for (const { images, ownImages = {} } of [byFlag, read(t, { keys: "image: next" }).plan])
    t.same([images, Object.keys(ownImages)], [[{ name: "next" }], ["primary-1", "search"]]);
});

t.test("mistakes in an application are named", async (t) => {
  for (const [given, message] of [
    [{ entry: "api" }, /a service and its container port/],
    [{ entry: "[api:1, api:2]" }, /each service once/],
    [{ entry: "web:80" }, /names web, but the services are/],
    [{ entry: "unused:80" }, /at least one replica/],
    [{ keys: "services: { wroker: {} }" }, /names wroker/],
    [{ keys: "port: 80" }, /port: does not apply/],
    [{ more: "  api-2: { image: x }" }, /Rename the service/],
    [{ more: "  x: { image: x, scale: -1 }" }, /scale: expected a number/],
    [{ more: "  x: { image: x, privileged: true }" }, /privileged/],
  ] as const)
    t.throws(() => read(t, given), { message });
});

t.test("schedules name services and their nodes, unless those get no faults", async (t) => {
  const { system, topology } = read(t, { keys: "services: { search: { faults: false } }" });
  const registries = { ...(await loadRegistries()), systems: new Map([["shop", system]]) };
  const context = nemesisContext({ system: "shop" }, registries);
  const problems = (schedule: object) =>
    [...checkNemesis(schedule, context)].map((one) => one.message).join();
  const ofKill = (nodes: unknown) => problems({ faults: [{ fault: "kill", nodes }] });

  for (const nodes of ["api", ["api-1"], [["api", "worker"]], { role: "primary" }])
    t.equal(ofKill(nodes), "");
  for (const nodes of ["search", [["api", "search"]], { role: "search" }])
    t.equal(ofKill(nodes), "search gets no faults, because services.search.faults is false");
  t.match(ofKill("primary"), "write { role: primary }");
  const step = { at: "1s", action: "inject", id: "a", fault: "kill" };
  t.match(problems({ script: [{ ...step, instance: { targets: ["search"] } }] }), 'got "search"');
  const view = { ...healthyView, topology, nodes: context.nodes ?? [] };
  t.same(drawNodes("api", view, createRng(1)), ["api-1", "api-2"]);
});

t.test("stores are recognized, but their clients are not", async (t) => {
  for (const [written, store] of [
    [{ image: "localhost:5000/bitnami/postgresql:16@sha256:ab" }, "postgres"],
    [{ image: "rabbitmq:3-management" }, "rabbitmq"],
    [{ command: ["/usr/bin/valkey-server", "--save"] }, "redis"],
    [{ healthcheck: { test: "mysqladmin ping -h localhost" } }, "mysql"],
    [{ healthcheck: { test: ["CMD", "redis-cli", "ping"] } }, "redis"],
    [{ healthcheck: { test: ["CMD", "redis-cli", "-h", "cache", "ping"] } }, null],
    [{ healthcheck: { test: "pg_isready" }, environment: ["PGHOST=db"] }, null],
    [{ image: "someone/redis_exporter" }, null],
    [{ command: "worker --broker redis" }, null],
  ] as const)
    t.equal(storeOf("x", written), store);
});

t.test(
  "`drained` and invariants run in every replica, and their mistakes name the line",
  async (t) => {
    const keys = `drained: { in: api, run: [jobs, count], expect: 0 }
check: [{ checker: stats }, { name: unique, in: api-2, run: query, expect: empty }]`;
    const { commandChecks } = read(t, { keys }).system;

    t.match(commandChecks?.drained, [{ nodes: ["api-1", "api-2"], expect: /^0$/ }]);
    t.match(commandChecks?.invariants, [{ nodes: ["api-2"], expect: /^$/, place: /yaml:6:/ }]);
    for (const [keys, message] of [
      ["drained: [{ in: workr, run: a, expect: b }]", /:5:.*did you mean worker/],
      ["drained: { in: api, run: a }", /expect/],
      ["drained: jobs", /a mapping with in, run and expect/],
      ["check: [{ name: a, in: api, expect: b }]", /run/],
      ["check: [{ name: stats, in: api, run: a, expect: b }]", /a name that no other check has/],
    ] as const)
      t.throws(() => read(t, { keys }), message);
  },
);
