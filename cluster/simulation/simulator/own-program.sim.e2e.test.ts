import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import t from "tap";
import { loadWorkload } from "../../../workloads/src/reader/load-workload.ts";
import type { ProgramSystem } from "../../interfaces/system.ts";
import { simulateAndCheck } from "./check-simulated.ts";
import { simDriver } from "./driver/driver.ts";
import { createPlan } from "./sim-plan.ts";
import { registries as builtIn } from "./testing/shipped-workload.ts";

/** Counters on n1. The other nodes only report their status, and each group has its own term. */
const source = `
import { defineSystem } from "${new URL("../built-in/define-system.ts", import.meta.url)}";

function start(env) {
  const counts = {};
  env.server.serve(({ path, body: { key, value } }, respond) => {
    const count = counts[key] ?? 0;
    if (path === "/add") {
      counts[key] = count + value;
      env.trace({ kind: "added" });
    }
    respond({ status: 200, body: { count, role: "single", term: env.node === "n1" ? 1 : 7 } });
  });
}

const send = (env, node, path, body, done) => env.requester.request(node, { method: "POST", path, body }, 200, done);

export const system = defineSystem(import.meta.url, {
  name: "tally",
  summary: "a counter",
  nodeCounts: [4],
  nodesDefault: 4,
  models: { counter: ["add", "read"] },
  readsWallClock: false,
  program: { rules: {}, start },
  bugs: {},
  events: ["added"],
  topology: ([first, ...others]) => ({ groups: [
    { name: "front", nodes: [first], quorum: 1 },
    { name: "back", nodes: others, quorum: "majority" },
  ] }),
  status: (env, node, _ms, done) =>
    send(env, node, "/status", {}, ({ body }) => done(body ? { kind: "answers", status: body } : { kind: "silent" })),
  openClient: (_model, { env }) => ({
    invoke: ({ f, key, value }, done) =>
      send(env, "n1", "/" + f, { key, value }, ({ body }) =>
        done(body ? { type: "ok", value: f === "read" ? body.count : value } : { type: "info", value })),
    close() {},
  }),
});
`;

const folder = mkdtempSync(join(tmpdir(), "whitewater-program-"));
t.teardown(() => rmSync(folder, { recursive: true }));
const file = pathToFileURL(join(folder, "tally.mjs"));
writeFileSync(file, source);
const system: ProgramSystem = (await import(file.href)).system;
const registries = { ...builtIn, systems: new Map([["tally", system]]) };

function workloadWith(fault: string) {
  const text = `
name: tally
system: tally
model: counter
duration: 8s
rate: 40/s
operations: [{ f: add }, { f: read }]
nemesis: { faults: [${fault}] }
check: [{ checker: counter }, { checker: liveness }]
`;
  return loadWorkload({ file: "tally.yaml", text, registries });
}

t.test("a thread runs a program from outside the project, with its own events", async (t) => {
  const workload = workloadWith("{ fault: pause, when: { event: added }, nodes: n1, for: 50ms }");
  const { signal } = new AbortController();
  const run = { workload, system, bug: null, seed: 1, drainSignal: signal, abortSignal: signal };
  const { verdict, sentence, events } = await simDriver().simulate(run, {});
  t.equal(verdict, "valid", sentence);
  t.same(events.reached, ["added"]);
});

t.test(
  "a run records an outage when one group loses its quorum, although most nodes are up",
  async (t) => {
    const hasOutage = (node: string): boolean => {
      const workload = workloadWith(`{ fault: pause, nodes: ${node}, every: 2s, for: 1s }`);
      const { simulated } = simulateAndCheck(createPlan({ workload, bug: null }, registries), 1);
      t.match(simulated.load.records, [{ targets: [node], effective: true }]);
      return simulated.load.ops.some(({ f }) => f === "quorum");
    };
    t.ok(hasOutage("n1"));
    t.notOk(hasOutage("n3"));
  },
);
