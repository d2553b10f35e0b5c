// The differences between a trial of `explore` and a legal state that a correct application may cause too. A doubt turns a
// finding into an undecided result, and never into a pass.
import { type Difference, damageOf, stateDamageOf } from "../compare/differences.ts";
import { suggests } from "../normalize/names.ts";
import { isItem, listNameOf, nameOf } from "../normalize/places.ts";
import { isUnpromised } from "./best-effort.ts";
import { isMixedRead } from "./interleavings.ts";
import { isRepeatedEffect, type LabelledDifference } from "./labels.ts";
import { showsLaterState } from "./later-state.ts";
import type { RuleContext } from "./rule-context.ts";

/** The advice for each check whose differences are always in doubt. */
const bySource: Partial<Record<NonNullable<Difference["source"]>, string>> = {
  errorIf: "If that error is harmless, as in the record of a failed job, exclude it from `errorIf`",
  retry: "A lock may expire later. If so, raise `timeouts.recovery`",
  deletion:
    "Accept this result if both requests only delete the object. Otherwise only one should have succeeded",
  rows: "If a field only orders the items, add it to `explore.ignore`",
  time: "If the time only says when to try again, add it to `explore.ignore`",
  move: "The data is in neither its old nor its new place. If the new one is no mere log, make its read `required`",
};

/** Says why a difference may be intended, as advice. */
export function doubtAbout(one: LabelledDifference, context: RuleContext): string | undefined {
  const { trial, failureSigns, mayHaveFailed } = context;
  if (mayHaveFailed)
    return "The request may have failed. If the operation's `ok` excludes all failures, remove `ambiguousOk`";
  if (trial.reads[one.read]?.isChange)
    return "All trials share that number, so late work of another trial may have changed it. If so, add `drained`";
  if (isNoisy(one, context) && !(failureSigns[0] && one.label === "not applied"))
    return "A correct application may record that a request waited or was retried";
  if (one.source) return bySource[one.source];
  return isLater(one, context)
    ? "A background job may have seen only the later request"
    : undefined;
}

/** Whether the system file leaves open that this may happen twice. */
export function mayRepeat(one: LabelledDifference, context: RuleContext): boolean {
  const { hasFault, trial } = context;
  const { isCounted, isRequired, isStrict } = trial.reads[one.read] ?? {};
  if (one.source === "repeat") return true;
  if (isRepeatedEffect(one, context))
    return isCounted ? hasFault || isUnpromised(one, context) : isOwnRetry(one, context);
  const isLog = isItem(one) && !isRequired && !isStrict && suggests(listNameOf(one), "log");
  return hasFault && one.label === "repeated" && isLog;
}

/** Whether a number differs whose name suggests that a wait or a retry changes it, such as `attempts` or `elapsed`. */
export function isNoisy(difference: Difference, { pair }: RuleContext): boolean {
  const name = nameOf(difference);
  const mayGrow = suggests(name, "measure") || (pair.kind !== "race" && suggests(name, "version"));
  return mayGrow && !isItem(difference) && stateDamageOf(difference) === "wrong-number";
}

/** Whether the race differs only in that a background job saw the final state, and not the state between the two calls. */
function isLater(difference: Difference, context: RuleContext): boolean {
  const { hasFault, trial, differences } = context;
  const { isStrict, responseTo } = trial.reads[difference.read] ?? {};
  if (hasFault || responseTo || (isStrict && damageOf(difference) === "extra-effect")) return false;
  const isExplained = (one: Difference) =>
    isNoisy(one, context) || isMixedRead(one, context) || trial.reads[one.read]?.isChange;
  return (
    showsLaterState(
      differences.filter((one) => !isExplained(one) && !isUnpromised(one, context)),
      context,
    ) && !isUnpromised(difference, context)
  );
}

/** Whether Whitewater's retry was just a second request: the operation is not idempotent, and no earlier step made the object. */
function isOwnRetry({ path, source }: LabelledDifference, { trial, pair }: RuleContext): boolean {
  const owners = path.at(-1)?.match(/(?<=‹|^\[id )[^.#›\]]+/g) ?? [];
  const own = [pair.operations[0], "key", "user"];
  const isNew = !trial.followUp?.isIdempotent && owners.every((one) => own.includes(one));
  return source === "retried effect" && isNew;
}
