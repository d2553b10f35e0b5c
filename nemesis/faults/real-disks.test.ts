import t from "tap";
import { oneGroup } from "../../cluster/interfaces/topology.ts";
import type { Observation } from "../fault.ts";
import { scriptOf } from "../plan/format-schedule.ts";
import type { NemesisSpec, ScriptStep, Step } from "../plan/nemesis-spec.ts";
import { beginRun, entry } from "../testing/begin-run.ts";
import { expectationsOf } from "../verdict/survivable.ts";

type Options = NonNullable<Parameters<typeof beginRun>[1]>;

function run(spec: Partial<NemesisSpec>, options: Options = {}) {
  const { cluster, finish } = beginRun(spec, { realDisks: {}, ...options });
  return { records: finish(), cluster, calls: cluster.calls };
}

function once(fault: string, parameters: Observation, forMs = 2000): Partial<NemesisSpec> {
  const faults = [
    { fault, parameters: { nodes: "n2", ...parameters }, forMs: { from: forMs, to: forMs } },
  ];
  return { faults, atlas: "beyond" };
}

const afterMs = { from: 0, to: 0 };
const inject = (id: string, fault: string, parameters: Observation = {}): Step => ({
  afterMs,
  act: { kind: "inject", id, fault, parameters: { nodes: "n2", ...parameters } },
});
const heal = (id: string): Step => ({ afterMs, act: { kind: "heal", id } });

const evidenceByKind = {
  full: "test writes: before n2 ok; during n2 full; after n2 ok",
  stall: "during n2 blocked",
  "flush-errors": /affected \d+ of \d+ disk operations/,
  rot: "on n2, flipped a bit in log.wal at offset 17",
  truncate: "truncated log.wal to 17 bytes",
  delete: "deleted log.wal",
  rollback: "rolled back log.wal",
};

t.test("each kind takes effect only if the disk shows it, and is healed", async (t) => {
  for (const [kind, evidence] of Object.entries(evidenceByKind)) {
    const { records, cluster } = run(once("disk", { kind }));
    t.match(records, [{ effective: true, healed: true, evidence }], kind);
    t.match(records[0]?.evidence, /after n2 responded$/, kind);
    t.ok(cluster.isWhole(), kind);
    const inert = run(once("disk", { kind }), { realDisks: { isInert: true } });
    t.notOk(
      inert.records.some(({ effective }) => effective),
      kind,
    );
  }
});

t.test("omitted parameters choose what needs no FUSE layer", async (t) => {
  const faults = [entry("disk", {}, [2000, 500]), entry("power-loss", {}, [4000, 500])];
  const details = run({ faults }).records.flatMap(({ detail }) => Object.values(detail));
  t.same([...new Set(details)].sort(), ["full", "none", "stall"]);
});

t.test("a power loss is proven by the remounted disk, however soon it is healed", async (t) => {
  const steps = [inject("a", "power-loss"), heal("a")];
  for (const spec of [once("power-loss", {}, 0), { steps }]) {
    const evidence = "n2 lost the last 2.5 s of unsynced writes;";
    t.match(run(spec).records, [{ effective: true, healed: true, evidence }]);
    t.match(run(spec, { realDisks: { isInert: true } }).records[0], { effective: false });
  }
  t.match(run(once("power-loss", { survives: "torn" })).records[0]?.evidence, "3 of 8 unflushed");
  const lucky = run(once("power-loss", { survives: "torn" }), { realDisks: { isInert: true } });
  t.equal(lucky.records[0]?.effective, null, "all sectors may survive by chance");
});

t.test("a heal restarts the node once after a disk error, and not after a stall", async (t) => {
  const stops = (kind: string) =>
    run(once("disk", { kind })).calls.filter((call) => call === "kill n2").length;
  t.same(["full", "flush-errors", "stall", "slow"].map(stops), [1, 1, 0, 0]);
});

t.test("a rollback copies the files at the injection and restores them at the heal", async (t) => {
  t.same(run(once("disk", { kind: "rollback" })).calls, [
    "kill n2",
    "copy n2 * 0",
    "start n2",
    "kill n2",
    "restore n2 * 0",
    "start n2",
  ]);
  const steps = [
    inject("a", "disk", { kind: "rot" }),
    heal("a"),
    inject("b", "disk", { kind: "rollback" }),
    heal("b"),
  ];
  t.match(run({ steps, atlas: "beyond" }).records, [
    { effective: true },
    { effective: true, evidence: /after n2 responded$/ },
  ]);
});

t.test("a pattern that matches nothing is named", async (t) => {
  const [record] = run(once("disk", { kind: "rot", files: "*.sst" })).records;
  t.match(record, { effective: false, evidence: 'no file with content matches "*.sst"' });
});

t.test("a replay damages the same place", async (t) => {
  const first = run(once("disk", { kind: "rot", files: "*.wal" }));
  t.match(first.calls[1], /^flip n2 \*\.wal [1-9]/);
  t.same(run({ script: scriptOf(first.records) }, { seed: 2 }).calls, first.calls);
});

t.test("a node may refuse to start on damaged files", async (t) => {
  const { records } = run(once("disk", { kind: "rot" }), { realDisks: { detectsDamage: true } });
  t.match(records, [{ effective: true, healed: true, evidence: /after n2 refused$/ }]);
});

t.test(
  "a node that stays down can still be wiped, and a kill of it counts neither way",
  async (t) => {
    const wait = { afterMs: { from: 8000, to: 8000 } };
    const rot = [inject("a", "disk", { kind: "rot" }), heal("a"), wait];
    const faults = ["wipe", "kill"].map(
      (fault, at): ScriptStep => ({
        atMs: 12_000 + at * 4000,
        action: "inject",
        id: fault,
        fault,
        instance: { targets: ["n2"] },
      }),
    );
    const realDisks = { detectsDamage: true };
    const script = [
      ...scriptOf(run({ steps: rot }, { realDisks }).records),
      ...faults,
      { atMs: 13_000, action: "heal", id: "wipe" } as const,
    ];
    t.same(
      run({ script }, { realDisks }).records.map(({ effective }) => effective),
      [true, true, null],
    );
  },
);

t.test("only a minority loses data, and forgets only with the system's promise", async (t) => {
  const losers = (faults: NemesisSpec["faults"], survivesDataLoss: boolean) => {
    const { records, cluster } = run({ faults }, { survivesDataLoss, durationMs: 60_000 });
    const expected = expectationsOf(oneGroup(cluster.control.nodes), records, survivesDataLoss);
    t.same(expected, { safeUntilNs: Number.POSITIVE_INFINITY, liveness: true });
    return new Set(records.flatMap(({ targets }) => targets)).size;
  };
  const rot = entry("disk", { kind: "rot" }, [3000, 500]);
  const forgetting = [
    entry("disk", { kind: ["truncate", "delete", "rollback"] }, [3000, 500]),
    entry("wipe", {}, [3000, 500]),
  ];
  t.equal(losers([rot], false), 2);
  t.equal(losers(forgetting, false), 0);
  t.equal(losers([rot, ...forgetting], true), 2);
});

t.test("the promise ends when a majority has lost data", async (t) => {
  const wipe = (injectedAt: number, node: string) => ({ injectedAt, effect: { forgets: [node] } });
  const records = [wipe(1, "n1"), wipe(2, "n1"), wipe(3, "n2")];
  t.equal(expectationsOf(oneGroup(["n1", "n2", "n3"]), records, true).safeUntilNs, 3);
  t.equal(expectationsOf(oneGroup(["n1", "n2", "n3"]), records).safeUntilNs, 1);
});

t.test("no other fault on a node overlaps its stall, in either order", async (t) => {
  const stall = inject("stall", "disk", { kind: "stall" });
  const skips = (steps: Step[]) =>
    Object.fromEntries(
      run({ steps, atlas: "beyond" }).records.map(({ id, skipped }) => [id, skipped]),
    );
  for (const fault of ["kill", "pause", "power-loss", "wipe", "disk"]) {
    const other = inject("other", fault, { kind: "slow" });
    t.same(skips([stall, other]), { "stall-1": null, "other-1": "the disk of n2 is stalled" });
    t.same(skips([other, stall]), {
      "other-1": null,
      "stall-1": "a stall cannot overlap the other fault on n2",
    });
    t.same(skips([stall, heal("stall"), other]), { "stall-1": null, "other-1": null });
  }
  const at = (atMs: number, fault: string, detail = {}): ScriptStep => ({
    atMs,
    action: "inject",
    id: fault,
    fault,
    instance: { targets: ["n2"], detail },
  });
  const { records, calls } = run({
    script: [at(2000, "disk", { kind: "stall" }), at(2100, "kill")],
  });
  t.match(records, [{ effective: true }, { skipped: "the disk of n2 is stalled" }]);
  t.notOk(calls.includes("kill n2"));
});
