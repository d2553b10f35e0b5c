import t from "tap";
import { createRandom } from "./testing/random.ts";
import { compareWithReference, referenced } from "./testing/reference.ts";
import { sweepSize } from "./testing/sweeps.ts";

// A quick sample of `npm run fuzz:checker`.
const countOf = (name: string): number =>
  ({ "partitioned-log": 100, "change-feed": 100 })[name] ?? sweepSize(1500, 400);

for (const name of referenced) {
  t.test(`${name} agrees with its reference in both directions`, async (t) => {
    const count = countOf(name);
    const { verdicts, differences } = await compareWithReference(name, createRandom(1), count);

    t.same(differences.slice(0, 1), []);
    t.ok(verdicts.valid >= count / 5, `${verdicts.valid} histories are valid`);
    t.ok(verdicts.invalid >= count / 5, `${verdicts.invalid} histories are invalid`);
  });
}
