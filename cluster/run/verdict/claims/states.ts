import { groupBy } from "../../../../reports/group-by.ts";
import { plural } from "../../../../reports/wording/describe.ts";
import type { State } from "../../../interfaces/states.ts";
import type { ClaimRun, Entry, Evidence, Family } from "./family.ts";

/** A node catches up, and so reaches many states, only once the fault is healed. */
const aftermathNs = 3e9;

/** One claim for each state that the system file declares. No single run has to reach it, but a campaign does. */
export const stateClaims: Family = {
  list: ({ states = {} }) =>
    Object.entries(states).map(
      ([name, state]): Entry => ({
        id: `state/${name}`,
        text: `the state ${name}`,
        need: "optional",
        source: "`states`",
        settle: (run) => evidenceOf(name, state, run),
      }),
    ),
};

function evidenceOf(name: string, { log, sometimes }: State, run: ClaimRun): Evidence {
  const asserted = (run.assertions ?? []).flatMap((one) =>
    one.kind === "sometimes" && one.message === sometimes && one.outcome === "true" ? one.mono : [],
  );
  const times = [...(run.load.loggedStates?.get(name) ?? asserted)].filter(
    (atNs) => atNs >= 0 && atNs < run.safeUntilNs,
  );
  const faultsAt = (atNs: number): string[] => {
    const active = run.timeline.windows.filter(
      ({ record, from, to }) => record.effective && from <= atNs && atNs < to + aftermathNs,
    );
    return [...new Set(active.map(({ record }) => record.fault))];
  };
  const byFault = groupBy(times.flatMap(faultsAt), (fault) => fault);
  const missing =
    log === undefined
      ? `the assertion "${sometimes}" was never true under load`
      : `no node printed a line that matches /${log}/`;
  return {
    witnesses: times.length,
    shown: `reached ${plural(times.length, "time")}`,
    underFaults: Object.fromEntries(byFault.map((same) => [same[0], same.length])),
    lacking: `${missing}. Correct \`states\`, or configure the system to reach this state sooner`,
    isOwed: true,
  };
}
