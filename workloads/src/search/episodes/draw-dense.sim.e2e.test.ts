import t from "tap";
import {
  type Behavior,
  runVirtualSystem,
  type VirtualRun,
} from "../../../../cluster/run/testing/virtual-system.ts";
import { hasQuorums } from "../../../../nemesis/verdict/quorums.ts";

/** These seeds give dense boots. */
const seeds = [1, 4, 5];
const boot = (behavior: Behavior, file = {}, keys = {}) =>
  runVirtualSystem({ failoverMs: 500, seed: 1, ...behavior }, file, { search: true, ...keys });
const injectedIn = ({ records }: VirtualRun) => records.filter((one) => one.injectedAt !== null);
const activeAt = (run: VirtualRun, atNs: number | null, restartNs = 0) =>
  injectedIn(run).filter(
    ({ injectedAt, healedAt, effect }) =>
      Number(injectedAt) <= Number(atNs) &&
      Number(atNs) < Number(healedAt) + (effect.down ? restartNs : 0),
  );

t.test("faults overlap, and one that another hides does not spoil the boot", async (t) => {
  const runs = seeds.map((seed) => boot({ seed }));

  for (const run of runs) {
    t.equal(run.verdict, "valid", run.sentence);
    t.ok(injectedIn(run).filter(({ effective }) => effective).length >= 12);
    t.ok(injectedIn(run).some(({ injectedAt }) => activeAt(run, injectedAt).length > 1));
  }
  t.ok(runs.flatMap(injectedIn).some(({ effective }) => !effective));
});

t.test("the faults obey `survives`", async (t) => {
  const faults = injectedIn(boot({}, { survives: ["pause"] })).map(({ fault }) => fault);

  t.same(new Set(faults), new Set(["pause"]));
});

t.test("no fault starts during a long outage, and the system has its full limit", async (t) => {
  const silentFor = (ms: number) =>
    boot({ hangs: (_, nowMs) => nowMs > 15_000 && nowMs < 15_000 + ms });
  const [slow, lost] = [silentFor(25_000), silentFor(Infinity)];

  t.equal(slow.verdict, "valid", slow.sentence);
  t.equal(lost.verdict, "invalid");
  t.notOk(injectedIn(lost).some(({ injectedAt }) => Number(injectedAt) > 23e9));
});

t.test("without `restartAll`, the faults together leave what `needs` says", async (t) => {
  const groups = [{ name: "all", nodes: ["n1", "n2", "n3", "n4", "n5"], quorum: 4 }];
  const file = { allowsRestartAll: false, topology: () => ({ groups }) };
  const run = boot({ readyAfterMs: 1500 }, file, { duration: "90s" });

  t.equal(run.verdict, "valid", run.sentence);
  t.ok(injectedIn(run).length >= 12);
  for (const { id, injectedAt } of injectedIn(run)) {
    const effects = activeAt(run, injectedAt, 1e9).map(({ effect }) => effect);
    const stops = effects.map(({ excused: _, lossy: _lossy, ...effect }) => effect);
    t.ok(hasQuorums({ groups }, stops), id);
  }
});

t.test("a schedule that would ignore a key under `overlap` is rejected", async (t) => {
  const entry = { situation: "a", optional: true, fault: "kill", nodes: "leader", for: "1s" };
  const load =
    (own: object, keys: object = { episodes: true }) =>
    () =>
      runVirtualSystem(
        {},
        {},
        {
          nemesis: { sequential: true, overlap: true, ...keys, faults: [{ ...entry, ...own }] },
        },
      );

  t.throws(load({ until: "failover" }), /until: cannot be combined with overlap/);
  t.throws(load({ optional: false }), /with overlap, needs optional: true/);
  t.throws(load({}, {}), /overlap: with `sequential`, needs `episodes`/);
});
