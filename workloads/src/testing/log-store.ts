import type { Completion, Invocation } from "../../../cluster/interfaces/system.ts";
import { ReplicatedStore } from "./matrix/replicated-store.ts";

/** Returns what to change in a response, if anything. */
export type Tamper = (invocation: Invocation) => Partial<Completion> | false;

/** A correct partitioned log behind a client that may alter its responses. */
export function logStore(tamper: Tamper): (invocation: Invocation, process: number) => Completion {
  const store = new ReplicatedStore("partitioned-log", {});
  return (invocation, process) => ({
    ...store.serve({ ...invocation, process, node: "n1", nowMs: 0 }),
    ...tamper(invocation),
  });
}
