import fc from "fast-check";
import { isReadOnly, type Op } from "porcupine-ts";
import t from "tap";
import type { SettledClaim } from "../../../../reports/claims/claim.ts";
import { guaranteeKeys } from "../../../system-files/guarantees.ts";
import { loadOf } from "../../run-request.ts";
import { runVirtualSystem } from "../../testing/virtual-system.ts";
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
  const check = (chosen: Removal[]) => {
    const left = ops.filter((op, at) => !chosen.some(({ drops }) => drops(op, at)));
    const load = loadOf(left, sharded.evidence.load.nodes);
    const hasEnd = left.some(({ f }) => f === "availability");
    const checks = sharded.checks.filter(({ checker }) => hasEnd || checker !== "availability");
    const { claims, verdict } = evaluateRunNow({ ...sharded.evidence, load, checks });
    const statusOf = (id: string) => claims.find((claim) => claim.id === id)?.status;
    const listed = (sharded.claims ?? []).filter(({ id }) => hasEnd || id !== "check/availability");
    const wrong = [
      ...listed.filter(({ id }) => statusOf(id) === undefined).map(({ id }) => `${id} is gone`),
      ...chosen.flatMap(({ ids }) => ids).filter((id) => statusOf(id) !== "untested"),
      ...(verdict === "invalid" ? ["a claim that was not tested is never invalid"] : []),
    ];
    if (wrong.length > 0) throw new Error(`without ${chosen.map(({ name }) => name)}: ${wrong}`);
  };
  const examples = removals.map((one): [Removal[]] => [[one]]);
  const property = fc.property(fc.subarray(removals, { minLength: 1 }), check);
  t.doesNotThrow(() =>
    fc.assert(property, { seed: 74, numRuns: 25, examples, includeErrorInReport: true }),
  );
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
    consistency: changed({ promise: "eventual" }, "check/convergence", "required held"),
    // These become options of the model's check.
    ...{
      delivery: ofCheck,
      order: ofCheck,
      isolation: ofCheck,
      groups: ofCheck,
      retention: ofCheck,
    },
    // This only limits the values that the load writes.
    maxValueSize: { id: "load", is: "required held" },
    survives: changed({ survives: ["kill"] }, "fault/pause", "excluded untested"),
    failover: changed({ hasFailover: false }, "failover", "excluded untested"),
    restartAll: changed(
      { allowsRestartAll: false },
      "fault/all-nodes/restart",
      "excluded untested",
    ),
  };
  t.same(Object.keys(claims).sort(), Object.keys(guaranteeKeys).sort());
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
