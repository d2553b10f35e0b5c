import t from "tap";
import { loadWorkload } from "../../../workloads/src/reader/load-workload.ts";
import type { Driver } from "../../interfaces/control.ts";
import type { System } from "../../interfaces/system.ts";
import { loadRegistries } from "../../simulation/registry/registry.ts";
import { termsOf } from "./resolve-terms.ts";

const registries = await loadRegistries();
const raft = registries.systems.get("raft-kv") as System;
const system = {
  ...raft,
  guarantees: { ...raft.guarantees, survivesCorruption: true },
  defaults: () => ({ shape: { isPromised: () => true } }),
} as unknown as System;

function whyNoDamage(nodes: number, capabilities: readonly string[]): string | undefined {
  const text = `{ name: own, system: raft-kv, nodes: ${nodes}, duration: 9s, operations: [{ f: get }], check: [{ checker: linearizable, model: versioned-kv }] }`;
  const workload = loadWorkload({ file: "own.yaml", text, registries });
  const driver = { name: "docker", capabilities: new Set(capabilities) } as unknown as Driver;
  return termsOf({ system, driver, workload }).whyNoDamage;
}

t.test("the terms say why the run's nodes or its driver allow no damage", async (t) => {
  t.equal(whyNoDamage(3, ["file-system"]), undefined);
  t.match(whyNoDamage(1, ["file-system"]), /at least three nodes/);
  t.match(whyNoDamage(3, []), /not supported by the docker driver/);
});
