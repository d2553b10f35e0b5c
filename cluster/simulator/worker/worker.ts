import { parentPort, workerData } from "node:worker_threads";
import { loadRegistries } from "../../registry/registry.ts";
import { playRun } from "../driver/play-run.ts";
import { playUnwritten } from "../driver/play-unwritten.ts";
import { createPlans, type SimTask } from "../sim-plan.ts";
import { playSeed } from "../sweep/run-seed.ts";
import type { FromWorker, SeedOrder, TaskOrder } from "./orders.ts";

/** The entry point of a simulator thread. It runs the tasks that it receives in order, until it receives `null`. */

const registries = await loadRegistries();
const planOf = createPlans(workerData as SimTask, registries);
const say = (message: FromWorker): void => parentPort?.postMessage(message);

parentPort?.on("message", (order: SeedOrder | TaskOrder | null) => {
  if (order === null) {
    parentPort?.close();
    return;
  }
  const { seed } = order;
  if ("repeats" in order) {
    say({ result: playSeed(planOf(seed), seed, order.repeats) });
    return;
  }
  const plan = createPlans(order.task, registries)(seed);
  if (!("runDir" in order)) {
    say({ unwritten: playUnwritten(plan, seed) });
    return;
  }
  const flag = new Int32Array(order.interrupted);
  const driven = playRun(plan, {
    ...{ seed, runDir: order.runDir, header: order.header },
    isInterrupted: () => Atomics.load(flag, 0) !== 0,
    onProgress: (progress) => say({ progress }),
    onAnomaly: (anomaly) => say({ anomaly }),
  });
  // The history is on disk. A copy in the message would be in memory three times.
  say({ driven: { ...driven, load: { ...driven.load, ops: [] } } });
});
