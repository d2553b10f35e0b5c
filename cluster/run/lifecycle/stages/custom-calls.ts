import type { Op } from "porcupine-ts";
import { Lookups } from "../../../../workloads/src/clients/application/lookups.ts";
import { LostSessions } from "../../../../workloads/src/clients/application/lost-sessions.ts";
import { createGenerator, type Generator } from "../../../../workloads/src/clients/generator.ts";
import { renewKeysAtCrashes } from "../../../../workloads/src/clients/keys-at-crash.ts";
import type { Recorder } from "../../../../workloads/src/clients/recorder.ts";
import { withRetries } from "../../../../workloads/src/clients/repeated-calls.ts";
import { retireDuringFaults } from "../../../../workloads/src/clients/retire-keys.ts";
import { runLines } from "../../../../workloads/src/clients/run-lines.ts";
import type { Workload } from "../../../../workloads/src/workload.ts";
import { hasLookups } from "../../../../workloads/src/workload-model.ts";
import type { RunCheck } from "../../../interfaces/command-checks.ts";
import { InputError } from "../../../interfaces/errors.ts";
import type { ClientEnv, NodeName } from "../../../interfaces/node-env.ts";
import type { Client, System } from "../../../interfaces/system.ts";
import { createRng } from "../../../interfaces/utilities/rng.ts";
import type { RunTerms } from "../../verdict/run-terms.ts";

/** A healthy system may respond more slowly than a workload with a short timeout allows. */
const lookupTimeoutMinMs = 2000;

/**
 * A run's generator of operations, with what the custom operations of a system file need: retries, new keys around faults, and
 * the lookups that check `eventually`. `push` takes each line of the history. It ends the run with an `InputError` if a login is
 * refused before the first fault.
 */
export function createCustomCalls(
  context: { workload: Workload; system: System; model: string; seed: number; terms: RunTerms },
  { env, runCheck }: { readonly env: ClientEnv; readonly runCheck?: RunCheck | undefined },
  nodes: readonly NodeName[],
  record: Recorder["record"],
): {
  generator: Generator;
  lookups: Lookups | undefined;
  lostSessions: LostSessions;
  push(op: Op): void;
} {
  const { workload, system, model, seed } = context;
  const { customOperations: operations } = system;
  const rng = createRng(seed);
  // A built-in system must repeat the run of a seed. With shards, the next keys may be available.
  const load = {
    ...workload,
    amount: system.amount,
    keepsKeysInOutages: system.source !== null && !context.terms.topology.shards,
  };
  const generator = createGenerator(load, model, rng.fork("workload"), operations);
  const { application, roles = {} } = context.terms.topology;
  const retiring = application && retireDuringFaults(generator, rng.fork("retire"));
  const renewing = workload.after.readEveryKey ? renewKeysAtCrashes(generator) : undefined;
  const timeoutMs = Math.max(workload.timeoutMs, lookupTimeoutMinMs);
  const place = { env, timeoutMs, process: 0, route: "pinned", seed: "" } as const;
  const openClient = (thread: number, node = ""): Client => {
    const replicas = application && Object.values(roles).find((all) => all.includes(node));
    return system.openClient(model, { ...place, thread, nodes: replicas ?? nodes });
  };
  // The other replicas may never have known the session.
  const lostSessions = new LostSessions((node) =>
    system.openClient(model, { ...place, thread: 0, nodes, ...(node && { home: node }) }),
  );
  const lookups = hasLookups(workload.operations, operations)
    ? new Lookups({
        operations,
        rng: rng.fork("lookups"),
        clock: env.clock,
        openClient,
        runCheck,
        record,
      })
    : undefined;
  let hasFaults = false;
  return {
    generator: operations.size === 0 ? generator : withRetries(generator, env.clock),
    lookups,
    lostSessions,
    push(op) {
      hasFaults ||= runLines.read(op)?.f === "inject";
      if (op.session === "refused" && !hasFaults) throw new InputError(String(op.error));
      retiring?.push(op);
      renewing?.push(op);
      lookups?.push(op);
      lostSessions.push(op);
    },
  };
}
