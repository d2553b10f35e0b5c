import t from "tap";
import type { Fault } from "../fault.ts";
import type { NemesisSpec } from "../plan/nemesis-spec.ts";
import { beginRun, faults } from "../testing/begin-run.ts";
import { fiveNodes } from "../testing/fake-cluster.ts";
import { Leadership } from "../verdict/leadership.ts";

const forMs = { from: 500, to: 500 };
const killEach = { fault: "kill", parameters: { nodes: "each" } };
const forms: Record<string, Partial<NemesisSpec>> = {
  "an entry": { faults: [{ ...killEach, forMs }] },
  "a sequential schedule": { sequential: true, faults: [{ ...killEach, forMs }] },
  "a script": {
    steps: [
      { afterMs: forMs, act: { kind: "inject", id: "kill", ...killEach } },
      { afterMs: forMs, act: { kind: "heal", id: "kill" } },
    ],
  },
};
const leadership = new Leadership(5);
const sequence = { leadership, recoveryMs: 100, writesMin: 0, onEnd: () => undefined };

for (const [name, spec] of Object.entries(forms)) {
  t.test(`each in ${name} visits the nodes in order`, async (t) => {
    const records = beginRun(spec, { sequence }).finish();
    t.same(records.flatMap(({ targets }) => targets).slice(0, 5), fiveNodes);
    t.notOk(records.some(({ unmet }) => unmet));
  });

  t.test(`each in ${name} goes no further when a node does not come back`, async (t) => {
    const kill: Fault = { ...(faults.get("kill") as Fault), heal: (_, __, done) => done(null) };
    const run = beginRun(spec, { known: new Map([["kill", kill]]), durationMs: 100_000, sequence });
    const skipped = "`each` never reached n2, n3, n4, n5: n1 did not recover";
    t.match(run.finish().at(-1), { skipped, unmet: "turns" });
    t.same([...new Set(run.cluster.calls)], ["kill n1"]);
  });
}

t.test("a script with fixed times ignores the quiet periods", async (t) => {
  const instance = { targets: ["n1"] };
  const run = beginRun({
    quiet: { firstMs: 5000, lastMs: 5000 },
    script: [{ atMs: 2000, action: "inject", id: "early", fault: "kill", instance }],
  });
  run.nemesis.endEarly(6000);
  t.match(run.finish(), [{ id: "early", injectedAt: 2e9 }]);
});

t.test("a timed script ignores the quiet periods", async (t) => {
  const instance = { targets: ["n1"] };
  const script = [{ atMs: 2000, action: "inject", id: "k1", fault: "kill", instance } as const];
  const run = beginRun({ script, quiet: { firstMs: 5000, lastMs: 5000 } });
  run.nemesis.endEarly(30_000);
  t.has(run.finish(), [{ injectedAt: 2e9, healDueAt: 30e9 }]);
});
