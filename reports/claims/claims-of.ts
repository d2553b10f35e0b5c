import type { CheckerResult, RunResult } from "../result.ts";
import { checkName } from "../wording/check-name.ts";
import { formatMoment, plural, withClients } from "../wording/describe.ts";
import { describeLateOutage } from "../wording/outage.ts";
import { placeClaims } from "./application-claims.ts";
import { leftOutClaim, type SettledClaim } from "./claim.ts";

export type WithClaims = Pick<RunResult, "verdict" | "checks" | "faults" | "vacuous"> &
  Partial<RunResult>;

/** The claims of a stored run. Every output reads them here, because older runs have none. Their stored verdict stays. */
export function claimsOf(result: WithClaims): readonly SettledClaim[] {
  if (result.claims !== undefined) return result.claims;
  const { checks, vacuous, exercised } = result;
  // The reasons cover the checks that proved nothing.
  const shown = checks.filter(({ verdict }) => verdict !== "vacuous" || vacuous.length === 0);
  return [
    ...shown.map((check) => claimOfCheck(check)),
    ...effectiveFaults(result),
    ...(exercised?.application ? placeClaims(exercised.application) : []),
    ...vacuous.map((reason) => leftOutClaim("complete", "enough evidence", reason, "required")),
    ...caveatsOf(result),
  ];
}

/** The claim that the result of a check settles. */
export function claimOfCheck(result: CheckerResult): SettledClaim {
  const check = checkName(result);
  const own = { id: `check/${check}`, text: `the ${check} check`, source: "`check`", check };
  const claim = { ...own, need: "required" as const };
  const reason = withClients(result.summary);
  if (result.verdict === "vacuous")
    return { ...claim, status: "untested", code: `check:${result.checker}`, reason };
  if (result.verdict !== "valid") {
    const status = result.verdict === "invalid" ? "violated" : "undecided";
    return { ...claim, status, reason };
  }
  const witnesses = result.accounting?.examined || 1;
  return { ...claim, status: "held", witnesses, evidence: reason };
}

function effectiveFaults({ faults }: WithClaims): SettledClaim[] {
  const kinds = faults.flatMap(({ fault, effective }) => (effective ? fault : []));
  return [...new Set(kinds)].map((kind) => {
    const witnesses = kinds.filter((other) => other === kind).length;
    const evidence = `${plural(witnesses, `${kind} fault`)} took effect`;
    const claim = { id: `fault/${kind}`, text: `${kind} faults`, source: "`nemesis`" };
    return { ...claim, need: "required", status: "held", witnesses, evidence };
  });
}

/** None of these blocked `valid` when the run was stored. */
function caveatsOf(result: WithClaims): SettledClaim[] {
  const { exercised, skippedFaults = [], unpromisedFaults = [], checkedUntilNs } = result;
  const skipped = exercised?.skipped ?? [
    ...skippedFaults.map((fault) => ({ fault, reason: "not supported by the driver" })),
    ...unpromisedFaults.map((fault) => ({ fault, reason: "not in `survives` of the system file" })),
  ];
  const { durabilityNotTested: why, stoppedEarly, outages = [], stayedDown = [] } = exercised ?? {};
  const late = outages.find(({ overLimit }) => overLimit !== undefined);
  const isCut = result.interrupted || stoppedEarly || typeof checkedUntilNs === "number";
  const cut = `responses after ${checkedUntilNs ? formatMoment(checkedUntilNs) : "an early end"} were not checked`;
  return [
    ...skipped.map(({ fault, reason }) => leftOutClaim(`fault/skipped:${fault}`, fault, reason)),
    ...Object.values(exercised?.shardsLeftOut ?? {})
      .flat()
      .map((one) => leftOutClaim(`failover/shard:${one}`, `failover in shard ${one}`, "left out")),
    ...(late ? [leftOutClaim("recovery", "recovery", describeLateOutage(late))] : []),
    ...stayedDown.map((node) =>
      leftOutClaim("recovery/rejoin", `the return of ${node}`, "it lost data"),
    ),
    ...(why ? [leftOutClaim("durability", "durability", why, "excluded")] : []),
    ...(isCut ? [leftOutClaim("complete/whole", "the end of the run", cut)] : []),
    ...(result.notJudged ?? []).map((text) =>
      leftOutClaim("complete/scope", "other results", text),
    ),
  ];
}
