import t from "tap";
import type { Effect } from "../effect.ts";
import type { ScriptStep } from "../plan/nemesis-spec.ts";
import { beginRun } from "../testing/begin-run.ts";

// The rules for random faults also apply to scripted faults.

type Said = { readonly detail?: Readonly<Record<string, string>>; readonly effect?: Effect };

function inject(
  atMs: number,
  fault: string,
  targets: readonly string[],
  said: Said = {},
): ScriptStep {
  const instance = { targets, ...said };
  return { atMs, action: "inject", id: `${fault}-${atMs}`, fault, instance };
}

const heal = (atMs: number, id: string): ScriptStep => ({ atMs, action: "heal", id });

t.test(
  "a script that stops a majority loses the quorum, whatever effect it declares",
  async (t) => {
    for (const effect of [undefined, { down: ["n1"] }]) {
      const targets = ["n1", "n2", "n3"];
      const kill = inject(2000, "kill", targets, effect === undefined ? {} : { effect });
      const run = beginRun({ script: [kill, heal(5000, "kill-2000")] });

      t.match(run.finish(), [{ effect: { down: targets }, effective: true }]);
      const quorum = run.lines.flatMap(({ f, value }) => (f === "quorum" ? [value.majority] : []));
      t.same(quorum, [false, true]);
    }
  },
);

t.test("links follow from the targets where a script names none", async (t) => {
  const detail = { direction: "from" };
  const [record] = beginRun({ script: [inject(2000, "clog", ["n1"], { detail })] }).finish();
  t.equal(record?.effective, true);
  t.same(new Set(record?.effect.cut?.map(({ from }) => from)), new Set(["n1"]));
});

t.test("a step that would have no effect is skipped with a reason", async (t) => {
  const [record] = beginRun({ script: [inject(2000, "partition", ["n1", "n2"])] }).finish();
  t.match(record, { skipped: "effect.cut lists no links", injectedAt: null });
});

t.test("a node that has lost its data is never started again", async (t) => {
  const broken = inject(2000, "disk", ["n1"], { detail: { kind: "lost-writes" } });
  const script = [broken, heal(5000, "disk-2000"), inject(9000, "kill", ["n1", "n2"])];
  const [, kill] = beginRun({ script }).finish();
  t.match(kill, { skipped: "n1 lost data and must not restart", injectedAt: null });
});

t.test("a script with faultLimits: within stays within what Raft survives", async (t) => {
  const script = [inject(2000, "wipe", ["n1"])];
  const [within] = beginRun({ script, atlas: "within" }).finish();
  const [unsaid] = beginRun({ script }).finish();
  t.match(within, { skipped: "n1 would rejoin after losing durable data" });
  t.match(unsaid, { skipped: null, effect: { down: ["n1"], forgets: ["n1"] } });
});
