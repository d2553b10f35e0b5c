import t from "tap";
import { hashSeeds, hashSeedsInChild } from "./testing/hash-seeds.ts";

const seeds = 50;

t.test("a seed gives the same run in every process, time zone and locale", async (t) => {
  const hashes = hashSeeds(seeds);

  t.equal(new Set(hashes).size, seeds, "each seed gives a different run");
  t.same(hashSeedsInChild(seeds), hashes);
});
