import { verdictsWorstFirst } from "porcupine-ts/internal";
import { driverTraits } from "../../drivers.ts";
import { classOfKind, isAnomalyClass } from "../../explanation/anomaly-classes.ts";
import { currentCommand, currentSchedule } from "../../former-names.ts";
import type { ClusterAccess } from "../../result.ts";
import { fieldsOf, isNumber, isRecord, isText } from "../../schema/shapes.ts";
import type { CampaignRun } from "../campaign.ts";
import { isEventCoverage } from "../event-coverage.ts";
import { type Symptom, withoutAnomaly } from "../findings/name-finding.ts";
import {
  type ClaimDigest,
  type ClaimEntry,
  digestOfEntries,
  isClaimDigest,
} from "./claim-digest.ts";
import type { AssertionDigest, RunDigest } from "./digest.ts";

const optionalTexts = [
  "skipped",
  "environment",
  "failedBefore",
  "disturbedBefore",
  "durabilityNotTested",
  "shortfall",
  "reasonCode",
  "subject",
  "image",
  "driver",
  "startedAt",
];

/**
 * Parses a run from `campaign.json` or the run log, or returns null if the value is not a run. Missing or damaged optional
 * fields are dropped, so that a page can show the rest.
 */
export function parseRun(value: unknown): CampaignRun | null {
  if (!isRecord(value)) return null;
  const { workload, schedule, seed, verdict, sentence, runDir, durationMs, operations } = value;
  const isRun =
    [workload, schedule, sentence].every(isText) &&
    [seed, durationMs].every(isNumber) &&
    (runDir === null || isText(runDir)) &&
    verdictsWorstFirst.some((known) => known === verdict) &&
    isRecord(operations) &&
    ["ok", "fail", "info"].every((outcome) => isNumber(operations[outcome]));
  if (!isRun) return null;
  const { digest, bug, claims, ...run } = value;
  for (const name of optionalTexts) if (!isText(run[name])) delete run[name];
  const { variant } = run;
  if (!isRecord(variant) || !Object.values(variant).every(isText)) delete run["variant"];
  const { spentMs } = run;
  if (!isRecord(spentMs) || !Object.values(spentMs).every(isNumber)) delete run["spentMs"];
  const parsed = parseDigest(digest);
  const known = {
    ...(run as CampaignRun),
    schedule: currentSchedule(schedule as string),
    ...(bug === null || isText(bug) ? { bug } : {}),
    ...(parsed === null ? {} : { digest: parsed }),
  };
  const own = isClaimDigest(claims) ? claims : olderClaims(known);
  return own === undefined ? known : { ...known, claims: own };
}

/** Earlier versions stored no claims, but some of what a run left untested. */
function olderClaims(run: CampaignRun): ClaimDigest | undefined {
  const { shortfall, durabilityNotTested: reason, driver, digest } = run;
  const { tested = [], untested = [] } = digest?.assertions ?? {};
  const all: ClaimEntry[] = [];
  const add = (standing: ClaimEntry["standing"], id: string, text: string, reason = "") =>
    all.push({ standing, id, text, reason });
  if (shortfall) add("required", "complete/whole", "the whole workload", shortfall);
  if (reason || (driverTraits(driver).usesDocker && digest?.faults["power-loss"]?.effective))
    add(reason ? "excluded" : "held", "durability", "durability", reason);
  // Only the hash of a tested assertion is known.
  for (const id of tested) add("held", `check/assertions/${id}`, "");
  for (const { id, message } of untested)
    add("optional", `check/assertions/${id}`, message, "never true");
  return all.length === 0 ? undefined : digestOfEntries(all);
}

/** A digest is the summary of a run that a campaign stores, so that its report need not read the run's folder. */
function parseDigest(value: unknown): RunDigest | null {
  if (!isRecord(value)) return null;
  const { signatures, symptoms = signatures, assertions, events, access, ...digest } = value;
  const { nodes, coverage, checks, faults, options, provenance, repeat } = digest;
  const isDigest =
    [symptoms, nodes, coverage, checks].every(Array.isArray) &&
    [...(coverage as unknown[]), ...(checks as unknown[])].every(isRecord) &&
    [faults, options, provenance].every(isRecord) &&
    Object.values(faults as object).every(isRecord);
  if (!isDigest) return null;
  const parsed = (symptoms as unknown[]).flatMap((one) => parseSymptom(one) ?? []);
  const failed = (checks as Record<string, unknown>[]).flatMap(({ checker, verdict }) =>
    verdict === "invalid" && isText(checker) ? [withoutAnomaly(checker)] : [],
  );
  return {
    ...(digest as Omit<RunDigest, "symptoms">),
    ...(isText(repeat) && { repeat: currentCommand(repeat) }),
    symptoms: parsed.length > 0 ? parsed : failed,
    ...(isAssertionDigest(assertions) && { assertions }),
    ...(isEventCoverage(events) && { events }),
    ...(isAccess(access) && { access }),
  };
}

function isAccess(value: unknown): value is ClusterAccess {
  const { context, allow, agentImage = "" } = fieldsOf(value);
  return Array.isArray(allow) && [context, agentImage, ...allow].every(isText);
}

function isAssertionDigest(value: unknown): value is AssertionDigest {
  const { tested, untested } = fieldsOf(value);
  const isAssertion = (one: unknown): boolean => isRecord(one) && isText(one["message"]);
  return Array.isArray(tested) && Array.isArray(untested) && untested.every(isAssertion);
}

/** Files from the first version call symptoms signatures, and may have only the checker's own `kind`. */
function parseSymptom(value: unknown): Symptom | null {
  if (!isRecord(value)) return null;
  const { checker, kind, rule, further, sentence } = value;
  const name = value["class"] ?? kind;
  if (!isText(checker) || !isText(name)) return null;
  const known = isAnomalyClass(name)
    ? name
    : classOfKind(name as Parameters<typeof classOfKind>[0]);
  if (!isAnomalyClass(known)) return null;
  return {
    checker,
    class: known,
    rule: isText(rule) ? rule : null,
    ...(isText(further) && { further }),
    ...(isText(sentence) && { sentence }),
  };
}
