import { readFileSync } from "node:fs";
import { join } from "node:path";
import t from "tap";
import { loadWorkload } from "../../../../workloads/src/reader/load-workload.ts";
import { projectRoot } from "../../../interfaces/utilities/project.ts";
import { loadRegistries } from "../../registry/registry.ts";
import { createPlan } from "../sim-plan.ts";
import { runSeed } from "./run-seed.ts";

// Runs that need a particular correction in a system or in its declared limits. They are files, because a search may choose
// another workload for the same seed.
const seeds = [
  ["gfs", 5, "a backlog of chunks to repair takes more than 4 s", "vacuous"],
  ["znodes", 200_046, "a session expires although clients keep the leader's log full"],
  ["raft-kv", 210_589, "a follower catches up through batches of one entry and small chunks"],
  ["raft-kv", 246_384, "late pre-votes do not turn a leader into a candidate"],
  ["primary-backup", 205_422, "a backup rejoins although a transfer of the state is lost"],
  ["two-phase-commit", 200_445, "no commit is required while faults depose every new leader"],
  ["two-phase-commit", 208_089, "aborts release their locks although the log is full"],
] as const;

const registries = await loadRegistries();

for (const [subject, seed, name, verdict = "valid"] of seeds) {
  t.test(`${subject}: ${name}`, async (t) => {
    const file = join(
      projectRoot,
      `cluster/simulation/simulator/sweep/testdata/${subject}-${seed}.yaml`,
    );
    const text = readFileSync(file, "utf8");
    const workload = loadWorkload({ file, text, registries, isSimulated: true });
    const outcome = runSeed(createPlan({ workload, bug: null }, registries), seed);
    t.equal(outcome.verdict, verdict, outcome.sentence);
  });
}
