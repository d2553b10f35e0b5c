// A worker thread of `whitewater lab --seeds`. `workerData` is the compiled Go test binary.
import { parentPort, workerData } from "node:worker_threads";
import { runTest, type TestJob } from "./run-test.ts";

parentPort?.on("message", (job: TestJob) => parentPort?.postMessage(runTest(workerData, job)));
