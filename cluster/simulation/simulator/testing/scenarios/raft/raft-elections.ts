import type { Scenario } from "../scenario.ts";
import { logScenario } from "./log-lab.ts";

/** Lab 3A. */
export const elections: readonly Scenario[] = [
  logScenario("3A InitialElection", { nodeCount: 3 }, (lab) => {
    lab.checkOneLeader();
    lab.run(50);
    const term = lab.checkTerms();
    if (term < 1) lab.fail(`the leader's term is ${term}, expected at least 1`);
    lab.run(2000);
    if (lab.checkTerms() !== term) lab.fail("the term changed although nothing failed");
    lab.checkOneLeader();
  }),
  logScenario("3A ReElection", { nodeCount: 3 }, (lab) => {
    const first = lab.checkOneLeader();
    lab.disconnect(first);
    lab.checkOneLeader();
    lab.connect(first);
    const second = lab.checkOneLeader();
    const third = lab.other(second);
    lab.disconnect(second, third);
    lab.run(2000);
    lab.checkNoLeader();
    lab.connect(third);
    lab.checkOneLeader();
    lab.connect(second);
    lab.checkOneLeader();
  }),
  logScenario("3A ManyElections", { nodeCount: 7 }, (lab) => {
    lab.checkOneLeader();
    for (let round = 0; round < 9; round++) {
      const cut = [0, 1, 2].map(() => lab.rng.pick(lab.nodes));
      lab.disconnect(...cut);
      lab.checkOneLeader();
      lab.connect(...cut);
    }
    lab.checkOneLeader();
  }),
];
