// Names the results of `explore`. A name is `CODE, OPERATION, SUBJECT`, where a finding has its damage as the code, and a race
// has `race` as the operation. Users list the names that they accept in a baseline, so a change here must keep old names working.
import {
  type Damage,
  type Difference,
  damageClasses,
  damageOf,
  isOfResponse,
} from "../compare/differences.ts";
import { causeOf, type ExplorationLine, type PlannedPair, type Trial } from "../lines.ts";
import { suggests } from "../normalize/names.ts";
import {
  copyMarks,
  isItem,
  type Location,
  listNameOf,
  nameOf,
  pathText,
} from "../normalize/places.ts";
import { valueRule } from "./accept-rules.ts";
import type { LabelledDifference } from "./labels.ts";
import { isFailureSign } from "./recorded-failures.ts";
import type { RuleContext } from "./rule-context.ts";
import { type Code, table } from "./table.ts";

/** Earlier releases had more codes, and the baselines of their users have those. */
const formerCodes: Readonly<Record<string, readonly string[]>> = {
  "odd-response": ["new-rejection", "mixed-read"],
  "possible-repeat": ["double-success", "retried-effect", "repeated-entry"],
  "missing-entry": ["best-effort"],
  "unclear-state":
    "unclear-response new-error blocked-retry mixed-rows shifted-time vanished-data noisy-number later-state".split(
      " ",
    ),
  "overlapped-work": ["started-work", "shared-field"],
  unconfirmed: ["no-recurrence", "unconfirmed-outage"],
  "not-compared": ["unreliable-read", "no-response"],
  "outdated-setting": ["changed-order", "unused-rule"],
  // The application's word for a failure is the same with and without undone work.
  "new-value": ["gave-up"],
};

const responseKinds: Partial<Record<NonNullable<Difference["source"]>, string>> = {
  successes: "double-success",
  repeat: "double-success",
  results: "equal-results",
};

export function resultName(
  difference: LabelledDifference,
  code: Code,
  context: RuleContext,
): string {
  const { pair, plan, partial, failureSigns } = context;
  if (code === "partial-write") return `${code}, ${partial}`;
  if (table[code].outcome === "finding") return findingName(difference, context);
  const { responseTo: read = difference.read } = context.trial.reads[difference.read] ?? {};
  const named =
    (code === "gave-up" && !isFailureSign(difference, context) && failureSigns[0]) || difference;
  const subject = code === "odd-response" ? readName({ read }, plan) : subjectOf(named, context);
  return `${code}, ${whoIn(pair, plan)}, ${subject}`;
}

/** A finding is named after its damage. */
export function findingName(difference: Difference, { pair, plan }: RuleContext): string {
  const { source } = difference;
  const kind = (source && responseKinds[source]) ?? damageOf(difference);
  const place = isOfResponse(difference) ? readName(difference, plan) : placeName(difference, plan);
  return `${kind}, ${whoIn(pair, plan)}, ${place}`;
}

/**
 * The late call of a forced order followed the other actor's writes. It can damage other fields in each pair, so it names the
 * finding.
 */
export function lateCallName({ lateCall }: Trial, plan: ExplorationLine): string | undefined {
  return lateCall && `late-call, ${originalOf(lateCall.f, plan)}, ${lateCall.call}`;
}

/** The faults of one operation share their results, and so do all races. */
export function whoIn({ kind, operations }: PlannedPair, plan: ExplorationLine): string {
  return kind === "sweep" ? originalOf(operations[0], plan) : "race";
}

export function placeName(place: Location, plan: ExplorationLine): string {
  return `${pathText(place.path).replaceAll(copyMarks, "")} in ${readName(place, plan)}`;
}

/** A repeated step has the name of its original. */
export function readName({ read }: Pick<Location, "read">, plan: ExplorationLine): string {
  return requestName(
    read.replaceAll(copyMarks, "").replace(/\w+/g, (word) => originalOf(word, plan)),
  );
}

/** A request, with a hash in place of its body. */
export function requestName(request: string): string {
  const hashOf = (body: string) =>
    [...body].reduce((hash, one) => (hash * 31 + one.charCodeAt(0)) % 65_521, 0).toString(16);
  return request.replace(/ \{".*/s, (body) => ` ${hashOf(body).padStart(4, "0")}`);
}

/** Whether a rule or the baseline accepts the partial writes of an operation. */
export function acceptsPartial(f: string | undefined, plan: ExplorationLine): boolean {
  const named = (plan.accept ?? []).flatMap((rule) => /^(.*)=partial$/.exec(rule)?.[1] ?? []);
  return (
    named.some((one) => originalOf(one, plan) === f) || isInBaseline(`partial-write, ${f}`, plan)
  );
}

export function isInBaseline(name: string, { baseline = [] }: ExplorationLine): boolean {
  const [code = ""] = name.split(",");
  const codes = [code, ...(formerCodes[code] ?? [])];
  return codes.some((one) => baseline.includes(one + name.slice(code.length)));
}

/** A campaign names a finding after its damage and its pair or fault. */
export function isKnownFinding(
  name: string,
  damage: Damage,
  trial: Trial,
  plan: ExplorationLine,
): boolean {
  const ofCampaign = `${damageClasses[damage].title.toLowerCase()}, ${causeOf(trial)}`;
  return [name, ofCampaign, lateCallName(trial, plan) ?? name].some((one) =>
    isInBaseline(one, plan),
  );
}

/** One field shows in many reads, so only its name counts. The text of an error differs from fault to fault. */
function subjectOf(difference: Difference, context: RuleContext): string {
  const { read, path } = difference;
  if (path[0] !== ".body" || context.trial.reads[read]?.isStrict)
    return readName(difference, context.plan);
  if (isItem(difference)) return listNameOf(difference);
  const name = nameOf(difference);
  return (!suggests(name, "error") && valueRule(difference, context)) || name;
}

/** The step that an operation repeats, or else its own name. */
export function originalOf(f: string, { repeats = {} }: ExplorationLine): string {
  return (Object.hasOwn(repeats, f) && repeats[f]) || f;
}
