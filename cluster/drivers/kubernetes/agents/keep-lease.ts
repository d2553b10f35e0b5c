import { Worker } from "node:worker_threads";
import { scaled } from "../../../interfaces/utilities/timeout-scale.ts";
import { type Kubectl, scopeFlags } from "../api/kubectl.ts";
import { machineFiles } from "./machine-protocol.ts";

// The agent on a Kubernetes node exits unless Whitewater keeps renewing its lease, and its pod then undoes all faults.

const leaseMs = scaled(30_000);
const renewalsPerLease = 10;

/** A checker can block the main thread for longer than the lease. This thread renews it whenever the main thread is silent. */
const deputy = `Promise.all([import("node:worker_threads"), import("node:child_process")]).then(
  ([{ parentPort, workerData: { args, afterMs } }, { execFile }]) => {
    const timer = setInterval(() => execFile("kubectl", args, { timeout: 3 * afterMs }), afterMs);
    parentPort.on("message", () => timer.refresh());
  })`;

type Options = {
  readonly pod: string;
  readonly renew: (leaseMs: number) => Promise<void>;
  readonly onLost: (reason: string) => void;
};

/** Renews an agent's lease until the returned function is called. */
export function keepLease(
  { context, namespace }: Kubectl,
  { pod, renew, onLost }: Options,
): () => void {
  const args = [...scopeFlags(context, namespace), "exec", pod, "--", "touch", machineFiles.lease];
  const workerData = { args, afterMs: Math.round(leaseMs / 4) };
  const worker = new Worker(deputy, { eval: true, execArgv: [], workerData });
  worker.on("error", (error) => onLost(`cannot have its lease renewed: ${error}`));
  // Count renewals instead of time, because responses wait unread while this thread is busy.
  let missed = 0;
  const tick = (): void => {
    if (++missed > renewalsPerLease) onLost(`did not respond for ${leaseMs / 1000} s`);
    worker.postMessage(null);
    renew(leaseMs).then(
      () => {
        missed = 0;
      },
      () => {}, // counted as missed
    );
  };
  const timer = setInterval(tick, leaseMs / renewalsPerLease);
  tick();
  return () => {
    clearInterval(timer);
    void worker.terminate();
  };
}
