// Gives trials the clients, commands and exits of the application. After an outage it boots again, and they follow the new boot.
import { type Routine, resultOf } from "../../../../nemesis/actor/interpreter.ts";
import type { RunCheck } from "../../../interfaces/command-checks.ts";
import { ClusterError, InputError } from "../../../interfaces/errors.ts";
import { locatesCalls } from "../../../interfaces/exploration.ts";
import type { Client } from "../../../interfaces/system.ts";
import type { Boot, Boots } from "../../../run/lifecycle/boots.ts";
import type { TrialAccess } from "../../../run/lifecycle/stages/stages-options.ts";
import type { LoadOptions, RunRequest } from "../../../run/run-request.ts";
import { timeoutMinMs } from "../trials/trial-calls.ts";
import type { TrialExits } from "./trial-exits.ts";

const notRunning = "the application is not running";

/** `onError` gets an internal error. The routine that waits for the boot then never resumes. */
export function trialAccess(
  { request, cluster: first, env }: LoadOptions,
  boots: Boots,
  exits: TrialExits,
  onError: (error: unknown) => void,
): TrialAccess & { readonly runCheck: RunCheck | undefined } {
  let { control } = first;
  // Another program may have taken the ports of a cluster that is gone.
  let live: Boot | undefined = { cluster: first, env };

  async function boot(): Promise<string | undefined> {
    live = undefined;
    exits.follow(undefined);
    try {
      const next = await boots.boot();
      ({ control } = next.cluster);
      await boots.prepare(next);
      live = { cluster: next.cluster, env: { ...next.env, clock: env.clock } };
      exits.follow(next.cluster);
      return undefined;
    } catch (error) {
      if (error instanceof ClusterError || error instanceof InputError) return error.message;
      throw error;
    }
  }

  return {
    seed: request.seed,
    control: () => control,
    exits: () => exits.update(),
    followOutput: locatesCalls(request.workload.trials)
      ? (onLog) => {
          exits.follow(undefined);
          control.listen?.({ onStart: () => undefined, onLog });
        }
      : undefined,
    duringFault: (edge, isActive, killed = []) => exits.duringFault(edge, isActive, killed),
    bootAgain: (): Routine<string | undefined> => resultOf((done) => boot().then(done, onError)),
    openClient: (thread, process) => clientOf(request, () => live, { thread, process }),
    runCheck:
      first.runCheck &&
      ((node, run, done) =>
        live
          ? live.cluster.runCheck?.(node, run, done)
          : done({ error: `did not run, because ${notRunning}`, hasExited: false })),
    readLedger:
      control.calls?.readLedger &&
      ((standIn, done) =>
        live
          ? control.calls?.readLedger?.(standIn, done)
          : done(new Error(notRunning), { effects: {} })),
  };
}

/** Trials use the replicas of the first entry service, because another service may not know its objects. */
function clientOf(
  { system, model, workload, terms }: RunRequest,
  live: () => Boot | undefined,
  numbers: { readonly thread: number; readonly process: number },
): Client {
  let opened: { readonly boot: Boot; readonly client: Client } | undefined;

  function open({ cluster, env }: Boot): Client {
    const { entry = cluster.control.nodes, roles = {} } = terms.topology;
    const nodes = Object.values(roles).find((all) => all.includes(entry[0] ?? "")) ?? entry;
    const timeoutMs = Math.max(workload.timeoutMs, timeoutMinMs);
    const place = { ...numbers, env, nodes, timeoutMs };
    return system.openClient(model, { ...place, route: "pinned", seed: "" });
  }

  return {
    invoke(invocation, done) {
      const boot = live();
      if (boot === undefined)
        return void setImmediate(() => done({ type: "fail", value: null, error: notRunning }));
      if (opened?.boot !== boot) {
        opened?.client.close();
        opened = { boot, client: open(boot) };
      }
      opened.client.invoke(invocation, done);
    },
    close: () => opened?.client.close(),
  };
}
