import t from "tap";
import { remoteDriver } from "../../cluster/cli/choose-driver.ts";
import type { System } from "../../cluster/interfaces/system.ts";
import { splitFaults } from "../../cluster/run/planning/supported-faults.ts";
import { loadRegistries } from "../../cluster/simulation/registry/registry.ts";
import { loadWorkload } from "../../workloads/src/reader/load-workload.ts";
import { faultKinds } from "../plan/fault-kinds.ts";

const registries = await loadRegistries();
const driver = await remoteDriver("docker");
const system = registries.systems.get("raft-kv") as System;

t.test(
  "every named schedule loads without a warning, and says if Docker cannot run it",
  async (t) => {
    t.ok(registries.schedules.has("none") && registries.schedules.has("everything"));
    for (const [name, text] of registries.schedules) {
      t.match(text, `name: ${name}\n`);
      const workload = loadWorkload({
        file: "w.yaml",
        text: `name: w
system: raft-kv
duration: 60s
operations: [{ f: get }]
check: [{ checker: linearizable, model: versioned-kv }]
nemesis: ${name}
`,
        registries,
        onWarning: (warning) => t.fail(warning),
      });
      t.equal(faultKinds(workload.nemesis).length > 0, name !== "none", name);
      const { unsupported } = splitFaults(workload, { driver, system, faults: registries.faults });
      t.equal(text.includes("(simulator only)"), unsupported.size > 0, `${name} in Docker`);
    }
  },
);
