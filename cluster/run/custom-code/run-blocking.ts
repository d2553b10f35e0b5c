import { pathToFileURL } from "node:url";
import { MessageChannel, receiveMessageOnPort, Worker } from "node:worker_threads";
import type { Op } from "porcupine-ts";
import type { CheckedResult } from "porcupine-ts/node";
import type { CustomCheck } from "../../../workloads/src/custom-check.ts";
import { builtFile } from "./run-custom-checks.ts";

const thread = `
const { workerData: { url, check, ops, port, done } } = require("node:worker_threads");
process.on("exit", () => { Atomics.store(done, 0, 1); Atomics.notify(done, 0); });
import(url)
  .then(({ runCustomCheck }) => runCustomCheck(check, ops))
  .catch(String)
  .then((result) => port.postMessage(result));`;

/**
 * `runCustomCheck` for the simulator, which is synchronous. It waits for a helper thread, because Ctrl-C can end that wait
 * but could not end a `spawnSync`.
 */
export function runCustomCheckNow(check: CustomCheck, ops: readonly Op[]): CheckedResult {
  const { port1, port2: port } = new MessageChannel();
  const done = new Int32Array(new SharedArrayBuffer(4));
  const url = pathToFileURL(builtFile("run-custom-checks")).href;
  const workerData = { url, check, ops, port, done };
  new Worker(thread, { eval: true, execArgv: [], workerData, transferList: [port] });
  Atomics.wait(done, 0, 0);
  const result = receiveMessageOnPort(port1)?.message;
  if (typeof result !== "object") throw new Error(`cannot run ${check.name}: ${result}`);
  return { ...result, tookMs: 0 };
}
