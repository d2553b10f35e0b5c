import type { ClientEnv } from "../interfaces/node-env.ts";
import type { Completion, Invocation, Subject } from "../interfaces/subject.ts";
import { subject as raftKv } from "../subjects/raft-kv/subject.ts";
import { createSiteMap } from "../subjects/two-phase-commit/site-map.ts";
import { subject as twoPhaseCommit } from "../subjects/two-phase-commit/subject.ts";
import { bootHealthy, median } from "../testing/raft-kv-cluster.ts";

// Measures the cost of a two-site transaction relative to a raft-kv put. Each system has three nodes in Docker, and the two
// are measured alternately. No two clients share a key.

const rounds = 11;
const sliceMs = 1000;
const nodes = ["n1", "n2", "n3"];
const siteOf = createSiteMap({ shardsOfA: 4, shardsOfB: 4, shardsOfC: 4 });
let fresh = 0;

type Store = {
  readonly subject: Subject;
  readonly model: string;
  readonly env: ClientEnv;
  readonly write: (keys: readonly [string, string], version: number) => Invocation;
};

const single = await bootHealthy("bench-puts", raftKv, { nodes });
try {
  const spread = await bootHealthy("bench-commits", twoPhaseCommit, { nodes });
  await compare(
    {
      subject: raftKv,
      model: "versioned-kv",
      env: single.env,
      write: ([key], version) => ({ f: "put", key, value: { value: "v", version } }),
    },
    {
      subject: twoPhaseCommit,
      model: "rw-register",
      env: spread.env,
      write: (keys) => ({ f: "txn", value: keys.map((key) => ["w", key, "v"]) }),
    },
  ).finally(spread.cluster.down);
} finally {
  await single.cluster.down();
}

async function compare(puts: Store, commits: Store): Promise<void> {
  for (const store of [puts, commits, puts, commits]) await countWrites(store, 32);
  for (const clients of [32, 1]) {
    const ratios: number[] = [];
    for (let round = 0; round < rounds; round++) {
      ratios.push((await countWrites(puts, clients)) / (await countWrites(commits, clients)));
    }
    console.log(
      `concurrency ${clients}: a transaction across two sites costs as much as ${median(ratios).toFixed(1)} puts (median of ${rounds})`,
    );
  }
}

async function countWrites(
  { subject, model, env, write }: Store,
  clients: number,
): Promise<number> {
  const endMs = performance.now() + sliceMs;
  let count = 0;
  const writeOn = async (_: unknown, thread: number): Promise<void> => {
    const client = subject.openClient(model, {
      env,
      nodes,
      process: thread,
      thread,
      route: "leader",
      seed: "bench",
      timeoutMs: 5000,
    });
    const keys = [keyAt("A"), keyAt("B")] as const;
    for (let version = 0; performance.now() < endMs; version++) {
      const { type } = await new Promise<Completion>((done) =>
        client.invoke(write(keys, version), done),
      );
      if (type === "ok") count += 1;
    }
  };
  await Promise.all(Array.from({ length: clients }, writeOn));
  return count;
}

function keyAt(site: string): string {
  const key = `k${fresh++}`;
  return siteOf(key) === site ? key : keyAt(site);
}
