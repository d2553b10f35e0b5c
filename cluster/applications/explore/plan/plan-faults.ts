// Plans a sweep, which fails each call of one write in a trial of its own. The name of a fault, as `--only` takes it, is
// `OPERATION@CALLER:CALLEE:CALL:OCCURRENCE:METHOD`. Earlier runs have planned the `known` faults, and tried the `tested` ones.
import type { FaultMethod, PlannedFault } from "porcupine-ts/internal";
import { type Edge, edgeName } from "../../../interfaces/calls.ts";
import type { ExploreSpec } from "../../../interfaces/exploration.ts";
import { canHit } from "../../../interfaces/named-calls.ts";
import type { LearnedCall, Observations } from "../calls/profile.ts";
import type { CallAccess } from "../explorer-options.ts";
import type { Group } from "../trials/trial-runner.ts";

export type Target = {
  readonly planned: PlannedFault;
  readonly call: LearnedCall;
  readonly how: FaultMethod;
  readonly rank: number;
};

/** The order of the faults. Most defects are at commits and single writes. Next, each call after a write gets one fault. */
export const ranks = {
  newCall: 0,
  write: 1,
  firstFault: 2,
  kill: 3,
  other: 4,
  tested: 5,
  testedKill: 6,
  fatal: 8,
} as const;

/** The faults of one sweep, and the calls that get none. */
export function planFaults(
  { pair, isKilling }: Pick<Group, "pair" | "isKilling">,
  observed: Observations<LearnedCall>,
  spec: ExploreSpec,
  { mayFail, mayKill }: CallAccess,
): { targets: Target[]; leftOut: string[] } {
  const [f] = pair.operations;
  const calls = observed.calls("usual");
  const { only = [], edge } = spec;
  const isOnEdge = ({ caller, callee }: LearnedCall) =>
    edge === undefined || edge === `${caller}:${callee}`;
  const isWhole = only.length === 0 || only.includes(f) || only.includes(pair.name);
  const all = calls
    .filter((call) => isOnEdge(call) && mayFail(call))
    .flatMap((call) => {
      const { caller, callee, occurrence, text } = call;
      const kills = call.kind === "write" && mayKill(caller) ? (["kill-after"] as const) : [];
      return (isKilling ? kills : methodsFor(call)).map((how): Target => {
        const name = `${f}@${[caller, callee, call.name, occurrence, how].join(":")}`;
        const planned = {
          name,
          caller,
          callee,
          call: call.name,
          occurrence,
          text,
          how,
          ...(call.isEmpty && how.endsWith("after") && { evenIfEmpty: true as const }),
          ...(call.isDeadlock && how === "conflict" && { mayBeImpossible: true as const }),
        };
        return { planned, call, how, rank: rankOf(planned, usualRank(how, call, calls), spec) };
      });
    });
  const targets = all.filter(
    (target) =>
      isWhole ||
      only.some(
        (entry) => entry === target.planned.name || (spec.saved && guards(target, entry, all)),
      ),
  );
  if (!isWhole)
    return {
      targets,
      leftOut: targets[0]
        ? []
        : [`${f} did not make the named call. To fail all its calls, use \`--only ${pair.name}\``],
    };
  const leftOut = [
    ...(calls.some(isOnEdge)
      ? []
      : [`${f} made no call that Whitewater could read${edge ? ` on ${edge}` : ""}`]),
    ...calls
      .filter((call) => isOnEdge(call) && !mayFail(call))
      .map((call) => `\`faults: false\` spares ${edgeName(call)}`),
    ...observed
      .calls("rare")
      .filter(isOnEdge)
      .map((call) => `${call.name} (${edgeName(call)}) was in only one of three runs of ${f}`),
  ];
  return { targets, leftOut: [...new Set(leftOut)] };
}

/**
 * A fix may only have moved the damage of a saved fault, so the same fault also hits each other write. If the fix has replaced the
 * named call, it hits each call on that edge too.
 */
function guards({ planned, call }: Target, entry: string, all: readonly Target[]): boolean {
  if (!isSameFault(planned.name, entry)) return false;
  return (
    call.kind === "write" ||
    (isOnEdgeOf(call, entry) && all.every((one) => one.planned.name !== entry))
  );
}

export function isOnEdgeOf({ caller, callee }: Edge, fault: string): boolean {
  return fault.includes(`@${caller}:${callee}:`);
}

/** Whether two names of faults have the same operation and method, whatever their calls. */
export function isSameFault(one: string, other: string): boolean {
  const withoutCall = (name: string) => name.replace(/@.*:/s, "@");
  return withoutCall(one) === withoutCall(other);
}

function methodsFor(call: LearnedCall): FaultMethod[] {
  const { differsBy = "request", kind } = call;
  const after = ["reset-after", "close-after"] as const;
  // Until its response, the poll that finds the trial's job looks like any other.
  if (differsBy !== "request") return [...after];
  return (["reset-before", ...after, "unavailable", "error-after", "conflict"] as const).filter(
    (how) => canHit(how, call) && (how !== "error-after" || kind === "write"),
  );
}

/** Before the first write, an error has little to leave behind. */
function usualRank(how: FaultMethod, call: LearnedCall, calls: readonly LearnedCall[]): number {
  if (call.kind === "write") return ranks.write;
  if (how !== "reset-after") return ranks.other + 0.1;
  return calls.slice(0, calls.indexOf(call)).some(({ kind }) => kind === "write")
    ? ranks.firstFault
    : ranks.other;
}

function rankOf(
  { name, how }: PlannedFault,
  rank: number,
  { tested = [], known = [] }: ExploreSpec,
): number {
  const age = tested.indexOf(name) / tested.length;
  if (how === "kill-after") return age >= 0 ? ranks.testedKill + age : ranks.kill;
  if (age >= 0) return ranks.tested + age;
  return known.length > 0 && !known.includes(name) ? ranks.newCall + rank / ranks.tested : rank;
}
