import { loadRegistries } from "../../../cluster/simulation/registry/registry.ts";
import { loadWorkload, type Overrides } from "../reader/load-workload.ts";
import type { Registries } from "../reader/registries.ts";
import type { Workload } from "../workload.ts";
import { WorkloadError } from "../yaml/workload-error.ts";

export const registries: Registries = await loadRegistries();

/** A workload of five lines. */
export const small = `name: small
system: raft-kv
duration: 10s
operations: [{ f: get }, { f: put, weight: 2, value: unique }]
check: [{ checker: linearizable, model: versioned-kv }]
`;

export function load(text: string, overrides: Overrides = {}): Workload {
  return loadWorkload({ file: "w.yaml", text, registries, overrides });
}

export function problemsOf(text: string, overrides: Overrides = {}): string[] {
  try {
    load(text, overrides);
  } catch (error) {
    if (error instanceof WorkloadError) return error.message.split("\n");
    throw error;
  }
  return [];
}
