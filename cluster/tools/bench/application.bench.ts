import assert from "node:assert/strict";
import { promisify } from "node:util";
import { median } from "../../../reports/median.ts";
import type { Capability, Cluster } from "../../interfaces/control.ts";
import { nodeNames } from "../../interfaces/topology.ts";
import { Connections } from "../../systems/clients/connections.ts";
import { systemFromFile } from "../../systems/system-from-file.ts";
import { bootHealthy } from "../testing/raft-kv-cluster.ts";
import { readProjectSystem } from "./compare-writes.ts";
import { check } from "./soak/requirements.ts";
import { timeDefaultRun } from "./time-default-run.ts";
import { timeWaits } from "./time-waits.ts";

// Measures the cost of observing the call graph with two copies of the example application, and then its default run and
// its waits. With the arguments `SYSTEM_FILE [OTHER_CHECKOUT]`, it measures only the waits of that application.

const rounds = 21;
const sliceMs = 1000;
const warmUpMs = 5000;
const timeoutMs = 5000;
const clientsPerReplica = 8;
// A cache miss calls both Redis and PostgreSQL. Unlike a write, it leaves no background work that would slow the other copy.
const cacheMiss = { method: "GET", path: "/shows/absent", headers: {}, body: null };

const [file, baseline] = process.argv.slice(2);
const system = readProjectSystem("workloads/systems/tickets/system.yaml");
const connections = new Connections();
const booted: Cluster[] = [];
if (file === undefined) {
  try {
    await compare({
      plain: await boot("bench-plain", []),
      observed: await boot("bench-calls", ["calls"]),
    });
  } finally {
    connections.close();
    await Promise.all(booted.map((cluster) => cluster.down()));
  }
  await timeDefaultRun("tickets", "valid");
}
await timeWaits(file ?? system.file, baseline);

async function boot(run: string, needs: readonly Capability[]): Promise<Cluster> {
  const nodes = nodeNames(system.nodesDefault, system);
  const { cluster } = await bootHealthy(run, systemFromFile(system), { nodes, needs });
  booted.push(cluster);
  await requestsPerSecond(cluster, warmUpMs);
  return cluster;
}

async function compare({ plain, observed }: Record<"plain" | "observed", Cluster>): Promise<void> {
  const { count } = observed.control.calls ?? assert.fail("the driver observes calls");
  const rates: { on: number; off: number }[] = [];
  for (let round = 0; round < rounds; round++) {
    // The warm-up of a run also reads the counters once a second.
    const [on] = await Promise.all([requestsPerSecond(observed, sliceMs), promisify(count)()]);
    rates.push({ on, off: await requestsPerSecond(plain, sliceMs) });
  }
  const ratio = median(rates.map(({ on, off }) => on / off));
  const rateOf = (side: "on" | "off") => median(rates.map((rate) => rate[side])).toFixed(0);
  check(
    `observing the call graph costs at most 10%: ${rateOf("on")} requests/s with it, ` +
      `${rateOf("off")} without, ratio ${ratio.toFixed(2)} (medians of ${rounds})`,
    ratio >= 0.9,
  );
}

async function requestsPerSecond({ addresses }: Cluster, forMs: number): Promise<number> {
  const startMs = performance.now();
  let served = 0;
  const clients = Object.entries(addresses).flatMap(([node, address]) =>
    Array.from({ length: clientsPerReplica }, async () => {
      while (performance.now() < startMs + forMs) {
        const outcome = await connections.exchange(node, address, cacheMiss, timeoutMs);
        if (outcome.kind === "answer" && outcome.status === 404) served += 1;
      }
    }),
  );
  await Promise.all(clients);
  assert(served > 0, "the application serves requests");
  return (served * 1000) / (performance.now() - startMs);
}
