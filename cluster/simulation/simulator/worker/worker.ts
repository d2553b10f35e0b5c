import assert from "node:assert/strict";
import { on } from "node:events";
import { type MessagePort, parentPort } from "node:worker_threads";
import type { ProgramSystem } from "../../../interfaces/system.ts";
import { openHost } from "../../registry/program-host.ts";
import { loadRegistries } from "../../registry/registry.ts";
import { simulateRun } from "../driver/simulate-run.ts";
import { createPlans, type SimPlan, type SimTask } from "../sim-plan.ts";
import { runSeed } from "../sweep/run-seed.ts";
import type { FromWorker, Job, ResultOf, ToWorker } from "./jobs.ts";

// The entry point of a simulator thread. It runs its jobs in order, and sends one result for each.

const registries = await loadRegistries();
let planOf: ((seed: number) => SimPlan) | undefined;
const send = (message: FromWorker): void => parentPort?.postMessage(message);

for await (const [message] of on(parentPort as MessagePort, "message")) {
  const { job, task }: ToWorker = message;
  if (task !== null) planOf = await plansOf(task);
  assert(planOf !== undefined, "the first job comes with its task");
  const plan = planOf(job.seed);
  // A user's JavaScript needs to drain the microtask queue, which is impossible from inside a microtask.
  setImmediate(() => send({ result: runJob(plan, job) }));
}

async function plansOf(task: SimTask): Promise<(seed: number) => SimPlan> {
  const own = task.prepared && openHost(task.prepared);
  const system = own?.system ?? (await importSystem(task.module));
  const systems = new Map([[system.name, system]]);
  const known = { ...registries, systems, ...(own && { systemFiles: own.systemFiles }) };
  const planOf = createPlans(task, known);
  return own ? (seed) => ({ ...planOf(seed), host: own.host }) : planOf;
}

/** A build bundles the built-in systems with this file. Importing their modules would load a second copy. */
async function importSystem(url: string): Promise<ProgramSystem> {
  const loaded = [...registries.systems.values()];
  return loaded.find(({ deployment }) => deployment.module === url) ?? (await import(url)).system;
}

function runJob(plan: SimPlan, job: Job): ResultOf<Job> {
  if (job.kind === "memory") return runSeed(plan, job.seed, job);
  const flag = new Int32Array(job.interrupted);
  return simulateRun(plan, {
    ...job,
    isInterrupted: () => Atomics.load(flag, 0) !== 0,
    onProgress: (progress) => send({ progress }),
    onAnomaly: (anomaly) => send({ anomaly }),
  });
}
