// In an MIT 6.5840 lab, a clerk is the student's client. All clerks of a run share one process.
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { endingOf, processExit } from "../../interfaces/exits.ts";
import type { Completion } from "../../interfaces/system.ts";
import type { RunRequest } from "../../run/run-request.ts";

/** The error with which a second clerk process rejects every operation; see `go/whitewater/lab/clerk_process.go`. */
const restartedError = "ErrClerksRestarted";

const summary =
  "the clerk process was restarted, so the run stopped early: new clerks could reuse the ids of earlier ones. " +
  "See logs/clients.log, and run the lab again if the machine was overloaded";

/**
 * Ends the load when the clerk process has been restarted, and aborts `restart`. The operations up to then are
 * checked. The verdict is `unknown` unless they show an anomaly, and the servers are not blamed for the outage.
 */
export function stopAtClerkRestart(request: RunRequest, restart: AbortController): RunRequest {
  const { system, drainSignal } = request;
  let end: { readonly exitCode: number; readonly atNs: number } | undefined;
  const watch = ({ error, exitCode }: Completion, atNs: number): void => {
    if (exitCode !== undefined) end = { exitCode, atNs };
    if (error?.endsWith(restartedError)) restart.abort();
  };
  return {
    ...request,
    drainSignal: AbortSignal.any([drainSignal, restart.signal]),
    findExits: async (runDir) => {
      if (end === undefined) return [];
      const log = await readFile(join(runDir, "logs", "clients.log"), "utf8").catch(() => "");
      return [
        processExit({ node: "a clerk", atNs: end.atNs, ending: endingOf(end.exitCode), log }),
      ];
    },
    system: {
      ...system,
      openClient: (model, context) => {
        const client = system.openClient(model, context);
        return {
          invoke: (operation, done) =>
            client.invoke(operation, (completion) => {
              done(completion);
              watch(completion, context.env.clock.now());
            }),
          close: () => client.close(),
        };
      },
      checkTraces: async () => ({
        checker: "clerks",
        ...(restart.signal.aborted
          ? { verdict: "unknown", summary }
          : { verdict: "valid", summary: "all clerks ran in one process" }),
        anomalies: [],
        tookMs: 0,
      }),
    },
  };
}
