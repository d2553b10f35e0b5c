import { messageOf } from "porcupine-ts/internal";
import { kvRaft } from "./kv/kv-raft.ts";
import { kvServer } from "./kv/kv-server.ts";
import { kvSnapshots } from "./kv/kv-snapshots.ts";
import { replicatedService } from "./kv/replicated-service.ts";
import { agreement } from "./raft/raft-agreement.ts";
import { elections } from "./raft/raft-elections.ts";
import { persistence } from "./raft/raft-persistence.ts";
import { snapshots } from "./raft/raft-snapshots.ts";
import type { Scenario } from "./scenario.ts";

/** Every test of labs 2, 3 and 4 of MIT 6.5840 (2025), in the course's order. */
export const scenarios: readonly Scenario[] = [
  ...kvServer,
  ...elections,
  ...agreement,
  ...persistence,
  ...snapshots,
  ...replicatedService,
  ...kvRaft,
  ...kvSnapshots,
];

/** Runs a scenario with seeds `1..count`. Returns one line for each failure. */
export function runScenario({ name, run }: Scenario, count: number): string[] {
  const failures: string[] = [];
  for (let seed = 1; seed <= count; seed++) {
    try {
      run(seed);
    } catch (error) {
      failures.push(`${name}, seed ${seed}: ${messageOf(error)}`);
    }
  }
  return failures;
}
