import t from "tap";
import { loadWorkload } from "../../../workloads/src/reader/load-workload.ts";
import { dockerDriver } from "../../drivers/docker/docker-driver.ts";
import { processDriver } from "../../drivers/process/process-driver.ts";
import type { Driver } from "../../interfaces/control.ts";
import { system as gfs } from "../../simulation/built-in/gfs/system.ts";
import { loadRegistries } from "../../simulation/registry/registry.ts";
import { planRun } from "./plan-run.ts";

const topology: typeof gfs.topology = (nodes) => ({
  ...gfs.topology(nodes, {}),
  zoneLatencyMs: 20,
});
const registries = {
  ...(await loadRegistries()),
  systems: new Map([["gfs", { ...gfs, topology }]]),
};
const text = `
name: zoned
system: gfs
model: records
operations: [{ f: append }, { f: read }]
nemesis: { faults: [{ fault: kill, nodes: { role: chunkserver, pick: minority }, for: 1s }] }
check: [{ checker: records }]`;

t.test("a latency between zones needs a driver that can delay packets", async (t) => {
  const workload = loadWorkload({ file: "zoned.yaml", text, registries });
  const flags = { skipUnsupported: true };
  const plan = (driver: Driver) =>
    planRun({ workload, source: "zoned.yaml", flags, registries, driver, seed: 1 });

  t.ok(plan(dockerDriver()).needs.has("shape-links"));
  t.throws(() => plan(processDriver()), /`zoneLatency`.* in Docker/);
  t.throws(
    () => plan(dockerDriver({}, new Map([["shape-links", "no NFQUEUE"]]))),
    /`zoneLatency`.*no NFQUEUE/,
  );
});
