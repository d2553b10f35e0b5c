import t from "tap";
import { type Behavior, runVirtualSystem } from "../../run/testing/virtual-system.ts";

const application = { excluded: [], unkillable: [] };
const nemesis = { faults: [{ fault: "pause", nodes: ["n2"], at: "3s", for: "1s" }] };
const invariant = {
  name: "no duplicates",
  place: "s.yaml:1:1",
  nodes: ["n1"],
  run: "q",
  expect: "",
};
const commandChecks = { drained: [], invariants: [invariant] };
const run = (behavior: Behavior, keys = {}) =>
  runVirtualSystem(
    behavior,
    {
      topology: (nodes) => ({
        groups: nodes.map((name) => ({ name, nodes: [name], quorum: "all", isDefault: true })),
        roles: { api: nodes },
        entry: nodes,
        application,
      }),
      commandChecks,
    },
    { duration: "10s", nemesis, after: { settle: "0s" }, ...keys },
  );

t.test("the times of a schedule count from the end of the warm-up", async (t) => {
  const { records, schedule, durationMs, verdict, warmUpMs = 0 } = run({}, { fitRate: false });

  t.equal(Math.floor(Number(records[0]?.injectedAt) / 1e9), 4 + 3);
  t.match(schedule, /at: 3(s|0\d\d|\.0)/);
  t.ok(durationMs > 14_000);
  t.equal(Math.floor(warmUpMs / 1000), 4);
  t.equal(verdict, "valid");
});

t.test("a slow application gets a longer warm-up, within a limit", async (t) => {
  const slow = run({ hangs: ({ f }, nowMs) => f === "write" && nowMs < 20_000 });
  const broken = run({ hangs: ({ f }) => f === "write" });

  t.ok(Number(slow.records[0]?.injectedAt) > 27e9);
  t.same(broken.records, []);
  t.match(broken.sentence, /Not a pass: warm-up: even without faults.*write at n1.*"timeout"/);
  t.ok(broken.durationMs < 35_000);
});

t.test("a workload with phases warms up before its first phase", async (t) => {
  const phases = [{ name: "ramp", duration: "10s", rate: "20/s..60/s", ...nemesis }];
  const { verdict, records } = run(
    {},
    { duration: undefined, nemesis: undefined, rate: undefined, phases },
  );

  t.equal(verdict, "valid");
  t.equal(Math.floor(Number(records[0]?.injectedAt) / 1e9), 4 + 3);
});

t.test("a check that fails in the warm-up ends the run, and is named as such", async (t) => {
  const early = run({ command: () => ({ output: "v7" }) });
  const late = run({ command: (_, nowMs) => ({ output: nowMs > 8000 ? "v7" : "" }) });

  t.same([early.verdict, early.records, early.vacuousCodes], ["invalid", [], ["check:warm-up"]]);
  t.match(early.sentence, /"no duplicates" does not hold: n1 printed "v7".*the bug needs no fault/);
  t.equal(late.verdict, "invalid");
  t.notMatch(late.sentence, /warm-up/);
});

t.test("a command that breaks after the faults is an environment failure", async (t) => {
  const down = { error: "could not be run", hasExited: false };
  const { verdict, environment } = run({
    command: (_, nowMs) => (nowMs > 8000 ? down : { output: "" }),
  });

  t.same([verdict, environment], ["unknown", ["s.yaml:1:1: the command in n1 could not be run"]]);
});

t.test("every entry node must serve every operation again within the limit", async (t) => {
  const until = (endMs: number) =>
    run({
      hangs: ({ f }, nowMs, _, home) =>
        f === "read" && home === "n3" && nowMs > 8000 && nowMs < endMs,
    });

  t.equal(until(43_000).verdict, "valid");
  t.match(
    until(Infinity).sentence,
    /^No recovery: read has failed since 1\d.*serve read at n3 within .*30s.*"timeout"/,
  );
});

t.test("the limit of a replica that has exited overlaps with the load", async (t) => {
  const isGone = (node: string | undefined, nowMs: number) => node === "n3" && nowMs > 8000;
  const hangs: Behavior["hangs"] = (_, nowMs, _kills, home) => isGone(home, nowMs);

  const long = { duration: "45s", rate: "5/s" };
  const [silent, gone] = [run({ hangs }, long), run({ hangs, isGone }, long)];

  t.match(gone.sentence, /^No recovery: .* at n3/);
  t.ok(silent.durationMs - gone.durationMs > 25_000);
  t.ok(run({ hangs, isGone }).durationMs > 8000 + 30_000, "but is never shorter");
});

t.test("nothing waits for the background work of services that never came back", async (t) => {
  const faults = [{ fault: "kill", nodes: "all", at: "3s", for: "1s" }];
  const down = { error: "could not be run", hasExited: false };

  const { verdict, evidence } = run(
    { readyAfterMs: 1e9, command: (_, nowMs) => (nowMs > 7000 ? down : { output: "" }) },
    { nemesis: { faults } },
  );

  const timeOf = (name: string) => Number(evidence.load.ops.findLast(({ f }) => f === name)?.time);
  t.equal(verdict, "invalid");
  t.ok(timeOf("drain") - timeOf("recovered") < 1e9);
});

t.test("no restart follows a fault that broke one operation at one replica", async (t) => {
  const faults = ["pause", "kill"].map((fault) => ({ fault, nodes: ["n3"], for: "4s" }));
  const until = (endMs: number) =>
    run(
      {
        hangs: ({ f }, nowMs, kills, home) =>
          f === "read" && home === "n3" && nowMs > 8000 && nowMs < endMs && kills === 0,
      },
      { duration: undefined, nemesis: { sequential: true, faults } },
    );

  t.equal(until(20_000).verdict, "valid");
  t.match(until(Infinity).sentence, /^No recovery: .*read at n3/);
});

t.test("without `drained`, an invariant has `timeouts.drain` to become true", async (t) => {
  const until = (endMs: number) =>
    run({ command: (_, nowMs) => ({ output: nowMs > 8000 && nowMs < endMs ? "v7" : "" }) });

  t.same([until(70_000).verdict, until(90_000).verdict], ["valid", "invalid"]);
});

t.test("many short faults without any service raise no alarm", async (t) => {
  const faults = [{ fault: "pause", nodes: "all", every: "1500ms..4s", for: "1s" }];
  const { sentence, records } = run(
    { rejoinMs: 900 },
    { duration: "130s", rate: "10/s", nemesis: { faults } },
  );

  t.match(sentence, /^No anomalies/);
  t.ok(records.length >= 30);
});
