// The decision table of `explore`. It classifies each difference between a trial and the state of a control, which has no race
// and no fault. The first row that applies decides a difference, and the worst difference decides its trial. Only a response can
// be a warning, because every other difference has lasted until the final snapshot. A difference has a `source` if a special
// check found it, and not the comparison of two states. A failure sign is a value such as `state: failed`.
import { damageOf, growthOf } from "../compare/differences.ts";
import { isMissingEntry, isUnpromised } from "./best-effort.ts";
import { doubtAbout, mayRepeat } from "./doubts.ts";
import { isMixedRead, mayBeOverlappedWork } from "./interleavings.ts";
import { isRepeatedEffect, type LabelledDifference } from "./labels.ts";
import { isFailureSign, replacesOldData } from "./recorded-failures.ts";
import type { RuleContext } from "./rule-context.ts";

/** A finding makes the run `invalid`, and an undecided result makes it `unknown`. A warning does not change the verdict. */
export type Outcome = "finding" | "undecided" | "warning";

/** The manual shows the texts. */
export type Row = {
  readonly outcome: Outcome;
  readonly meaning: string;
  readonly example: string;
  readonly advice: string;
};

type Rule = Row & {
  readonly applies: (difference: LabelledDifference, context: RuleContext) => unknown;
};

export type Code =
  | "server-error"
  | "odd-response"
  | "possible-repeat"
  | "missing-entry"
  | "unclear-state"
  | "wrong-response"
  | "unreadable-data"
  | "overlapped-work"
  | "repeated-effect"
  | "stray-effect"
  | "illegal-state"
  | "lost-data"
  | "repeated-data"
  | "gave-up"
  | "new-value"
  | "partial-write";

export const table: Readonly<Record<Code, Rule>> = {
  "server-error": {
    outcome: "finding",
    meaning:
      "In a race, a request gets a 5xx status other than 503, which it never gets in the controls",
    example: "Two requests add the same tag, and a unique index makes one fail with status 500.",
    advice: "Retry the transaction, or return status 409",
    applies: ({ source }) => source === "status",
  },
  "odd-response": {
    outcome: "warning",
    meaning:
      "In a race, a request gets a rejection that it never gets in the controls, apart from statuses 409, 412 and 429. Or a read returns a mix of the old and the new state",
    example: "An edit gets status 404 during another edit.",
    advice:
      "If clients expect a rejection, add it to the operation's `rejected`. If they need a consistent read, use one statement or one snapshot",
    applies: (one, context) => one.source === "rejection" || isMixedRead(one, context),
  },
  "possible-repeat": {
    outcome: "undecided",
    meaning:
      "Something has happened twice, and [the repeat may be harmless](../applications/results.md#possible-repeats)",
    example: "The application sends an email again after it has lost the provider's response.",
    advice:
      "Say whether it may repeat: with `atMostOnce` in a stand-in's route, `idempotent` in an operation, or `required` in a read",
    applies: mayRepeat,
  },
  "missing-entry": {
    outcome: "undecided",
    meaning:
      "After a fault, [a list](../applications/results.md#missing-entries) lacks only the operation's new entry. Or an outside effect is missing that the operation does not declare",
    example: "A post exists, but the feed lacks it.",
    advice:
      "If it must be there, give the read `required: true`, or declare the effect. If a list may lack entries, give its read `required: false`",
    applies: (one, context) =>
      !one.source &&
      (isUnpromised(one, context) ? growthOf(one) < 0 : isMissingEntry(one, context)),
  },
  "unclear-state": {
    outcome: "undecided",
    meaning:
      "A correct application [could cause this difference too](../applications/results.md#unclear-states)",
    example: "`attempts` is 2 instead of 1.",
    advice: "Accept this result if the application intends that state",
    applies: doubtAbout,
  },
  "wrong-response": {
    outcome: "finding",
    meaning:
      "Two racing requests get [responses](../applications/results.md#which-responses-are-correct) that they never get in the controls: two successes, the same `value`, or the data of another read",
    example: "Two buyers get the last seat.",
    advice:
      "Check and write in one statement, or lock the row first. For two reads, look for a variable that all requests share",
    applies: ({ read, source = "text" }, { trial }) =>
      source === "successes" ||
      source === "results" ||
      (source === "text" && trial.reads[read]?.responseTo),
  },
  "unreadable-data": {
    outcome: "finding",
    meaning: "A read gets a server error",
    example: "A renamed project gets status 500, because its folder still has the old name.",
    advice: "Look for the read's error in the service's log",
    applies: (one) => damageOf(one) === "unreadable-data",
  },
  "overlapped-work": {
    outcome: "undecided",
    meaning:
      "A request has run [between two commits of a worker](../applications/results.md#a-request-between-two-commits-of-a-worker), so no control shows the right state",
    example: "A job is `cancelled`, and has `startedAt`.",
    advice:
      "The request ran between two commits of the worker. Accept this result if the half-done job explains that value",
    applies: mayBeOverlappedWork,
  },
  "repeated-effect": {
    outcome: "finding",
    meaning: "An outside effect happens more often than in any control",
    example: "A commit fails after the charge, and the retry charges the order again.",
    advice: "Send an idempotency key, or record the effect before you cause it",
    applies: isRepeatedEffect,
  },
  "stray-effect": {
    outcome: "undecided",
    meaning:
      "An outside effect has happened that [the control lacks](../applications/results.md#stray-effects), usually because the operation then failed",
    example: "The card is charged, but the order is unpaid.",
    advice:
      "Undo the effect, or finish the operation. If clients retry the operation until it succeeds, make it `idempotent`",
    applies: isUnpromised,
  },
  "illegal-state": {
    outcome: "finding",
    meaning:
      "The `expect` of `eventually` is false, a command in `check` prints an extra line, a stand-in has an extra effect, or the name of a deleted object cannot be used again. A difference that fits no row also gets this code",
    example: "Two likes at once count as one.",
    advice:
      "For a race, read and write in one statement, or lock the row first. For a fault, look for an ignored error",
    applies: (one, { trial }) =>
      one.source === "expect" ||
      one.source === "name" ||
      (trial.reads[one.read]?.isStrict && damageOf(one) === "extra-effect"),
  },
  "lost-data": {
    outcome: "finding",
    meaning: "Data is missing that serial requests always leave (the label *lost*)",
    example: "A rename saves the whole row, and so undoes an edit.",
    advice: "Look for a write, a cache or a job that relies on data from before the other request",
    applies: ({ label }) => label === "lost",
  },
  "repeated-data": {
    outcome: "finding",
    meaning:
      "A list item is duplicated, or a number has changed by twice the usual amount (the label *repeated*)",
    example: "A database driver repeats an `INSERT` whose response was lost.",
    advice: "Add a unique constraint, or repeat only idempotent statements",
    applies: ({ label }) => label === "repeated",
  },
  "gave-up": {
    outcome: "undecided",
    meaning:
      "After a fault, a part of the operation's effect is missing, but the application seems to have recorded the failure with a new status, an error or a refund",
    example: "An order has `state: failed`, and no tickets.",
    advice:
      "The application may have recorded that it gave up. If the work may only be late, add `drained`",
    applies: (one, context) => context.failureSigns[0] && !mayBeIntended(one, context),
  },
  "new-value": {
    outcome: "undecided",
    meaning: "After a fault, a field has a value that it has in no control (the label *new*)",
    example: "A file has `preview: null`.",
    advice:
      "No control has that value, so it may be intended. If the work may only be late, add `drained`",
    applies: ({ label }, { hasFault, failureSigns }) =>
      hasFault && (label === "new" || failureSigns[0]),
  },
  "partial-write": {
    outcome: "finding",
    meaning:
      "The client got an error, and the operation is half done: each field has its old value, its new value, or a number in between",
    example: "An import has stored two of five rows.",
    advice:
      "Use one transaction. The line for a baseline accepts every partial write of this operation",
    applies: (_, { partial }) => partial,
  },
};

export function codeOf(difference: LabelledDifference, context: RuleContext): Code {
  const codes = Object.keys(table) as Code[];
  return codes.find((code) => table[code].applies(difference, context)) ?? "illegal-state";
}

/** Undone work explains none of these. */
function mayBeIntended(difference: LabelledDifference, context: RuleContext): boolean {
  const isNewNumber = difference.label === "new" && damageOf(difference) === "wrong-number";
  return isNewNumber || isFailureSign(difference, context) || replacesOldData(difference, context);
}
