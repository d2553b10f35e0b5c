// Gives trials the call proxy of the current boot. An aim is a fault that waits in the proxy for one call between services.
import { type Routine, resultOf, sleep } from "../../../../nemesis/actor/interpreter.ts";
import type { Done } from "../../../interfaces/control.ts";
import type { CallLog, CallProxy } from "../../../interfaces/named-calls.ts";
import type { NodeName } from "../../../interfaces/node-env.ts";
import type { System } from "../../../interfaces/system.ts";
import { Deadline } from "../../../interfaces/utilities/deadline.ts";
import type { StagesOptions, TrialAccess } from "../../../run/lifecycle/stages/stages-options.ts";
import type { CallAccess } from "../explorer-options.ts";

const pollMs = 100;

/** Undefined if the boot has no proxy. */
export function callAccess(
  options: TrialAccess & Pick<StagesOptions, "system" | "terms" | "clock" | "isOver">,
  restartMs: number,
): CallAccess | undefined {
  const { control, duringFault, clock, isOver } = options;
  if (control().calls?.proxy === undefined) return undefined;
  const { excluded = [], unkillable = [] } = options.terms.topology.application ?? {};
  const proxy = () => control().calls?.proxy as CallProxy;
  const describe = (action: string, { message }: Error) =>
    `Whitewater could not ${action}: ${message}`;
  const attempt = (action: string, start: (done: Done) => void) =>
    resultOf<string | undefined>((done) =>
      start((error) => done(error ? describe(action, error) : undefined)),
    );
  const setAim: CallAccess["setAim"] = (aim, isArmed) =>
    attempt("aim at a call", (done) => proxy().setAim(aim, isArmed, done));

  const stores = storesOf(options.system);
  let [isBoot, isStoreUsed] = [true, false];

  /** The first log has the calls of the boot, which say nothing about where the operations go. */
  function noted(log: CallLog): CallLog {
    const calls = isBoot ? [] : log.calls.filter(({ kind }) => kind !== "upkeep");
    isStoreUsed ||= [...calls, ...log.opaque].some(({ callee }) => stores.includes(callee));
    isBoot = false;
    return log;
  }

  /** The next requests show a service that never becomes ready. */
  function* untilReady(node: NodeName): Routine {
    const [{ isReady }, deadline] = [control(), new Deadline(clock, restartMs)];
    while (
      isReady &&
      !deadline.isDue() &&
      !isOver() &&
      !(yield* resultOf<boolean>((done) => isReady(node, done)))
    )
      yield* sleep(pollMs);
  }

  return {
    setAim,
    mayFail: ({ caller, callee }) => !excluded.includes(caller) && !excluded.includes(callee),
    mayKill: (service) => !unkillable.includes(service) && control().capabilities.has("kill"),
    unusedStores: () => (isStoreUsed ? [] : stores),
    takeLog: () =>
      resultOf((done) =>
        proxy().takeLog((error, log) =>
          done(error ? describe("read the calls", error) : noted(log)),
        ),
      ),
    *restart({ node }, aim) {
      duringFault(aim, true, [node]);
      const problem =
        (yield* attempt(`kill ${node}`, (done) => control().kill(node, done))) ??
        (yield* setAim(aim, false)) ??
        (yield* attempt(`start ${node}`, (done) => control().start(node, done)));
      if (problem === undefined) yield* untilReady(node);
      duringFault(aim, false);
      return problem;
    },
  };
}

/** A container cannot get past its proxy, but a local process may have another address of its store. */
function storesOf({ deployment }: System): string[] {
  if (deployment.kind !== "local") return [];
  const { callees, processes, standIns } = deployment;
  return callees.filter((name) => !(name in processes || name in standIns));
}
