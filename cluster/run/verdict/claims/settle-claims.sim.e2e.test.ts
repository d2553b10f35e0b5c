import * as fc from "fast-check";
import type { Op } from "porcupine-ts";
import { isReadOnly } from "porcupine-ts/internal";
import t from "tap";
import type { SettledClaim } from "../../../../reports/claims/claim.ts";
import { guaranteeKeys } from "../../../systems/schema/guarantee-keys.ts";
import { loadOf } from "../../run-request.ts";
import { type Behavior, runVirtualSystem } from "../../testing/virtual-system.ts";
import { evaluateRunNow } from "../evaluate-run.ts";

const shards = { a: ["n1", "n2"], b: ["n3", "n4", "n5"] };
const topology = () => ({ groups: [], shards: { needs: 1 } });
const sharded = runVirtualSystem({ shards, names: ["shards", "shard"] }, { topology });
const plain = runVirtualSystem({});

function standing(claims: readonly SettledClaim[] = []): Record<string, string> {
  return Object.fromEntries(claims.map(({ id, need, status }) => [id, `${need} ${status}`]));
}

t.test("a default run lists what it proved", async (t) => {
  const held = (...ids: string[]) => ids.map((id) => [id, "required held"]);
  t.equal(sharded.verdict, "valid", sharded.sentence);
  t.has(
    standing(sharded.claims),
    Object.fromEntries([
      ...held("check/linearizable", "complete", "complete/service", "load", "read-back"),
      ...held("fault/kill", "fault/pause", "fault/partition", "failover", "recovery"),
      ["failover/shard:b", "optional held"],
      ["recovery/shard:b", "optional held"],
    ]),
  );
});

t.test("empty evidence holds no claim", async (t) => {
  for (const { evidence } of [plain, sharded]) {
    const { claims } = evaluateRunNow({
      ...evidence,
      load: loadOf([], evidence.load.nodes),
      checks: [],
    });
    t.ok(claims.length > 10);
    t.same(
      claims.filter(({ status }) => status === "held"),
      [],
    );
  }
});

/** Which lines to remove, and the claims that depend on them. */
type Removal = { name: string; drops: (op: Op, at: number) => boolean; ids: string[] };

const { ops } = sharded.evidence.load;
const firstFault = ops.findIndex(({ f }) => f === "inject");
const lastWrite = ops.findLastIndex((op) => op.type === "invoke" && !isReadOnly(op));
const keysOf = (shard: string) => new Set(ops.flatMap((op) => (op.shard === shard ? op.key : [])));
const removals: Removal[] = [
  ...["kill", "pause", "partition", "slow-links"].map((kind) => ({
    name: `the ${kind} faults`,
    // The first fault marks where the list closes.
    drops: ({ process, value }: Op) =>
      process === "nemesis" && String(Object(value).id).startsWith(kind),
    ids: [`fault/${kind}`],
  })),
  ...Object.keys(shards).map((shard) => {
    const keys = keysOf(shard);
    const ids = ["load", "failover", "recovery"].map((family) => `${family}/shard:${shard}`);
    return { name: `the operations of shard ${shard}`, drops: ({ key }: Op) => keys.has(key), ids };
  }),
  {
    name: "the final reads",
    drops: (op, at) => at > lastWrite && op.f === "read",
    ids: ["read-back"],
  },
  {
    name: "the end",
    drops: (_, at) => at > (firstFault + lastWrite) / 2,
    ids: ["complete/service", "read-back"],
  },
];

t.test("without its evidence, a claim becomes untested and never disappears", async (t) => {
  const ofEnd = ["availability", "operations"];
  const check = (chosen: Removal[]) => {
    const left = ops.filter((op, at) => !chosen.some(({ drops }) => drops(op, at)));
    const load = loadOf(left, sharded.evidence.load.nodes);
    const hasEnd = left.some(({ f }) => f === "availability");
    const checks = sharded.checks.filter(({ checker }) => hasEnd || !ofEnd.includes(checker));
    const { claims, verdict } = evaluateRunNow({ ...sharded.evidence, load, checks });
    const statusOf = (id: string) => claims.find((claim) => claim.id === id)?.status;
    const listed = (sharded.claims ?? []).filter(
      ({ id }) => hasEnd || !ofEnd.includes(id.replace("check/", "")),
    );
    const wrong = [
      ...listed.filter(({ id }) => statusOf(id) === undefined).map(({ id }) => `${id} is gone`),
      ...chosen.flatMap(({ ids }) => ids).filter((id) => statusOf(id) !== "untested"),
      ...(verdict === "invalid" ? ["a claim that was not tested is never invalid"] : []),
    ];
    if (wrong.length > 0) throw new Error(`without ${chosen.map(({ name }) => name)}: ${wrong}`);
  };
  const examples = removals.map((one): [Removal[]] => [[one]]);
  const property = fc.property(fc.subarray(removals, { minLength: 1 }), check);
  await t.resolves(fc.assert(property, { seed: 74, numRuns: 25, examples }));
});

t.test("every guarantee of a system file has a claim", async (t) => {
  const byDefault = standing(plain.claims);
  const ofCheck = { id: "check/linearizable", is: "required held" };
  const changed = (file: object, id: string, is: string) => ({
    id,
    is,
    claims: standing(runVirtualSystem({}, file).claims),
  });
  const claims: Record<string, { id: string; is: string; claims?: Record<string, string> }> = {
    consistency: changed({ consistency: "eventual" }, "check/convergence", "required held"),
    // These become options of the model's check.
    ...{
      delivery: ofCheck,
      order: ofCheck,
      changes: ofCheck,
      isolation: ofCheck,
      groups: ofCheck,
      retention: ofCheck,
      compaction: ofCheck,
      compareReplicas: ofCheck,
      conflicts: ofCheck,
      processing: ofCheck,
      permits: ofCheck,
    },
    // These only limit the values that the load writes.
    amount: { id: "load", is: "required held" },
    maxValueSize: { id: "load", is: "required held" },
    survives: changed({ survives: ["kill"] }, "fault/pause", "excluded untested"),
    failover: changed({ hasFailover: false }, "failover", "excluded untested"),
    restartAll: changed(
      { allowsRestartAll: false },
      "fault/all-nodes/restart",
      "excluded untested",
    ),
  };
  const ownChecks = ["durableTerms"];
  t.same([...Object.keys(claims), ...ownChecks].sort(), Object.keys(guaranteeKeys).sort());
  const { evidence } = runVirtualSystem({}, { hasDurableTerms: true });
  const { checks: _, ...unchecked } = evidence;
  t.equal(standing(evaluateRunNow(unchecked).claims)["check/terms"], "required untested");
  for (const [key, { id, is, claims: own }] of Object.entries(claims)) {
    t.equal((own ?? byDefault)[id], is, key);
    if (own !== undefined) t.not(byDefault[id], is, `${key} changes it`);
  }
});

t.test("an operation that always fails does not pass behind the others", async (t) => {
  const client = {
    kind: "program",
    command: "",
    folder: ".",
    operations: ["read", "write", "cas"],
    isShared: false,
  } as const;
  const keys = { duration: "20s", timeout: "250ms", nemesis: { faults: [] } };
  const run = runVirtualSystem(
    { hangs: ({ f }) => f === "cas" },
    { client, model: "cas-register", models: ["cas-register"] },
    keys,
  );
  t.match(run, { verdict: "vacuous", vacuousCodes: ["never-served:cas"] });
});

const calm = { duration: "20s", timeout: "250ms", rate: "50/s", nemesis: { faults: [] } };
const named: Behavior = { shards, names: ["shards", "shard"] };
const isOfB = (key = "") => Number(key.replace(/\D/g, "")) % 2 === 1;

t.test("a shard that is down from the start does not pass as idle", async (t) => {
  const keys = { ...calm, after: { readEveryKey: false } };
  const run = runVirtualSystem({ ...named, hangs: ({ key }) => isOfB(key) }, { topology }, keys);
  t.match(run, { verdict: "vacuous", vacuousCodes: ["dead-keys"] });
  t.match(run.sentence, /^Not a pass: .* Shard b served no request, so read the logs/);
  const adviceIn = ({ claims }: typeof run) => claims?.find(({ id }) => id === "load/shard:b");
  t.match(adviceIn(run), { reason: "it may be down" });
  const idle = runVirtualSystem({ ...named, busy: ["a"] }, { topology }, keys);
  t.match([idle.verdict, adviceIn(idle)], ["valid", { reason: "Raise `keys.count`" }]);
});

t.test("requests that a fault interrupted do not make an idle shard look dead", async (t) => {
  const run = runVirtualSystem(
    { ...named, busy: ["a"], hangs: (_, ms) => ms > 4500 && ms < 6000 },
    { topology },
    {
      ...calm,
      clients: 20,
      timeout: "1s",
      keys: { count: 6, rotateAfterOps: 1 },
      after: { readEveryKey: false },
      check: [{ checker: "recovery" }],
      nemesis: { faults: [{ fault: "pause", nodes: "n2", at: "5s", for: "2s" }] },
    },
  );
  t.equal(run.verdict, "valid", run.sentence);
});

t.test("one key that is never served does not pass in a system without shards", async (t) => {
  const check = [{ checker: "recovery" }];
  const keys = { ...calm, check, keys: { count: 3 }, after: { readEveryKey: false } };
  const run = runVirtualSystem({ hangs: ({ key }) => key === "k1" }, {}, keys);
  t.match(run, { vacuousCodes: ["dead-keys"], sentence: "keys (k1)" });
});

t.test("fresh keys do not hide the outage of a shard", async (t) => {
  const codesUntil = (untilMs: number) =>
    runVirtualSystem(
      { ...named, hangs: ({ key }, ms) => isOfB(key) && ms > 2000 && ms < untilMs },
      { topology },
      {
        ...calm,
        keys: { count: 6, rotateAfterOps: 1 },
        after: { readEveryKey: false },
        check: [{ checker: "recovery" }],
      },
    ).vacuousCodes;
  t.same([codesUntil(15_000), codesUntil(5000)], [["dead-keys"], []]);
});

t.test("faults on one shard do not hide the outage of another", async (t) => {
  const codesWith = (nodes: string) =>
    runVirtualSystem(
      {
        ...named,
        hangs: ({ f, key }, ms) => f === "write" && isOfB(key) && ms > 2000 && ms < 20_000,
      },
      { topology: () => ({ groups: [], shards: { needs: "all" } }) },
      {
        ...calm,
        duration: "26s",
        check: [{ checker: "recovery" }],
        nemesis: { faults: [{ fault: "pause", nodes, every: "4s", for: "500ms" }] },
      },
    ).vacuousCodes;
  t.same([codesWith("n2"), codesWith("n5")], [["outage"], []]);
});

t.test("rejections alone do not prove a conditional write", async (t) => {
  const { evidence } = plain;
  const lines = Array.from({ length: 60 }, (_, at) => ({
    index: 1e6 + at,
    time: 1e12,
    process: 1e6 + at,
    f: "cas",
    key: "k0",
  })).flatMap((call): Op[] => [
    { ...call, type: "invoke" },
    { ...call, type: "fail", error: "ErrVersion" },
  ]);
  const workload = {
    ...evidence.workload,
    model: "cas-register",
    operations: [{ f: "cas", weight: 1 }],
  };
  const { gaps } = evaluateRunNow({
    ...evidence,
    workload,
    load: { ...evidence.load, ops: [...evidence.load.ops, ...lines] },
  });
  t.match(gaps, [{ code: "never-acknowledged:cas", text: '60 "ErrVersion"' }]);
});

t.test(
  "scattered failures on fresh keys are no outage, but a dead shard is one under any faults elsewhere",
  async (t) => {
    const fresh = {
      ...calm,
      duration: "40s",
      keys: { count: 6, rotateAfterOps: 1 },
      after: { readEveryKey: false },
      check: [{ checker: "recovery" }],
    };
    let count = 0;
    const flaky = runVirtualSystem(
      { ...named, hangs: () => ++count % 20 === 0 },
      { topology },
      fresh,
    );
    t.equal(flaky.verdict, "valid", flaky.sentence);
    const nemesis = { faults: [{ fault: "pause", nodes: "n2", every: "4s", for: "500ms" }] };
    const dead = runVirtualSystem(
      { ...named, hangs: ({ key }, ms) => isOfB(key) && ms > 6000 },
      { topology },
      { ...fresh, nemesis },
    );
    t.same(dead.vacuousCodes, ["dead-keys"]);
  },
);

t.test(
  "a shard that still serves reads does not hide its failing writes on fresh keys",
  async (t) => {
    const keys = { count: 6, rotateAfterOps: 1 };
    const run = runVirtualSystem(
      {
        ...named,
        hangs: ({ f, key }, ms) => f === "write" && isOfB(key) && ms > 2000 && ms < 15_000,
      },
      { topology },
      {
        ...calm,
        keys,
        readers: false,
        after: { readEveryKey: false },
        check: [{ checker: "recovery" }],
      },
    );
    t.same(run.vacuousCodes, ["dead-keys"]);
  },
);
