import type { FaultRecord, Unmet } from "../../../nemesis/verdict/fault-records.ts";
import { printable } from "../../../reports/wording/describe.ts";
import { currentName } from "../../interfaces/aliases.ts";

type Reason = { readonly code: string; readonly text: string };

const remediesIfUnmet: Readonly<Record<Unmet, string>> = {
  trigger: "Check that the workload causes this event, or set a longer `duration`",
  turns: "The load or phase must last until every node has had its turn and recovered",
  target: "Correct the selector, or check what `leader` or `status` reports in the system file",
  phase: "Make that phase longer, unless the fault was skipped for another reason",
};

/** Another fault of the same kind does not make up for these. */
export function neverHappened(records: readonly FaultRecord[]): Reason[] {
  return records.flatMap(({ fault, unmet, skipped }) => {
    if (unmet === undefined) return [];
    const text = `a scheduled ${currentName("faults", fault)} fault never happened, because ${skipped}. ${remediesIfUnmet[unmet]}`;
    return { code: `unmet-${unmet}:${fault}`, text: printable(text) };
  });
}

/** The faults of a trigger all went unverified, although other faults of their kind took effect. */
export function triggeredInVain(records: readonly FaultRecord[]): Reason[] {
  const effective = records.filter((record) => record.effective === true);
  return records.flatMap(({ fault, trigger }) => {
    if (trigger === undefined) return [];
    const others = effective.filter((other) => other.fault === fault);
    if (others.length === 0 || others.some((other) => other.trigger?.event === trigger.event))
      return [];
    const text = `no ${currentName("faults", fault)} fault after the trigger \`${trigger.event}\` had an observable effect. See their evidence in the report`;
    return { code: `no-effect:${fault}`, text: printable(text) };
  });
}
