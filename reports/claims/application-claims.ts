import type { ApplicationResult, NotTested, Place } from "../application-result.ts";
import { traitsOf } from "../nodes/fault-traits.ts";
import { plural } from "../wording/describe.ts";
import { placeName } from "../wording/node-list.ts";
import type { SettledClaim } from "./claim.ts";

// A claim is something that a run should show. For an application, each place (a service, or the calls from one service to
// another) gets the claim that a fault took effect there. `witnesses` is the number of such faults.

const whyNotTested = {
  excluded: "excluded by `faults: false`",
  "no-fault": "no fault took effect",
  "seen-late": "no faults, because it had no traffic under the load of the warm-up",
  "not-killed": "not killed. If the data must survive a kill, set `survives: [kill]`",
  "timeout-not-reached":
    "the caller never timed out during a delay. If it has a timeout, set `timeouts.call` to it",
};

/** What was missing at a place that may have had other faults: a part of the id, and its words. */
const aspects: Partial<Record<NotTested["reason"], readonly [string, string]>> = {
  "not-killed": ["kill/", "kills of"],
  "timeout-not-reached": ["timeout/", "timeouts on"],
};

/** One claim for each service and edge of an application. The schedule's own entries have claims that are required. */
export function placeClaims({ services, edges, notTested }: ApplicationResult): SettledClaim[] {
  const held = [...services, ...edges].flatMap(({ faults, ...place }): SettledClaim[] => {
    const witnesses = Object.values(faults).reduce((sum, count) => sum + count, 0);
    const evidence = `${plural(witnesses, "fault")} took effect`;
    return witnesses === 0 ? [] : [{ ...claimAt(place), status: "held", witnesses, evidence }];
  });
  const untested = notTested.map(({ place, reason: code }): SettledClaim => {
    const reason = whyNotTested[code];
    const source = { excluded: "`faults: false`", "not-killed": "`survives` lacks `kill`" };
    const excluded = (code === "excluded" || code === "not-killed") && {
      need: "excluded" as const,
      source: source[code],
    };
    return { ...claimAt(place, aspects[code]), ...excluded, status: "untested", code, reason };
  });
  // A campaign must see that another run reached the timeout.
  const timeouts = edges.flatMap(({ faults, ...place }): SettledClaim[] => {
    const claim = claimAt(place, aspects["timeout-not-reached"]);
    const [, witnesses = 0] =
      Object.entries(faults).find(([kind]) => traitsOf(kind).testsTimeouts) ?? [];
    const isReached = witnesses > 0 && !untested.some(({ id }) => id === claim.id);
    return isReached
      ? [{ ...claim, status: "held", witnesses, evidence: "the caller timed out" }]
      : [];
  });
  const ids = new Set(held.map(({ id }) => id));
  return [...held, ...timeouts, ...untested.filter(({ id }) => !ids.has(id))];
}

function claimAt(place: Place, [aspect, words]: readonly [string, string] = ["", "faults on"]) {
  const name = placeName(place);
  const id = `fault/${aspect}${"service" in place ? "service" : "edge"}:${name}`;
  return { id, text: `${words} ${name}`, need: "optional" as const, source: "`nemesis`" };
}
