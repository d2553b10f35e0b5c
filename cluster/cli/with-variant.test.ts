import { writeFileSync } from "node:fs";
import { join } from "node:path";
import t, { type Test } from "tap";
import { plannedCells, skippedRun } from "../campaign/campaign-records.ts";
import { withFreshSeeds } from "../campaign/fresh-seeds.ts";
import { planCell } from "../campaign/plan-campaign.ts";
import { whyDifferent } from "../campaign/resume-state.ts";
import { shardOf } from "../campaign/shards.ts";
import { dockerDriver } from "../drivers/docker/docker-driver.ts";
import type { System } from "../interfaces/system.ts";
import { allVariants, effectiveVariant, type Variant } from "../interfaces/variants.ts";
import { withSystem } from "../run/prepare/with-system.ts";
import { withVariant } from "../run/prepare/with-variant.ts";
import { loadRegistries } from "../simulation/registry/registry.ts";
import { keepSystem, readArchivedSystem } from "../systems/archive/archived-system.ts";
import { readAllVariants, readSystem } from "../systems/read-system.ts";
import { readCampaign } from "./read-campaign.ts";
import { withSentSystem } from "./send-system.ts";

const registries = await loadRegistries();
const { models } = registries;
const base = `system: store
image: store
port: 80
model: kv
operations: { get: { http: GET / }, put: { http: PUT / } }
`;
const store = `${base}env: { NEXT: "\${variant.cache + 1}" }
variants:
  nodes: [3, 5]
  cache: [1, 9]
  sync:
    never:
    always: { env: { SYNC: always }, survives: [kill, power-loss] }
`;

function envOf({ deployment }: Pick<System, "deployment">): unknown {
  const place = { node: "n1", nodes: ["n1"], ip: "127.0.0.1" };
  return deployment.kind === "containers" && deployment.containerOf(place).env;
}

function campaignIn(folder: string, keys: string) {
  const named = { file: join(folder, "night.yaml"), text: `{ name: night, ${keys} }` };
  return readCampaign(named, registries, {});
}

function fileWith(t: Test, text: string): string {
  return join(t.testdir({ "store.yaml": text }), "store.yaml");
}

t.test("the order of variants covers each combination once, and each value early", async (t) => {
  const all = allVariants({ a: [..."12"], b: [..."1234"], c: [..."123"], d: [..."12"] });
  t.equal(new Set(all.map((one) => JSON.stringify(one))).size, 48);
  const seen = (some: readonly Variant[], ...names: string[]): number =>
    new Set(some.map((one) => names.map((name) => one[name]).join())).size;
  t.same(
    [..."abcd"].map((name) => seen(all.slice(0, 4), name)),
    [2, 4, 3, 2],
  );

  const names = [..."abcdef"];
  const early = allVariants(Object.fromEntries(names.map((name) => [name, ["on", "off"]]))).slice(
    0,
    12,
  );
  const tied = names.flatMap((a) => names.filter((b) => a < b && seen(early, a, b) < 4));
  t.same(tied, [], "no two dimensions always change together");
});

t.test(
  "--variant changes the system, its default workload and the reproduce command",
  async (t) => {
    const file = fileWith(t, store);
    const read = (variant?: string, name = file) =>
      withVariant(name, {
        ...withSystem({ file, text: store }, registries),
        flags: variant === undefined ? {} : { variant },
        isWritten: false,
      });
    t.same(read().flags, { variant: "nodes=3,cache=1,sync=never" });
    t.notMatch(read().text, /power-loss/);
    const chosen = read("sync=always,nodes=5");
    t.same(chosen.flags, { variant: "nodes=5,cache=1,sync=always" });
    t.match(chosen.text, /power-loss/);
    t.equal(chosen.registries.systems.get("store")?.nodesDefault, 5);

    t.throws(
      () => read("sync=alway"),
      /a value of sync \(never, always\), got alway; did you mean/,
    );
    t.throws(() => read("toString=1"), /expected a dimension \(nodes, cache, sync\)/);
    t.throws(() => read("cache=1,cache=9"), /one value for each dimension/);
    const builtIn = { text: "", registries, flags: { variant: "a=b" }, isWritten: true };
    t.throws(() => withVariant("append", builtIn), /applies only to a system file/);
    t.same(effectiveVariant({ nodes: "3", cache: "1" }, 4), { cache: "1" });
  },
);

t.test("both forms of a stored system repeat the variant", async (t) => {
  const folder = t.testdir({ "store.yaml": store, plain: {}, archived: {} });
  const variant = { cache: "9", sync: "always" };
  const system = readSystem(join(folder, "store.yaml"), models, undefined, undefined, variant);
  writeFileSync(join(folder, "plain", "system.yaml"), system.text);
  await keepSystem(system, join(folder, "archived"));
  for (const read of [
    system,
    readSystem(join(folder, "plain", "system.yaml"), models),
    readArchivedSystem(join(folder, "archived"), models, variant).system,
  ]) {
    t.same(envOf(read), { NEXT: "10", SYNC: "always" });
    t.same(read.variants?.chosen, { nodes: "3", ...variant });
  }
});

t.test("a mistake in any value is reported once, where it is written", async (t) => {
  const folder = t.testdir();
  const problems = (text: string): string => {
    writeFileSync(join(folder, "s.yaml"), base + text);
    try {
      return `${readAllVariants(join(folder, "s.yaml"), models).length} variants`;
    } catch (error) {
      return (error as Error).message.replaceAll(join(folder, "s.yaml"), "");
    }
  };
  t.match(
    problems("variants:\n  nodes: [3, 99]\n  a: { x: {}, y: { prot: 1 } }"),
    /^:7:14: nodes: .*got 99\n:8:20: .*prot.*$/,
  );
  t.match(problems("variants: { a: [1, 2] }"), /^:6:13: variants.a: no template uses/);
  t.match(problems(`user: x\nsetup: \${variant.b}\nvariants: { a: [1] }`), /^:7:8: .*`variant.b`/);
  t.match(problems("variants: { a: { x: { system: y } } }"), /^:6:23: .*cannot set this key/);
  t.match(problems("variants: { a: [x y] }"), /^:6:17: .*without spaces/);
  t.match(problems("nodes: [a:1]\nvariants: { a: [1] }"), /only to nodes that Whitewater starts/);
  t.equal(problems("variants: { nodes: [1, 3], a: null }"), "2 variants");
});

t.test("a campaign's seeds choose the variants", async (t) => {
  const folder = t.testdir({ "store.yaml": store });
  const read = await campaignIn(folder, "workloads: [store.yaml], seeds: { count: 8 }");
  const { campaign } = read;
  const under = (name: string) => campaign.runs.filter(({ schedule }) => schedule === name);
  t.equal(campaign.runs.length, 16);
  t.equal(new Set(under("own").map(({ variant }) => JSON.stringify(variant))).size, 8);
  t.same(
    under("durability").map(({ variant }) => variant?.["sync"]),
    Array(8).fill("always"),
    "a default schedule runs only on variants that promise to survive it",
  );

  const means = {
    driver: dockerDriver(),
    flags: {},
    registries: read.registries,
    jobs: 1,
    budgetMs: 1,
  };
  const cell = under("own")[1] ?? (t.fail("no second run") as never);
  const sent = { file: cell.source, path: "store.yaml", isWorkload: true, key: "" };
  const onWorker = withSentSystem(
    registries,
    { cell, system: sent, flags: {}, isSample: false },
    folder,
  );
  for (const known of [read.registries, onWorker]) {
    const { system, workload, repeat } = planCell(cell, { ...means, registries: known });
    t.equal(workload.nodes, 5);
    t.same(envOf(system), { NEXT: "10", SYNC: "always" });
    t.match(repeat, /--variant '?nodes=5,cache=9,sync=always'? --seed 2$/);
  }
  t.same(skippedRun(cell, "docker", "").variant, cell.variant);

  const [first] = withFreshSeeds(campaign, "2..9").runs;
  t.same([first?.seed, first?.variant], [2, cell.variant], "random seeds choose as fixed ones do");

  const { name, variants = {} } = campaign;
  const stored = {
    whitewater: 1,
    name,
    variants,
    startedAt: "",
    durationMs: 0,
    runs: [],
    planned: plannedCells(campaign.runs),
  } as const;
  const changed = { ...campaign, variants: { store: { cache: ["1", "8"] } } };
  t.equal(whyDifferent(stored, campaign, means), null);
  t.match(whyDifferent(stored, changed, means), /variants/);
  const withAgent = {
    ...cell,
    ...skippedRun(cell, means.driver.name, ""),
    skipped: undefined,
    verdict: "valid",
    digest: { access: { allow: ["agent"] } },
  };
  t.match(
    whyDifferent({ ...stored, runs: [withAgent as never] }, campaign, means),
    /--allow agent/,
  );
  t.not(shardOf(changed, "1/2").shard?.fingerprint, shardOf(campaign, "1/2").shard?.fingerprint);
});

t.test("a workload that sets its nodes runs only on the variants of that size", async (t) => {
  const folder = t.testdir({
    "store.yaml": `${base}variants: { nodes: [3, 5] }`,
    "five.yaml":
      "{ name: five, system: store.yaml, nodes: 5, model: kv, operations: [{ f: get }, { f: put }], check: [{ checker: stats }] }",
  });
  const { campaign } = await campaignIn(folder, "workloads: [five.yaml], seeds: 1..2");
  t.same(
    campaign.runs.map(({ variant }) => variant),
    [{ nodes: "5" }, { nodes: "5" }],
  );
});
