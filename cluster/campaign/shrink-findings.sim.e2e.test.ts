import { existsSync, mkdirSync, readFileSync } from "node:fs";
import { basename, join, relative } from "node:path";
import { setImmediate } from "node:timers/promises";
import t, { type Test } from "tap";
import { type CampaignRun, campaignVerdict } from "../../reports/campaign/campaign.ts";
import { countRuns } from "../../reports/campaign/count-runs.ts";
import { campaignFindings } from "../../reports/campaign/findings/campaign-findings.ts";
import { findingSteps } from "../../reports/campaign/findings/finding-steps.ts";
import { syntheticCampaign } from "../../reports/testing/synthetic-campaign.ts";
import type { CampaignRun as Cell } from "../../workloads/src/reader/expand-matrix.ts";
import { loadCampaign } from "../../workloads/src/reader/load-campaign.ts";
import type { Simulator } from "../run/run-request.ts";
import { loadRegistries } from "../simulation/registry/registry.ts";
import { cellNameOf } from "./campaign-records.ts";
import { mergeCampaigns } from "./merge-campaigns.ts";
import { openFolder } from "./open-folder.ts";
import type { RemoteExecutor } from "./queue/remote-executor.ts";
import { type CampaignRequest, runCampaign } from "./run-campaign.ts";
import { shardOf } from "./shards.ts";
import type { ShrinkRun } from "./shrink-findings.ts";

const registries = await loadRegistries();
const tiny = `{ name: tiny, system: raft-kv, duration: 10s, operations: [{ f: get }],
  check: [{ checker: linearizable, model: versioned-kv }] }`;
const sample = syntheticCampaign({ startedAt: "2026-11-01T01:00:00.000Z", seeds: 1 }).runs.find(
  ({ verdict }) => verdict === "invalid",
) as Required<CampaignRun>;
const shrunk = { summary: "It still fails.", steps: ["Kill the leader."], isMinimal: true };
const stale = "raft-kv, stale read";
const minute = 60_000;
const ignore = (): void => undefined;
const driver = {
  name: "sim",
  isSimulated: true,
  capabilities: new Set(),
  simulate: () => Promise.reject(new Error("a fake run cannot be replayed")),
};

type Options = Partial<CampaignRequest> & {
  readonly shard?: string;
  readonly change?: (cell: Cell) => Cell;
};

/** Campaigns on a virtual clock. A run takes ten minutes, and shrinking one. Seeds 1 and 2 have different findings. */
function campaigns(t: Test) {
  const store = t.testdir({});
  const events: string[] = [];
  let [nowMs, running] = [0, 0];
  t.intercept(performance, "now", { value: () => nowMs });
  const execute: RemoteExecutor["execute"] = async ({ folder, runDir }, cell) => {
    running++;
    await setImmediate();
    running--;
    nowMs += 10 * minute;
    events.push(`run ${cell.seed}`);
    mkdirSync(runDir, { recursive: true });
    const found = ([undefined, "stale-read", "duplicate"] as const)[cell.seed];
    const symptoms = found ? [{ checker: "linearizable", class: found, rule: null }] : [];
    const run = { ...sample, ...cellNameOf(cell), seed: cell.seed, driver: "sim" };
    const verdict = found ? "invalid" : "valid";
    const digest = { ...sample.digest, symptoms };
    return { run: { ...run, verdict, digest, runDir: relative(folder, runDir) } };
  };
  const shrinkRun: ShrinkRun = async (runDir, { budgetMs }) => {
    t.equal(running, 0, "no run is in progress");
    events.push(`shrink ${basename(runDir).at(-1)} in ${budgetMs / minute}`);
    nowMs += minute;
    mkdirSync(join(runDir, "shrunk"));
    return shrunk;
  };
  const start = async (name: string, keys: string, { shard, change, ...options }: Options = {}) => {
    const text = `{ name: night, workloads: [tiny], ${keys} }`;
    const workloads = new Map([["tiny", tiny]]);
    const loaded = shardOf(loadCampaign({ file: "c.yaml", text, registries, workloads }), shard);
    const campaign = change ? { ...loaded, runs: loaded.runs.map(change) } : loaded;
    const { signal } = new AbortController();
    const means = {
      ...{ driver: driver as unknown as Simulator, registries, flags: {}, jobs: 1, notes: {} },
      ...{ budgetMs: campaign.budgetMs ?? Infinity, drainSignal: signal, abortSignal: signal },
      ...{ onNote: ignore, onProgress: ignore, onError: ignore, shrinkRun },
      elsewhere: { execute, close: async () => undefined },
      ...options,
    };
    const opened = await openFolder({ out: join(store, name), resume: true }, campaign, means);
    const end = await runCampaign({ ...means, ...opened });
    return {
      ...end,
      events: events.splice(0),
      findings: campaignFindings(end.result, end.earlier),
    };
  };
  return { store, start };
}

t.test("findings share a part of the budget, and the runs get what is left of it", async (t) => {
  const { start } = campaigns(t);
  const keys = "seeds: 1..7, budget: 55m, shrink: 40%";
  const { events, result } = await start("one/a", keys);
  t.same(events.slice(3), ["run 4", "shrink 1 in 11", "shrink 2 in 21", "run 5", "run 6"]);
  t.match(countRuns(result), { planned: 7, invalid: 2, valid: 4, notRun: 1 });
  const parallel = await start("two/a", keys, { jobs: 2 });
  t.equal(parallel.result.shrinks?.length, 2, "parallel jobs pause too");
});

t.test("a finding on an existing cluster gets no advice to shrink for longer", async (t) => {
  const notes: string[] = [];
  const existing = new Map([["raft-kv", { ...driver, name: "running" } as unknown as Simulator]]);
  const onNote = (line: string) => void notes.push(line);
  await campaigns(t).start("a", "seeds: [1], shrink: 1s", { existing, onNote });
  t.same(notes, ["  raft-kv, stale read cannot be shrunk, because it ran on an existing cluster"]);
});

const real = { driver: { ...driver, isSimulated: false } as unknown as Simulator };

t.test("on a real cluster, a new finding goes before further seeds by default", async (t) => {
  const { start } = campaigns(t);
  const cases = [
    ["budget: 45m", "run 1, shrink 1 in 15, run 2, shrink 2 in 15, run 3"],
    ["budget: 25m", "run 1, shrink 1 in 12.5, run 2, shrink 2 in 4, run 3"],
    ["budget: 12m", "run 1, run 2"],
    ["budget: 5h", "run 1, shrink 1 in 30, run 2, shrink 2 in 29, run 3"],
    ["budget: 5h, shrink: 10%", "run 1, run 2, run 3, shrink 1 in 15, shrink 2 in 29"],
    ["", "run 1, run 2, run 3, shrink 1 in 15, shrink 2 in 15"],
    ["budget: 30m, schedules: [own, crashes]", "run 1, run 1, shrink 1 in 10, run 2"],
  ];
  for (const [at, [keys = "", expected]] of cases.entries()) {
    const { events } = await start(`${at}/a`, `seeds: 1..3, ${keys}`, real);
    t.equal(events.join(", "), expected, keys);
  }
  const parallel = await start("jobs/a", "seeds: 1..6, budget: 2h", { ...real, jobs: 2 });
  t.same([parallel.result.shrinks?.length, parallel.events.at(-1)?.slice(0, 3)], [2, "run"]);
});

t.test("a search, or a variant without a run, goes before shrinking", async (t) => {
  const { start } = campaigns(t);
  const eventsWith = async (name: string, change: (cell: Cell) => Cell) =>
    (await start(name, "seeds: 1..3, budget: 5h", { ...real, change })).events.map((one) =>
      one.slice(0, 8),
    );
  const varied = await eventsWith("varied/a", (cell) => ({
    ...cell,
    variant: { log: `${cell.seed % 2}` },
  }));
  t.same(varied, ["run 1", "run 2", "shrink 1", "shrink 2", "run 3"]);
  const search = {} as NonNullable<Cell["workload"]["search"]>;
  const searched = await eventsWith("search/a", (cell) => ({
    ...cell,
    workload: { ...cell.workload, search },
  }));
  t.same(searched, ["run 1", "run 2", "run 3", "shrink 1", "shrink 2"]);
});

t.test("a finding keeps its priority on resume, and loses it after an attempt", async (t) => {
  const { start } = campaigns(t);
  const keys = "seeds: [1, 3], budget: 50m";
  const interrupt = new AbortController();
  await start("a", keys, {
    ...real,
    drainSignal: interrupt.signal,
    onRun: () => interrupt.abort(),
  });
  const shrinkRun: ShrinkRun = () => Promise.reject(new Error("it never recurred"));
  const order: string[] = [];
  const listeners = { onNote: () => order.push("shrink"), onRun: () => order.push("run") };

  await start("a", keys, { ...real, ...listeners, shrinkRun });

  t.same(order.slice(-2), ["shrink", "run"]);
  t.same((await start("b", keys, real)).events, ["run 1", "run 3", "shrink 1 in 5"]);
});

t.test("the time for shrinking follows the budget, the runs or the campaign file", async (t) => {
  const { start } = campaigns(t);
  const shrinks = async (name: string, keys: string, options?: Options) =>
    (await start(`${name}/a`, `seeds: [1], ${keys}`, options)).events.slice(1);
  t.same(await shrinks("budget", "budget: 5h"), ["shrink 1 in 30"]);
  t.same(await shrinks("runs", ""), ["shrink 1 in 1"]);
  t.same(await shrinks("fixed", "shrink: 7m"), ["shrink 1 in 7"]);
  const onNote = (line: string) => void t.notMatch(line, "no time was left");
  t.same(await shrinks("off", "shrink: off", { onNote }), []);
  t.same(await shrinks("known", "", { baseline: { [stale]: "ticket 1" } }), []);
});

t.test(
  "the next campaign shrinks a finding that got no time, and retention keeps it",
  async (t) => {
    const { store, start } = campaigns(t);
    const notes: string[] = [];
    const onNote = (line: string) => void notes.push(line);
    t.same((await start("a", "seeds: [1], shrink: 1s", { onNote })).events, ["run 1"]);
    t.match(notes, [/no time was left to shrink 1 finding/]);
    t.same((await start("b", "seeds: [3]")).events, ["run 3", "shrink 1 in 1"]);

    const keep = "keep: { valid: 1 campaigns, failures: until noted }";
    const { events, findings } = await start("c", `seeds: [1], ${keep}`);
    t.same(events, ["run 1"], "a finding is shrunk only once");
    await start("d", `seeds: [3], ${keep}`, { notes: { [stale]: "known" } });
    const place = { launcher: ["ww"], runDir: "store/c" };
    t.same(
      findings.flatMap((one) => findingSteps(one, place)).map(({ command }) => command),
      ["ww bundle store/a/runs/tiny-raft-kv-own-1/shrunk"],
    );
    t.ok(existsSync(join(store, "a/runs/tiny-raft-kv-own-1/shrunk")));
    t.notOk(existsSync(join(store, "c/runs/tiny-raft-kv-own-1")));
  },
);

t.test("a failed shrink is recorded, and an interrupted one is repeated on resume", async (t) => {
  const { start } = campaigns(t);
  const interrupt = new AbortController();
  let calls = 0;
  const shrinkRun: ShrinkRun = async () => {
    if (++calls === 2) interrupt.abort();
    throw new Error("it never recurred");
  };
  const first = await start("a", "seeds: 1..2", { shrinkRun, drainSignal: interrupt.signal });
  t.same(
    [first.errors, first.result.stopped, campaignVerdict(first.result)],
    [[], undefined, "invalid"],
  );

  const { events, result } = await start("a", "seeds: 1..2");
  t.same(events, ["shrink 2 in 2"]);
  t.match(result.shrinks, [{ finding: stale, error: "it never recurred" }, { shrunk }]);
});

t.test("an interrupted shrink keeps its best result", async (t) => {
  const interrupt = new AbortController();
  const shrinkRun: ShrinkRun = async () => {
    interrupt.abort();
    return { ...shrunk, isMinimal: false };
  };
  const options = { shrinkRun, drainSignal: interrupt.signal };
  const { result } = await campaigns(t).start("a", "seeds: 1..2", options);
  t.match(result.shrinks, { length: 1, 0: { shrunk: { isMinimal: false } } });
});

t.test("a merged campaign keeps what its shards have shrunk", async (t) => {
  const { store, start } = campaigns(t);
  for (const at of [1, 2]) await start(`${at}/a`, "seeds: 1..2", { shard: `${at}/2` });
  const parts = ["1/a", "2/a"].map((name) => join(store, name));
  const { folder, result } = await mergeCampaigns(parts, {
    out: join(store, "all"),
    notes: {},
    baseline: {},
  });
  t.same(
    result.shrinks?.map(({ runDir }) => existsSync(join(folder, `${runDir}/shrunk`))),
    [true, true],
  );
  t.match(
    readFileSync(join(folder, "report.md"), "utf8"),
    /stale read \(1 run\)\*\*\n(\n- .*)+Shrunk:\*\* It still fails\.\n- 1\\\. Kill the leader\./,
  );
});
