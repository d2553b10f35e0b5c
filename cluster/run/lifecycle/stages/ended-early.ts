import { setTimeout as sleep } from "node:timers/promises";
import type { Cluster } from "../../../interfaces/control.ts";
import { ClusterError, interruptible } from "../../../interfaces/errors.ts";
import type { ProcessExit } from "../../../interfaces/exits.ts";
import { classifyExit } from "../../verdict/exits/classify-exit.ts";

const pollMs = 100;

/**
 * The error for a third-party node that exited before any operation worked. Usually the system file is wrong.
 */
export function endedEarly(
  exit: ProcessExit,
  wasUp: boolean,
  stage = "the preflight check",
): ClusterError {
  const { node, reason, lastLines } = exit;
  const log = lastLines.length === 0 ? "It logged nothing." : "Its last log lines:";
  const message = `${node} exited before ${stage} finished (${reason}). ${log}`;
  return new ClusterError(
    "E_NODE_EXITED",
    [message, ...lastLines].join("\n  "),
    { node },
    wasUp ? { cause: { exit } } : {},
  );
}

/** The exit behind an error of `endedEarly`, if it is a failed assertion or a segmentation fault of a node that was up. A wrong command line does not explain that. */
export function crashBehind(error: unknown): ProcessExit | undefined {
  const { exit } = ((error as Error).cause ?? {}) as { readonly exit?: ProcessExit };
  return exit?.report?.kind === "assertion" || exit?.signal === "SIGSEGV" ? exit : undefined;
}

/**
 * Runs the preflight check, which needs all nodes. Rejects with `endedEarly` as soon as a node crashes or the host kills it, and
 * with E_INTERRUPTED once `signal` is aborted.
 */
export async function whileAllLive(
  cluster: Pick<Cluster, "unexpectedExits">,
  signal: AbortSignal,
  work: (signal: AbortSignal) => Promise<void>,
  stage = "the preflight check",
): Promise<void> {
  const over = new AbortController();
  const working = work(AbortSignal.any([signal, over.signal]));
  const watching = (async (): Promise<void> => {
    while (!over.signal.aborted) {
      const exit = cluster.unexpectedExits().find((one) => classifyExit(one).blame !== "nobody");
      if (exit !== undefined) throw endedEarly(exit, true, stage);
      await sleep(pollMs);
    }
  })();
  try {
    await interruptible(signal, `during ${stage}`, () => Promise.race([working, watching]));
  } finally {
    over.abort();
    await Promise.allSettled([working, watching]);
  }
}
