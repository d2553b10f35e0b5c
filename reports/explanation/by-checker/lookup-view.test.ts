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
    `: body.categories was [1] after publish was acknowledged; the suspect is ${fault.name} on db; also found: half-done call (1)`,
  );
  t.match(focus, { fault: fault.id, suspect: { title: `Suspect: ${fault.name} on db` } });
  const home = homeOf({ ...view, endNs: 100e9, bands: [{ ...fault, from: 20e9, to: 21e9 }] }, 0);
  t.ok(home.from <= Number(focus.at) && home.to >= 20e9, "from the call to a much later fault");
});
