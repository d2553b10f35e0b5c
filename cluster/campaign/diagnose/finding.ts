import type { Anomaly } from "porcupine-ts";
import { namesIn } from "../../../reports/campaign/cells.ts";
import { anomalyOf, symptomsOf, worstSymptom } from "../../../reports/campaign/files/digest.ts";
import {
  covers,
  findingId,
  hasOwnCause,
  leadingSymptom,
  type Symptom,
} from "../../../reports/campaign/findings/name-finding.ts";
import type { RunResult } from "../../../reports/result.ts";

type Checked = Pick<RunResult, "subject" | "bug" | "checks">;

/** What another run must show to be the same failure. */
export type Finding = {
  /** The name that a campaign gives it. */
  readonly kind: string;
  /** The name of the run's worst anomaly, if that is the consequence of `kind`. A run without it is only a milder failure. */
  readonly harm?: string | undefined;
};

/** The names of a run's findings, with the one closest to the cause first. */
export function kindsOf(result: Checked): string[] {
  return namesIn(result, symptomsOf(result));
}

/** The finding with this name, or by default the one that the run's report leads with. Undefined if the run has no such finding. */
export function findingIn(result: Checked, name?: string): Finding | undefined {
  const symptoms = symptomsOf(result);
  const nameOf = (one: Symptom): string => namesIn(result, [one]).join();
  const [leading, worst] = [leadingSymptom(symptoms), worstSymptom(result, symptoms)];
  if (leading === undefined || worst === undefined) return undefined;
  // A planted bug is one cause.
  const isApart = result.bug === null && hasOwnCause(worst, symptoms);
  const own = name === undefined ? (isApart ? worst : leading) : symptomNamed(result, name);
  if (own === undefined) return undefined;
  const kind = nameOf(own);
  const isCause = findingId(kind) === findingId(nameOf(leading)) && !isApart;
  return isCause && !covers(kind, nameOf(worst)) ? { kind, harm: nameOf(worst) } : { kind };
}

/** A name may leave out the system, which all findings of a run share. */
function symptomNamed(result: Checked, name: string): Symptom | undefined {
  const named = symptomsOf(result).flatMap((symptom) =>
    namesIn(result, [symptom]).flatMap((own) =>
      [name, `${own.split(", ")[0]}, ${name}`].map((wanted) => ({ symptom, own, wanted })),
    ),
  );
  return (
    named.find(({ own, wanted }) => findingId(own) === findingId(wanted)) ??
    named.find(({ own, wanted }) => covers(wanted, own))
  )?.symptom;
}

/** The first anomaly of a finding. It has a `time`, or the index of an `operation`. */
export function anomalyNamed(result: Checked, kind: string): Anomaly | undefined {
  const symptom = symptomNamed(result, kind);
  const { check, anomaly = check?.anomalies[0] } = symptom ? anomalyOf(result, symptom) : {};
  return anomaly;
}

export function describeFinding({ kind, harm }: Finding): string {
  return harm === undefined ? kind : `${kind} (with ${shortName(harm)})`;
}

/** A finding's name without its system. */
export function shortName(name: string): string {
  return name.split(", ").slice(1).join(", ");
}
