import { parentPort, workerData } from "node:worker_threads";
import { runTest, type TestJob } from "./run-test.ts";

parentPort?.on("message", (job: TestJob) => parentPort?.postMessage(runTest(workerData, job)));
