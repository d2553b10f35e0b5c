import assert from "node:assert/strict";
import t from "tap";
import { homeOf } from "../../page/timeline/model/opening-view.ts";
import { withWrongLookup } from "../../testing/lookup-run.ts";
import { syntheticRun } from "../../testing/synthetic-run.ts";
import { factsOf, viewModel } from "../../view-model.ts";
import { sentenceOf } from "../run-sentence.ts";

t.test("the summary, the suspect and the timeline show the same value and fault", async (t) => {
  const run = withWrongLookup(syntheticRun({ verdict: "invalid", operations: 300 }));

  const view = viewModel(run);

  const [focus, fault] = [view.focuses[0], view.bands.at(-1)];
  assert(focus && fault);
  t.match(
    sentenceOf(run.result, () => factsOf(run)),
    `: body.categories was [1] after publish was acknowledged; the likely cause is ${fault.name} on db; also found: half-done call (1)`,
  );
  t.match(focus, { fault: fault.id, suspect: { title: `Likely cause: ${fault.name} on db` } });
  const home = homeOf({ ...view, endNs: 100e9, bands: [{ ...fault, from: 20e9, to: 21e9 }] }, 0);
  t.ok(home.from <= Number(focus.at) && home.to >= 20e9, "from the call to a much later fault");
});

t.test("an earlier crash comes before the advice to wait", async (t) => {
  const run = withWrongLookup(syntheticRun({ verdict: "invalid", operations: 300 }));
  const [check] = run.result.checks;
  assert(check?.anomalies[0]?.detail?.kind === "lookup");
  const detail = { ...check.anomalies[0].detail, notes: ["Raise `timeouts.drain`"] };
  const lookups = { ...check, anomalies: [{ ...check.anomalies[0], detail, time: 9e9 }] };
  const shownAfter = (time: number) => {
    const anomalies = [{ kind: "gave-up", related: [], nodes: ["worker"], time }] as const;
    const result = { ...run.result, checks: [lookups, { ...check, checker: "exits", anomalies }] };
    const [focus] = viewModel({ ...run, result }).focuses;
    return `${sentenceOf(result, () => factsOf(run))}\n${focus?.notes}`;
  };

  t.match(shownAfter(7e9), /\nworker crashed at 7.*`timeouts.drain`/);
  t.match(shownAfter(10e9), /^Wrong final state on k4:.*\nRaise `timeouts.drain`.$/);
});
