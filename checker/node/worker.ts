import { parentPort, workerData } from "node:worker_threads";
import { checkers } from "../checkers.ts";
import type { CheckResult } from "../contracts/checker.ts";
import { checkWithoutCustom } from "../history/custom.ts";
import { checkForGroups } from "../history/groups.ts";
import { models } from "../models.ts";
import { checkSafely } from "./check-safely.ts";
import type { WorkerInput, WorkerMessage } from "./run-checks.ts";

/** The entry point of the `runChecks` worker thread, which runs its checks in sequence. */

const { ops, checks, ...limits } = workerData as WorkerInput;

for (const { checker: name, options } of checks) {
  send({ kind: "start" });
  const { result, tookMs } = checkSafely(
    (budget) => {
      const checker = checkers[name];
      if (checker === undefined) {
        const known = Object.keys(checkers).join(", ");
        throw new RangeError(`unknown checker "${name}", expected one of: ${known}`);
      }
      const known = models[String(options["model"])]?.functions ?? checker.functions ?? [];
      return checkForGroups(ops, options, (some) =>
        checkWithoutCustom(some, known, (own) => checker.check(own, options, budget)),
      );
    },
    { ...limits, onInvalid },
  );
  send({ kind: "result", result: { ...result, checker: name, tookMs } });
}

/** Send the verdict now, in case the parent must terminate this thread during the explanation. */
function onInvalid(result: CheckResult): void {
  send({ kind: "invalid", result });
}

function send(message: WorkerMessage): void {
  parentPort?.postMessage(message);
}
