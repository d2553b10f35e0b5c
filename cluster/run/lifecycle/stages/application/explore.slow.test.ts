import t from "tap";
import { documentStore, survey } from "../../../testing/explored/survey.ts";

t.test("10,000 generated applications get no wrong verdict", { timeout: 0 }, async (t) => {
  const outcomes = survey(documentStore(t), 1, 10_000);
  for (const [outcome, seeds] of Object.entries(outcomes)) t.comment(`${outcome}: ${seeds.length}`);

  t.same(outcomes["legal: invalid"], undefined);
  t.same(outcomes["exposed: valid"], undefined);
  t.ok(
    [outcomes["legal: unknown"] ?? [], outcomes["legal: vacuous"] ?? []].flat().length < 100,
    "few correct applications are undecided",
  );
});
