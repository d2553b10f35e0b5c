import t from "tap";
import { processDriver } from "../../drivers/process/process-driver.ts";
import { loadRegistries } from "../../simulation/registry/registry.ts";
import { prepareRun } from "./prepare-run.ts";

t.test("a system file gets the default run by its built-in name, as by its path", async (t) => {
  const { signal } = new AbortController();
  const testbed = {
    registries: await loadRegistries(),
    driverFor: async () => ({ ...processDriver(), hasContainers: true, supports: () => true }),
    drainSignal: signal,
    abortSignal: signal,
    onProgress: () => undefined,
    onNote: () => undefined,
  };
  const plan = (name: string) =>
    prepareRun(name, { driver: "auto", skipUnsupported: true }, testbed);

  t.ok((await plan("workloads/systems/redis/system.yaml")).shouldStop);
  t.ok((await plan("redis/system")).shouldStop);
  t.notOk((await plan("postgres/kills")).shouldStop, "a workload never stops early");
});
