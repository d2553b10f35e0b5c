import t from "tap";
import { casesOf, seedsUpTo, survey } from "../../systems/testing/generated/survey.ts";

/** Each has a rare case, such as the first reuse of a deleted id. `generated.slow.test.ts` covers many more. */
const rareSeeds = [25, 49, 128, 159, 203, 217, 305, 525, 739, 920, 1077, 1399, 2123, 3468, 4224];

t.test("generated applications get no wrong verdict", async (t) => {
  const { failures, counts } = await survey(casesOf(t, [...seedsUpTo(15), ...rareSeeds]));

  t.same(failures, {});
  // Record fewer undecided cases here. More of them are a regression.
  t.same(counts, { correct: 247, correctUndecided: 141, exposed: 91, exposedUndecided: 20 });
});
