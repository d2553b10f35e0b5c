import t from "tap";
import type { Model } from "../../contracts/model.ts";
import type { Op } from "../../history/history.ts";
import { operationsOf } from "../../history/operations-of.ts";
import { models } from "../../models.ts";
import { corrupt } from "../../testing/corrupt.ts";
import { generateHistory } from "../../testing/histories.ts";
import { createRandom } from "../../testing/random.ts";
import { unlimited } from "../../testing/script.ts";
import { searchOf } from "../../testing/search-of.ts";
import { certify } from "../certify.ts";
import { decide } from "../decide.ts";
import { relax } from "../minimal-core/relax.ts";
import { verifyWitness } from "../verify-witness.ts";

const model = models["kv"] as Model;

function history(seed: number): Op[] {
  const rest = { keys: 1, rotateAfter: Infinity, maybe: 0.02, lost: 0.02, values: null };
  const shape = { model: "kv", operations: 1500, clients: 30, ...rest };
  return generateHistory(shape, createRandom(seed));
}

t.test("many appends concurrent with a put need no search, and the witness is valid", async (t) => {
  for (const seed of [1, 2, 3]) {
    const operations = operationsOf(history(seed));
    const decision = decide(model, operations, unlimited);
    t.match(decision, { verdict: /^valid$/, engine: "stretches" });
    if (decision.verdict !== "valid") continue;
    t.equal(verifyWitness(model, operations, decision.witnesses()), null);
  }
});

t.test("a read of a wrong string gives a minimal core that the search also refutes", async (t) => {
  let fast = 0;
  const budget = { ...unlimited, stepsMax: 100_000 };
  for (const seed of [1, 2, 3]) {
    const operations = operationsOf(corrupt(history(seed), createRandom(seed)));
    const decision = decide(model, operations, budget);
    if (decision.verdict !== "invalid" || decision.core === null) continue;
    fast++;
    const search = searchOf(model, relax(model, operations, decision.rows, decision.core));
    t.not(search.advance(100_000, Infinity), "valid", `seed ${seed}`);
    const certificate = certify(model, operations, budget);
    if (certificate.verdict !== "invalid") continue;
    t.equal(certificate.anomaly.isMinimal, true);
    t.ok((certificate.anomaly.core ?? []).length <= 4, `${certificate.anomaly.core?.length}`);
  }
  t.ok(fast >= 2, `${fast} of 3 were decided without a search`);
});
