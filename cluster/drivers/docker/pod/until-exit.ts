import { endingOf, type ProcessExit, processExit } from "../../../interfaces/exits.ts";
import { readContainerLog } from "../engine/container-log.ts";
import { reasonOf, statusOf } from "../engine/engine-error.ts";
import type { Pod } from "./pod.ts";

/** A crash prints its cause before the stack traces of all threads. */
const linesRead = 2000;

/** Waits until a node's process exits, and returns how. Null if the exit was expected by then, or `signal` is aborted. */
export async function untilExit(
  { node, container, originNs }: Pod,
  { isExpected, signal }: { readonly isExpected: () => boolean; readonly signal: AbortSignal },
): Promise<ProcessExit | null> {
  const now = (): number => Number(process.hrtime.bigint()) - originNs;
  try {
    const { StatusCode } = (await container.wait({ abortSignal: signal })) as {
      readonly StatusCode: number;
    };
    const atNs = now();
    if (isExpected()) return null;
    const { State } = await container.inspect();
    const log = (await readContainerLog(container, { tail: linesRead })).toString("utf8");
    const isOutOfMemory = State.OOMKilled;
    return processExit({ node, atNs, ending: endingOf(StatusCode), isOutOfMemory, log });
  } catch (error) {
    if (signal.aborted) return null;
    const reason = `Whitewater lost track of its container: ${reasonOf(error)}`;
    const exit = { node, reason, atNs: now(), isFatal: false, isEnvironment: true, lastLines: [] };
    // An engine that responds with an error is still reachable for the other nodes.
    return statusOf(error) === null ? { ...exit, isOutOfReach: true } : exit;
  }
}
