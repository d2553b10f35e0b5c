import t from "tap";
import { loadWorkload } from "../../../workloads/reader/load-workload.ts";
import { loadRegistries } from "../../registry/registry.ts";
import { simulateInWorkers } from "./simulate-in-workers.ts";

/** The workload lasts for hours of virtual time, so it does not finish during this test. */
const text = `name: long
subject: raft-kv
duration: 10h
rate: 50/s
keys: { count: 3 }
operations: [{ f: get }, { f: put, value: unique, version: last-seen }]
nemesis: { faults: [] }
check: [{ checker: linearizable, model: versioned-kv }]
`;

for (const signal of ["drainSignal", "abortSignal"]) {
  t.test(`a run that has begun is dropped after the ${signal} signal`, async (t) => {
    const registries = await loadRegistries();
    const workload = loadWorkload({ file: "long.yaml", text, registries });
    const stop = new AbortController();
    const asked: number[] = [];

    await simulateInWorkers({
      spec: { workloads: [workload], bug: null, repeats: "none" },
      jobs: 1,
      next: () => {
        setTimeout(() => stop.abort(), 500);
        return asked.push(asked.length);
      },
      onResult: () => t.fail("nothing ends"),
      [signal]: stop.signal,
    });

    t.ok(asked.length > 0);
  });
}
