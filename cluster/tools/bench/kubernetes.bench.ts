import assert from "node:assert/strict";
import { promisify } from "node:util";
import { median } from "../../../reports/median.ts";
import type { Cluster } from "../../interfaces/control.ts";
import { Connections } from "../../systems/clients/connections.ts";
import { withTestCluster } from "../testing/kubernetes/test-cluster.ts";
import { bootWitnesses, startBystanders } from "../testing/kubernetes/witnesses.ts";
import { check } from "./soak/requirements.ts";

// Starts the same two pods with kubectl alone and with the driver, on the test cluster.

const [rounds, cutsPerRound, clients, loadMs] = [3, 5, 16, 5000];
const links = [
  { from: "n1", to: "n2" },
  { from: "n2", to: "n1" },
];

await withTestCluster(async (access) => {
  const [added, cuts, rates]: [number[], number[], number[]] = [[], [], []];
  for (let round = 0; round < rounds; round += 1) {
    const [plain, plainMs] = await timed(() => startBystanders(access));
    await plain.remove();
    const [cluster, bootMs] = await timed(() => bootWitnesses(access));
    try {
      added.push(bootMs - plainMs);
      for (let cut = 0; cut < cutsPerRound; cut += 1) cuts.push(await timeCut(cluster));
      rates.push(await measureRate(cluster));
    } finally {
      await cluster.down();
    }
  }
  const [addedMs, cutMs, rate] = [median(added), median(cuts), median(rates)];
  check(`the start takes at most 15 s longer: ${(addedMs / 1000).toFixed(1)} s`, addedMs <= 15_000);
  check(`a partition takes effect within 200 ms: ${cutMs.toFixed(0)} ms`, cutMs <= 200);
  check(`${clients} clients sustain 300 requests a second: ${rate.toFixed(0)}`, rate >= 300);
});

async function timed<Result>(work: () => Promise<Result>): Promise<[Result, number]> {
  const startMs = performance.now();
  return [await work(), performance.now() - startMs];
}

async function timeCut({ control }: Cluster): Promise<number> {
  const [, ms] = await timed(() => promisify(control.cut)(links));
  assert.deepEqual(await promisify(control.probeLinks)(links), ["cut", "cut"]);
  await promisify(control.join)(links);
  return ms;
}

async function measureRate({ addresses: { n1: address } }: Cluster): Promise<number> {
  assert(address);
  const connections = new Connections();
  const request = { method: "POST", path: "/", headers: {}, body: "x".repeat(100) };
  const endMs = performance.now() + loadMs;
  let count = 0;
  const running = Array.from({ length: clients }, async () => {
    while (performance.now() < endMs)
      if ((await connections.exchange("n1", address, request, 2000)).kind === "answer") count += 1;
  });
  await Promise.all(running).finally(() => connections.close());
  return (count * 1000) / loadMs;
}
