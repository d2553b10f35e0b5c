import t from "tap";
import { parse } from "yaml";
import { formatSchedule, scriptOf } from "../../../../nemesis/plan/format-schedule.ts";
import type { FakeCluster } from "../../../../nemesis/testing/fake-cluster.ts";
import { type FakeDiskOptions, withFakeDisks } from "../../../../nemesis/testing/fake-disks.ts";
import { isMissing } from "../../../../reports/claims/claim.ts";
import type { Capability } from "../../../interfaces/control.ts";
import { type Behavior, runVirtualSystem, type VirtualRun } from "../../testing/virtual-system.ts";

const file = { survives: ["kill", "partition", "corruption"], rate: "10/s" };
const search = { search: true };
const claimOf = ({ claims }: VirtualRun, id: string) => claims?.find((one) => one.id === id);
const damageIn = ({ records }: VirtualRun) => records.filter(({ effect }) => effect.damaged);

/** In the virtual system, the first node that is up takes over. So the seed decides whether the damaged one leads. */
function boot(seed: number, disks: FakeDiskOptions = {}, more = {}, keys = {}): VirtualRun {
  const driver: Behavior["driver"] = (control, clock) => ({
    ...withFakeDisks({ control, clock, calls: [] as string[] } as FakeCluster, disks),
    capabilities: new Set<Capability>([...control.capabilities, "disk", "file-system"]),
  });
  const isGone = () => disks.detectsDamage === true;
  return runVirtualSystem({ seed, driver, isGone }, { ...file, ...more }, { ...search, ...keys });
}

t.test("a boot damages one node, and says whether that node led", async (t) => {
  const runs = [0, 1, 3, 5, 6].map((seed) => boot(seed));
  const outcomes = new Set<boolean>();
  for (const run of runs) {
    const [node, ...others] = damageIn(run).flatMap(({ targets }) => targets);
    const leads = run.exercised?.failovers.at(-1)?.to === node;
    outcomes.add(leads);

    t.equal(run.verdict, "valid", run.sentence);
    t.same(others, []);
    t.match(claimOf(run, "damage"), { need: "required", evidence: `in log.wal on ${node} at` });
    t.equal(claimOf(run, "damage/leader")?.status, leads ? "held" : "untested");
    t.same(
      run.faults.flatMap(({ flippedBits = [] }) => flippedBits),
      [{ node, file: "log.wal", offset: 17 }],
    );
  }
  t.equal(outcomes.size, 2);
});

t.test("a node may refuse to start, and nothing waits for it", async (t) => {
  const run = boot(1, { detectsDamage: true }, { consistency: "eventual" });
  const lines = (name: string) => run.evidence.load.ops.filter(({ f }) => f === name);

  // The virtual store has no data to compare.
  t.same(
    run.claims?.filter(isMissing).map(({ id }) => id),
    ["check/convergence/replicas-agree"],
  );
  t.match(claimOf(run, "damage/leader"), { status: "untested", reason: /which is allowed/ });
  t.same(lines("unready"), []);
  t.ok(lines("round").length > 0);
  t.notMatch(JSON.stringify(lines("round")), String(damageIn(run)[0]?.targets));
});

t.test("a replay of the schedule gets the load of the damaging boot", async (t) => {
  const large = { valueBytesMax: 2048 };
  const nemesis = parse(formatSchedule(scriptOf(boot(1, {}, large).records), { endMs: 60_000 }));
  const replay = boot(2, {}, large, { nemesis });

  t.match(replay.evidence.workload, { keys: { rotateAfterOps: 1 } });
  t.ok(replay.evidence.workload.operations.some(({ size }) => size === 2048));
  t.match(claimOf(replay, "damage"), { need: "optional", status: "held" });
});

t.test("a slow client gets more time to fill the files", async (t) => {
  const run = boot(1, {}, { rate: "2/s" });

  t.equal(run.verdict, "valid", run.sentence);
});

t.test("a boot that flipped no bit is no pass", async (t) => {
  const run = boot(1, { isInert: true });

  t.equal(run.verdict, "vacuous");
  t.match(claimOf(run, "damage"), { status: "untested", reason: /before its last 8192 bytes/ });
});

t.test("other runs say that they damaged nothing", async (t) => {
  const excluded = { need: "excluded", reason: /some runs of a search/ };
  const capabilities = new Set<Capability>(["kill", "cut"]);
  const withoutDisks = runVirtualSystem({ driver: () => ({ capabilities }) }, file, search);

  t.match(claimOf(runVirtualSystem({}, file), "damage"), excluded);
  t.equal(claimOf(runVirtualSystem({}), "damage"), undefined);
  t.match(claimOf(withoutDisks, "damage"), { need: "excluded" });
  t.match(claimOf(withoutDisks, "situation/episodes"), { status: "held" });
});
