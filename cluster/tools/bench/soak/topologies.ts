import { readFile } from "node:fs/promises";
import { join } from "node:path";
import type { RunResult } from "../../../../reports/result.ts";
import { runCli } from "../../testing/cli.ts";
import { type Checks, check } from "./requirements.ts";

/** A result with the summary that the terminal showed. */
type Run = RunResult & { readonly summary: string };

const redisShards = ["s1", "s2", "s3"];
const seeds = [1, 2, 3, 4, 5];

/** The known verdicts of the examples with shards or roles. */
export const topologyChecks: Checks = [
  ["system/redis-cluster/system", (folder) => checkLoss(folder, redisShards, "system")],
  ...redisShards.map((shard): Checks[number] => [
    `system/redis-cluster/one-shard/${shard}`,
    (folder) => checkLoss(folder, [shard], "one-shard", "--variant", `shard=${shard}`),
  ]),
  ["system/redis-cluster/undeclared", checkUndeclared],
  ["system/etcd-shards/system", checkEtcdShards],
  ["system/patroni-haproxy/kill-proxy", checkProxyOutage],
];

async function run(folder: string, seed: number, file: string, ...flags: string[]): Promise<Run> {
  const out = join(folder, String(seed));
  const common = ["--driver", "docker", "--seed", String(seed), "--out", out];
  const { stdout, stderr } = await runCli("run", file, ...flags, ...common);
  console.log(stderr + stdout);
  return { ...JSON.parse(await readFile(join(out, "result.json"), "utf8")), summary: stdout };
}

async function checkLoss(folder: string, shards: string[], file: string, ...flags: string[]) {
  let found = 0;
  for (const seed of seeds) {
    const { verdict, sentence } = await run(folder, seed, `redis-cluster/${file}`, ...flags);
    const [headline = ""] = sentence.split(":");
    const isNamed = shards.some((shard) => headline.includes(`in shard ${shard}`));
    if (verdict === "invalid" && isNamed) found += 1;
  }
  check(`${found} of ${seeds.length} runs are invalid in shard ${shards.join(" or ")}`, found >= 4);
}

async function checkUndeclared(folder: string): Promise<void> {
  for (const [at, shard] of ["all", "all", ...redisShards].entries()) {
    const variant = ["--variant", `shard=${shard}`];
    const { verdict, summary } = await run(folder, at + 1, "redis-cluster/undeclared", ...variant);
    check(`with keys on ${shard}, the run is not valid`, verdict !== "valid");
    check("the summary suggests declaring the shards", summary.includes("`shards`"));
  }
}

async function checkEtcdShards(folder: string): Promise<void> {
  for (const seed of seeds) {
    const { verdict, exercised, summary } = await run(folder, seed, "etcd-shards/system");
    const shards = new Set(exercised?.failovers.map(({ shard }) => shard));
    check(`seed ${seed} is valid`, verdict === "valid");
    check("each shard failed over", [...shards].sort().join() === "s1,s2");
    check("two leaders are not mentioned", !/claims? to lead|(two|several) leaders/i.test(summary));
  }
}

async function checkProxyOutage(folder: string): Promise<void> {
  const { verdict, exercised, summary } = await run(folder, 1, "patroni-haproxy/kill-proxy");
  const outage = exercised?.outages?.find(({ of }) => of === "writes");
  const seconds = outage === undefined ? 0 : (outage.toNs - outage.fromNs) / 1e9;
  check("killing the only HAProxy raises no alarm", verdict === "valid" && !outage?.overLimit);
  // The kill itself takes a part of the fault's 20 s.
  check(`the write outage of ${seconds.toFixed(1)} s covers the fault`, seconds >= 18);
  check("the summary shows the outage", /recovery +longest outage: .*writes/.test(summary));
}
