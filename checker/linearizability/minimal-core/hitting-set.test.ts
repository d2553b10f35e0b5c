import t from "tap";
import { createRandom } from "../../testing/random.ts";
import { hittingSet } from "./hitting-set.ts";

const places = [0, 1, 2, 3, 4, 5, 6, 7];

t.test("finds a hitting set iff trying every subset does", async (t) => {
  const random = createRandom(3);
  const subsets = Array.from({ length: 1 << places.length }, (_, bits) =>
    places.filter((place) => ((bits >> place) & 1) === 1),
  );
  const wrong: string[] = [];
  for (let round = 0; round < 300; round++) {
    const sets = Array.from({ length: 1 + random.below(12) }, () => [
      ...new Set([random.pick(places), random.pick(places), random.pick(places)]),
    ]);
    const hits = (chosen: readonly number[]): boolean =>
      sets.every((set) => set.some((place) => chosen.includes(place)));
    const least = Math.min(...subsets.filter(hits).map(({ length }) => length));
    const found = hittingSet(sets, least);
    const isRight = Array.isArray(found) && found.length === least && hits(found);
    if (!isRight || hittingSet(sets, least - 1) !== null) wrong.push(JSON.stringify(sets));
  }
  t.same(wrong, []);
});

t.test("gives up when there are too many sets to try", async (t) => {
  const disjoint = Array.from({ length: 12 }, (_, set) => places.map((place) => 8 * set + place));
  t.equal(hittingSet(disjoint, 11), "too hard");
});
