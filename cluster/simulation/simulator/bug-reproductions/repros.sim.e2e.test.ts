import t from "tap";
import { loadSystems } from "../../registry/systems.ts";
import { runRepro } from "./run-repro.ts";
import { reprosOf, runRepros, seeds } from "./run-repros.ts";

/** The maximum number of a system's bugs without a repro. Each needs an argument for why it is equivalent. */
const equivalentMax = 4;

for (const system of await loadSystems()) {
  const { name, bugs } = system;
  const repros = reprosOf[name] ?? {};
  const isExposed = runRepros(new Map([[name, system]]));

  for (const bug of bugs) {
    const repro = repros[bug.id];
    if (repro === undefined) continue;
    t.test(
      `${name} ${bug.id}: its repro exposes it, and passes on the correct build`,
      async (t) => {
        const runs = seeds.map((seed) => runRepro({ repro, system, bug: null, seed }));
        for (const [at, { findings }] of runs.entries()) t.same(findings, [], `seed ${seeds[at]}`);
        const isComplete = runs.some(({ isSetUp }) => isSetUp);
        t.ok(isComplete, "the correct build runs the whole script");
        t.equal(isExposed(bug), true, `shown by ${repro.shows}`);
      },
    );
  }

  t.test(`${name}: every bug has a repro, or is equivalent to the correct build`, async (t) => {
    const observable = bugs.filter((bug) => bug.equivalent === null).map(({ id }) => id);
    t.same(Object.keys(repros).sort(), observable.sort());
    t.ok(bugs.length - observable.length <= equivalentMax);
  });
}
