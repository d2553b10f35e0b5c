import assert from "node:assert/strict";
import { on } from "node:events";
import { type MessagePort, parentPort } from "node:worker_threads";
import type { ProgramSubject } from "../../interfaces/subject.ts";
import { loadRegistries } from "../../registry/registry.ts";
import { simulateRun } from "../driver/simulate-run.ts";
import { createPlans, type SimPlan } from "../sim-plan.ts";
import { runSeed } from "../sweep/run-seed.ts";
import type { FromWorker, Job, ResultOf, ToWorker } from "./jobs.ts";

// The entry point of a simulator thread. It runs its jobs in order, and sends one result for each.

const registries = await loadRegistries();
let planOf: ((seed: number) => SimPlan) | undefined;
const send = (message: FromWorker): void => parentPort?.postMessage(message);

for await (const [message] of on(parentPort as MessagePort, "message")) {
  const { job, task }: ToWorker = message;
  if (task !== null) {
    const subject = await importSubject(task.module);
    planOf = createPlans(task, { ...registries, subjects: new Map([[subject.name, subject]]) });
  }
  assert(planOf !== undefined, "the first job comes with its task");
  send({ result: runJob(planOf(job.seed), job) });
}

/** A build bundles the built-in subjects with this file. Importing their modules would load a second copy. */
async function importSubject(url: string): Promise<ProgramSubject> {
  const loaded = [...registries.subjects.values()];
  return loaded.find(({ deployment }) => deployment.module === url) ?? (await import(url)).subject;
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
