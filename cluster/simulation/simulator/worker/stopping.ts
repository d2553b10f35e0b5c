import { setMaxListeners } from "node:events";
import { join } from "node:path";
import { ClusterError, type ClusterErrorCode, InputError } from "../../../interfaces/errors.ts";
import { typedCommand } from "../../../run/planning/repeat-command.ts";
import type { Signals } from "../../../run/run-request.ts";

/** How long a thread may continue after the first signal. The process has to exit within 2 s. */
const graceMs = 1200;

/** Calls `stop` at once when `abortSignal` is aborted, and shortly after `drainSignal` is. Returns a function that cancels this. */
export function stopOnSignals({ drainSignal, abortSignal }: Signals, stop: () => void): () => void {
  // Each parallel run listens, and Node would warn about more than ten.
  setMaxListeners(0, drainSignal, abortSignal);
  let timer: NodeJS.Timeout | undefined;
  const stopSoon = (): void => {
    timer = setTimeout(stop, graceMs);
  };
  drainSignal.addEventListener("abort", stopSoon, { once: true });
  abortSignal.addEventListener("abort", stop, { once: true });
  if (drainSignal.aborted) stopSoon();
  if (abortSignal.aborted) stop();
  return () => {
    clearTimeout(timer);
    drainSignal.removeEventListener("abort", stopSoon);
    abortSignal.removeEventListener("abort", stop);
  };
}

/** Restores the class of the error that ended a thread, which was lost on the way to this thread. */
export function threadError(error: unknown): unknown {
  if (!(error instanceof Error) || !("code" in error)) return error;
  if (error.code === "ERR_WORKER_OUT_OF_MEMORY") {
    const message =
      "the simulator ran out of memory. It keeps a run's whole history in memory. Lower `duration`, `rate` or " +
      "`clients`, or raise Node's heap limit, for example with NODE_OPTIONS=--max-old-space-size=8192";
    return new ClusterError("E_MEMORY", message);
  }
  if (error.name === "InputError") return new InputError(error.message);
  if (error.name !== "ClusterError") return error;
  return new ClusterError(
    error.code as ClusterErrorCode,
    error.message,
    {},
    { cause: error.cause },
  );
}

/** The error of a run that was stopped before it had a verdict. */
export function stoppedError(runDir: string): ClusterError {
  const message =
    "the simulation was stopped without a verdict. To check the operations so far, run: " +
    typedCommand("check", join(runDir, "history.jsonl"));
  return new ClusterError("E_INTERRUPTED", message);
}
