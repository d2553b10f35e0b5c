// Applies the rules of `explore.accept`, such as `state=failed`, with which a user allows a difference after a fault. They never
// apply to a race. `code` is the row of `table.ts` that the difference got, and each code has its own forms of rule. A failure
// sign is a value with which the application may have recorded a failure.
import type { Difference } from "../compare/differences.ts";
import type { ExplorationLine } from "../lines.ts";
import { isItem, listNameOf, nameOf, placesWithin } from "../normalize/places.ts";
import { isWord, lacking, marksOf } from "../normalize/values.ts";
import { isNoisy } from "./doubts.ts";
import type { LabelledDifference } from "./labels.ts";
import { isFailureSign, reverses } from "./recorded-failures.ts";
import type { RuleContext } from "./rule-context.ts";
import { type Code, table } from "./table.ts";

export function isAcceptedByRule(
  difference: LabelledDifference,
  code: Code,
  context: RuleContext,
): boolean {
  const { plan, nearest, failureSigns } = context;
  const { accept = [] } = plan;
  const has = (rule: string | undefined) => rule !== undefined && accept.includes(rule);
  if (!context.hasFault) return false;
  const [name, list] = [nameOf(difference), listNameOf(difference)];
  if (difference.source === "move") return has(`${list}=incomplete`);
  const { isRequired, promisedBy } = context.trial.reads[difference.read] ?? {};
  switch (code) {
    case "missing-entry":
      return isRequired === false || has(`${list}=incomplete`);
    case "possible-repeat":
    case "repeated-data":
      return !promisedBy && has(isItem(difference) ? `${list}=repeated` : name);
    case "lost-data": {
      // A list without unique values may be derived from the state, like a list of `actions`.
      const values = placesWithin(nearest.state, difference).flatMap((one) => one.values);
      return has(name) && !isItem(difference) && marksOf(values).length === 0;
    }
    // No rule accepts a failed check, or a doubt about anything but a number.
    case "illegal-state":
      return !table[code].applies(difference, context) && fieldRules(difference, context).some(has);
    case "unclear-state":
      return isNoisy(difference, context) && fieldRules(difference, context).some(has);
    case "gave-up": {
      // A retry that succeeds may leave its error message too, so a name alone says nothing about the work.
      const ofWork = failureSigns.flatMap((one) => [
        valueRule(one, context),
        `${nameOf(one)}=unfinished`,
      ]);
      const isWork = !isFailureSign(difference, context);
      return [...fieldRules(difference, context), ...(isWork ? ofWork : [])].some(has);
    }
    case "new-value":
    case "partial-write":
      return fieldRules(difference, context).some(has);
    default:
      return false;
  }
}

function fieldRules(difference: LabelledDifference, context: RuleContext): (string | undefined)[] {
  const ofNew = difference.label === "new" ? newRules(difference) : [];
  return [nameOf(difference), valueRule(difference, context), ...ofNew];
}

/** Such as `state=failed` or `amount=reversed`. Undefined unless the trial has a word or a refund here. */
export function valueRule(difference: Difference, { known }: RuleContext): string | undefined {
  const [value, ...others] = lacking(difference.observed, difference.expected);
  if (!value || others.some(({ text }) => text !== value.text)) return undefined;
  if (reverses(value, known(difference))) return `${nameOf(difference)}=reversed`;
  return isWord(value) ? `${nameOf(difference)}=${JSON.parse(value.text)}` : undefined;
}

function newRules(difference: Difference): string[] {
  const [value] = lacking(difference.observed, difference.expected);
  return ["unfinished", value?.number].map((end) => `${nameOf(difference)}=${end}`);
}

/** Describes a rule that can accept nothing. `names` has the fields and lists of all snapshots, if the run has seen them. */
export function problemOf(
  rule: string,
  { pairs }: ExplorationLine,
  names: ReadonlySet<string> | undefined,
): string | undefined {
  const [, name, value] = /^([^=]*[^=\s])(?:=([^=\s"'][^=]*))?$/.exec(rule) ?? [];
  if (name === undefined) return "is not of the form NAME or NAME=VALUE";
  if (names === undefined) return undefined;
  const isKnown =
    value === "partial"
      ? pairs.some(({ operations }) => operations.includes(name))
      : names.has(name);
  return isKnown ? undefined : `names no ${value === "partial" ? "write" : "field"} of this run`;
}
