import type { Workload } from "../../../workloads/src/workload.ts";
import { oneGroup } from "../../interfaces/topology.ts";
import { loadBuiltIn } from "../../simulation/simulator/testing/shipped-workload.ts";
import type { Load } from "../run-request.ts";
import { type Evaluation, evaluateRunNow } from "../verdict/evaluate-run.ts";
import type { RunEvidence } from "../verdict/run-evidence.ts";

const plain = loadBuiltIn("quickstart", { overrides: { nemesis: "none" } });

type Keys = Partial<Omit<Workload, "nemesis">> & {
  readonly nemesis?: Partial<Workload["nemesis"]>;
};

/** Settles the claims of a load that no check has seen. `keys` replace those of the quickstart without its faults. */
export function settleRun(
  load: Load,
  keys: Keys = {},
  terms: Partial<RunEvidence> = {},
): Evaluation {
  const workload = { ...plain, ...keys, nemesis: { ...plain.nemesis, ...keys.nemesis } };
  return evaluateRunNow({ topology: oneGroup(load.nodes), workload, load, checks: [], ...terms });
}
