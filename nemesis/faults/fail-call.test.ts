import t from "tap";
import { oneGroup } from "../../cluster/interfaces/topology.ts";
import type { Observation } from "../fault.ts";
import { beginRun } from "../testing/begin-run.ts";
import { type FakeCalls, fiveServices } from "../testing/fake-calls.ts";
import { fiveNodes } from "../testing/fake-cluster.ts";

const line = { caller: "worker", callee: "db", call: "COMMIT 91bc", how: "reset-after" };

function begin(...entries: Observation[]) {
  const application = { excluded: [], unkillable: [] };
  const topology = { ...oneGroup(fiveNodes), roles: fiveServices, application };
  const timing = { atMs: 1000, forMs: { from: 1000, to: 1000 } };
  const faults = entries.map((own) => ({
    fault: "fail-call",
    parameters: { ...line, ...own },
    ...timing,
  }));
  const run = beginRun({ faults, overlap: true }, { topology });
  const kills = () => run.cluster.calls.filter((call) => call.includes("kill"));
  return { ...run, kills, made: (run.cluster.control.calls as FakeCalls).made };
}

t.test("faults on two edges both see their hits in the one log", async (t) => {
  const run = begin({ occurrence: 3 }, { caller: "api", occurrence: 4 });
  t.same(
    run
      .finish()
      .map(({ evidence }) => evidence)
      .sort(),
    [
      "the proxy of n1 applied reset-after to `COMMIT 91bc`",
      "the proxy of n3 applied reset-after to `COMMIT 91bc`",
    ],
  );
  t.same([run.kills(), run.cluster.isWhole()], [[], true]);
});

t.test("a poll is hit when it finds work", async (t) => {
  const run = begin({ call: "RPOP jobs", how: "kill-after" });
  run.made.push({ name: "RPOP jobs", isEmpty: true });
  run.cluster.clock.run(5000);
  t.same(run.kills(), []);
  run.made.push({ name: "RPOP jobs", isEmpty: false });
  run.cluster.clock.run(500);
  t.same(run.kills(), ["kill n3"]);
  t.has(run.finish(), [{ effective: true, healed: true }]);
});

t.test("a call that is always empty is hit only on request", async (t) => {
  for (const evenIfEmpty of [true, false]) {
    const run = begin({ call: "DEL cache", evenIfEmpty });
    run.made.push({ name: "DEL cache", isEmpty: true });
    t.match(run.finish(), [evenIfEmpty ? { effective: true } : { missed: /evenIfEmpty/ }]);
  }
});

t.test("a call that is never made kills nobody, and the nearest call is named", async (t) => {
  const run = begin({ call: "UPDATE user 3fa2", how: "kill-after" });
  for (const name of ["UPDATE users 3fa1", "UPDATE user 77c0", "SELECT user 3fa3"])
    run.made.push({ name, isEmpty: false });
  const missed =
    "worker → db never made the call `UPDATE user 3fa2`. The nearest call is `UPDATE user 77c0`: update user 77c0";
  t.has(run.finish(), [{ effective: null, healed: true, missed }]);
  t.same([run.kills(), run.cluster.isWhole()], [[], true]);
});
