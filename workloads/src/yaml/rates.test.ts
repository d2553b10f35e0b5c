import { checkers } from "porcupine-ts";
import t from "tap";
import { phaseRatePattern } from "../reader/load/schema.ts";
import { runClients } from "../testing/run-clients.ts";
import { parseRate, rateIn } from "./units.ts";

t.test("a rate may have decimals, and must be above zero", async (t) => {
  t.same(["0.2/s", "1.5/s", "400/s"].map(rateIn), [0.2, 1.5, 400]);
  for (const text of ["0/s", "0.0/s", ".2/s", "1./s", "0.00001/s"])
    t.equal(rateIn(text), undefined);
  for (const text of ["0/s..0.5/s", "0.2/s..3/s"]) t.match(text, new RegExp(phaseRatePattern));
});

t.test("the clients keep such a rate, and a check can require it", async (t) => {
  const { sent, ops } = runClients({ workload: { ratePerSecond: parseRate("0.2/s") } });
  t.equal(sent.length, 20);
  const budget = { stepsMax: 1, configurationsMax: 1, shouldStop: () => false };
  const check = (rateAtLeastPerSecond: number) =>
    checkers["stats"]?.check(ops, { rateAtLeastPerSecond, okAtLeast: 1, overMs: 100_000 }, budget);
  t.equal(check(0.2)?.verdict, "valid");
  t.equal(check(0.3)?.summary, "only 0.2 operations sent per second (minimum 0.3)");
});
