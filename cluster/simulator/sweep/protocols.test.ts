import { readFileSync } from "node:fs";
import { join } from "node:path";
import t from "tap";
import { loadWorkload } from "../../../workloads/reader/load-workload.ts";
import { projectRoot } from "../../interfaces/project.ts";
import { loadRegistries } from "../../registry/registry.ts";
import { simulateAndCheck } from "../check-simulated.ts";
import { createPlan } from "../sim-plan.ts";

const registries = await loadRegistries();

function load(name: string, edit = (text: string) => text) {
  const file = join(projectRoot, "workloads", `${name}.yaml`);
  return loadWorkload({ file, text: edit(readFileSync(file, "utf8")), registries });
}

function play(name: string, bug: string | null) {
  const plan = createPlan({ workload: load(name), bug }, registries);
  return simulateAndCheck(plan, 1).judged;
}

const sentences: Record<string, Record<string, RegExp>> = {
  "two-phase-commit": {
    T1: /site [ABC] unilaterally aborted/,
    T3: /without a logged commit decision/,
    T11: /was still in doubt/,
  },
  bank: { T4: /^Wrong total at/ },
  "primary-backup": {
    P1: /responded to operation \d+ .* too early: n\d took over in view/,
    P13: /a different state than its primary/,
  },
  "state-transfer": { P5: /as primary, although n\d had taken over/ },
  znodes: { Z2: /showed the new state before the event/ },
  gfs: { G4: /^Torn record at/, G13: /still had only 2 of 3 intact replicas/ },
};

for (const [name, bugs] of Object.entries(sentences)) {
  t.test(`${name} is valid, and reports what its bugs break`, async (t) => {
    const { verdict, sentence } = play(name, null);
    t.equal(verdict, "valid", sentence);
    for (const [bug, told] of Object.entries(bugs)) t.match(play(name, bug).sentence, told, bug);
  });
}

t.test("rejects what two-phase commit does not support before anything boots", async (t) => {
  const mistakes = [
    ["1..4", "1..17", /length: expected 1 to 16 keys/],
    ["clients: 8", "options: { shardsOfB: 2 }", /shardsOfB: .*10 leave keys without a site/],
    ["after-decision", "after-decison", /did you mean after-decision/],
    ["checker: recovery", "checker: bank", /expected transactions, which judges txn/],
  ] as const;
  for (const [right, wrong, message] of mistakes) {
    t.throws(() => load("two-phase-commit", (text) => text.replace(right, wrong)), { message });
  }
});
