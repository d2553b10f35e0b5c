import { checkers, type Op } from "porcupine-ts";
import t from "tap";
import { createRng } from "../cluster/interfaces/rng.ts";
import { createVirtualClock } from "../nemesis/testing/virtual-clock.ts";
import { createGenerator } from "./clients/generator.ts";
import { createInterpreter } from "./clients/interpreter.ts";
import { createRecorder } from "./clients/recorder.ts";
import {
  type ConsistencyLevel,
  checksFor,
  hasOwnChecker,
  type ModelEntry,
  type ModelName,
  models,
} from "./models.ts";
import { createMemoryStore, type Freshness } from "./testing/memory-store.ts";

// Runs each single-operation model against an in-memory store that provides exactly one consistency level, and applies the
// checks of every level.

const budget = {
  stepsMax: 20_000_000,
  configurationsMax: 4_000_000,
  shouldStop: () => false,
};
const loadMs = 1000;
const settleMs = 2000;
const promises: readonly ConsistencyLevel[] = ["linearizable", "session", "eventual"];
const freshnessOf: Readonly<Record<ConsistencyLevel, Freshness>> = {
  causal: "newest",
  linearizable: "newest",
  session: "session",
  eventual: "any",
};

type RunContext = {
  readonly model: ModelName;
  readonly freshness: Freshness;
  /** How many changes to each key are lost during and after the load, including acknowledged changes. */
  readonly forgets?: number;
};

function play({ model, freshness, forgets = 0 }: RunContext): Op[] {
  const clock = createVirtualClock();
  const ops: Op[] = [];
  const rng = createRng(7);
  const store = createMemoryStore({ model, freshness, clock, rng: rng.fork("store") });
  const recorder = createRecorder({
    clock,
    originNs: 0,
    journal: { append: (op) => ops.push(JSON.parse(JSON.stringify(op))) },
    onFailure: (error) => t.fail(error.message),
  });
  const interpreter = createInterpreter({
    workload: {
      clients: 5,
      clientsMax: 5,
      durationMs: loadMs,
      timeoutMs: 100,
      route: "pinned",
      check: [checksFor(model, "eventual")].flat().filter((one) => typeof one !== "string"),
      ...models[model].load,
    },
    generator: createGenerator(models[model].load, model, rng.fork("generator")),
    clock,
    originNs: 0,
    nodes: ["n1", "n2"],
    rng,
    record: recorder.record,
    openClient: store.openClient,
  });
  let hasEnded = false;
  clock.setTimer(loadMs / 2, () => store.forget(forgets));
  interpreter.start(() => {
    store.catchUp();
    store.forget(forgets);
    clock.setTimer(settleMs, () =>
      interpreter.runFinalReads(1000, () => {
        hasEnded = true;
      }),
    );
  });
  clock.run(60_000);
  interpreter.close();
  t.ok(hasEnded, `${model} ends`);
  return ops;
}

function judge(model: ModelName, promise: ConsistencyLevel, ops: readonly Op[]): string[] {
  const checks = checksFor(model, promise);
  if (typeof checks === "string") return [];
  return checks.map(({ checker, options }) => {
    const result = checkers[checker]?.check(ops, options, budget);
    return `${checker} ${result?.verdict}${result?.verdict === "valid" ? "" : `: ${result?.summary}`}`;
  });
}

t.test(
  "a store with a weaker guarantee is not linearizable in any model that has reads",
  async (t) => {
    for (const [model, { read }] of Object.entries<ModelEntry>(models)) {
      if (read === undefined || hasOwnChecker(model)) continue;
      const ops = play({ model: model as ModelName, freshness: "session" });
      t.match(judge(model as ModelName, "linearizable", ops).join(), / invalid/, model);
    }
  },
);

for (const model of Object.keys(models).filter((name) => !hasOwnChecker(name)) as ModelName[]) {
  t.test(
    `${model}: a store is valid by what it promises, and not when it loses a write`,
    async (t) => {
      for (const promise of promises) {
        const verdicts = judge(model, promise, play({ model, freshness: freshnessOf[promise] }));
        const isKept = verdicts.every((verdict) => verdict.endsWith(" valid"));
        t.ok(isKept, `${promise}: ${verdicts}`);
        if (verdicts.length === 0) continue;
        const freshness = freshnessOf[promise];
        const lossy = judge(model, promise, play({ model, freshness, forgets: 3 }));
        t.match(lossy.join(), / invalid/, `${promise}, but forgetful`);
      }
    },
  );
}
