import t from "tap";
import { isShareBeyondChance, pairsMin, trendBeyondChance } from "./significance.ts";

t.test("a few pairs never show a difference, however large it is", async (t) => {
  const pairs = (count: number) => Array.from({ length: count }, (_, at) => 5 + at);
  t.equal(trendBeyondChance(pairs(3)), 0);
  t.equal(trendBeyondChance(pairs(pairsMin - 1)), 0);
  t.equal(trendBeyondChance(pairs(pairsMin)), 1);
  t.equal(trendBeyondChance(pairs(pairsMin).map((change) => -change)), -1);
  t.equal(trendBeyondChance([]), 0);
  t.equal(trendBeyondChance(Array.from({ length: 50 }, () => 0)), 0);
});

t.test("significance agrees with the tables for Wilcoxon's test", async (t) => {
  // For 20 pairs at two-sided 0.01, the rank sum of one sign is at most 37.
  const ranks = Array.from({ length: 20 }, (_, at) => at + 1);
  const against = (...those: number[]) =>
    trendBeyondChance(ranks.map((rank) => (those.includes(rank) ? -rank : rank)));
  t.equal(against(20, 14), 1);
  t.equal(against(20, 18), 0);
});

t.test("two equal builds rarely show a significant difference", async (t) => {
  // A fixed sequence keeps the test deterministic.
  let state = 1;
  const random = () => {
    state = (state * 48_271) % 2_147_483_647;
    return state / 2_147_483_647 - 0.5;
  };
  let alarms = 0;
  for (let summary = 0; summary < 2000; summary++) {
    if (trendBeyondChance(Array.from({ length: 20 }, random)) !== 0) alarms++;
  }
  t.ok(alarms > 0 && alarms <= 20 + 15, `${alarms} of 2000 nights`);
});

t.test("a finding in only one build is significant if it is frequent enough", async (t) => {
  const [none, some] = [
    { seen: 0, runs: 10 },
    { seen: 5, runs: 10 },
  ];
  t.notOk(isShareBeyondChance(none, some), "Fisher's p is 0.033");
  t.ok(isShareBeyondChance(none, { seen: 7, runs: 10 }), "0.003");
  t.ok(isShareBeyondChance({ seen: 7, runs: 10 }, none));
  t.notOk(isShareBeyondChance(none, none));
  t.ok(isShareBeyondChance(none, { seen: 3, runs: 3 }), "0.0035");
  t.notOk(isShareBeyondChance({ seen: 300, runs: 5000 }, { seen: 310, runs: 5000 }));
});
