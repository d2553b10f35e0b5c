// The first row that applies decides a difference. The worst difference decides its trial.
import { type Difference, damageOf, growthOf, stateDamageOf } from "../compare/differences.ts";
import { suggests } from "../normalize/names.ts";
import { isItem, listNameOf, nameOf } from "../normalize/places.ts";
import { isMissingEntry, isUnpromised } from "./best-effort.ts";
import { isMixedRead, isStartedWork } from "./interleavings.ts";
import { type Labelled, mostAt } from "./labels.ts";
import { showsLaterState } from "./later-state.ts";
import { isSign, replacesOldData } from "./recorded-failures.ts";
import type { Scene } from "./scene.ts";

/** A finding makes the run `invalid`, and an undecided result makes it `unknown`. A warning does not change the verdict. */
export type Outcome = "finding" | "undecided" | "warning";

/** The manual shows the texts. */
export type Row = {
  readonly outcome: Outcome;
  readonly meaning: string;
  readonly example: string;
  readonly advice: string;
};

type Rule = Row & { readonly applies: (difference: Labelled, scene: Scene) => unknown };

export type Code =
  | "server-error"
  | "new-rejection"
  | "double-success"
  | "equal-results"
  | "mixed-read"
  | "wrong-response"
  | "started-work"
  | "best-effort"
  | "unclear-response"
  | "unreadable-data"
  | "new-error"
  | "blocked-name"
  | "blocked-retry"
  | "retried-effect"
  | "repeated-effect"
  | "stray-effect"
  | "failed-check"
  | "mixed-rows"
  | "shifted-time"
  | "vanished-data"
  | "noisy-number"
  | "later-state"
  | "lost-data"
  | "repeated-entry"
  | "repeated-data"
  | "gave-up"
  | "new-value"
  | "partial-write"
  | "illegal-state";

export const table: Readonly<Record<Code, Rule>> = {
  "double-success": {
    outcome: "finding",
    meaning: "Both calls succeed, and no order [allows that](explore-reference.md#responses)",
    example: "Two buyers get the last seat.",
    advice:
      "Check and write in one statement, or lock the row first. If a repeat may succeed, make the operation `idempotent`",
    applies: ({ source }) => source === "successes",
  },
  "equal-results": {
    outcome: "finding",
    meaning: "Two calls return the same `value`, which differs in every order",
    example: "Two invoices get one number.",
    advice: "Take the value from a sequence, or from the statement that changes it",
    applies: ({ source }) => source === "results",
  },
  "server-error": {
    outcome: "finding",
    meaning: "In a race, a call gets a server error that no control has, other than status 503",
    example: "The second of two equal tags violates a unique index.",
    advice: "Retry the transaction, or return status 409",
    applies: ({ source }) => source === "status",
  },
  "new-rejection": {
    outcome: "warning",
    meaning:
      "In a race, a call gets a rejection that no control has, other than status 409, 412 or 429",
    example: "An edit gets status 404 during another edit.",
    advice: "If clients expect this response, add it to the operation's `rejected`",
    applies: ({ source }) => source === "rejection",
  },
  "mixed-read": {
    outcome: "warning",
    meaning: "The response of a read that is in the race mixes the states of the controls",
    example: "A ticket is still `open`, but has its resolution.",
    advice: "If clients need a consistent response, read it in one statement or one snapshot",
    applies: isMixedRead,
  },
  "wrong-response": {
    outcome: "finding",
    meaning: "Two reads get responses that neither order gives",
    example: "A search returns the results of another user's search.",
    advice: "Look for a variable or a client that all requests of one process share",
    applies: (one, scene) =>
      scene.trial.reads[one.read]?.responseTo &&
      (one.source ?? "text") === "text" &&
      !isNoisy(one, scene),
  },
  "started-work": {
    outcome: "warning",
    meaning:
      "A request comes between two commits of a worker, and a field that the worker had already written keeps its value",
    example: "A job is `cancelled`, and has `startedAt`.",
    advice: "That is usual if a request may change a running job",
    applies: isStartedWork,
  },
  "best-effort": {
    outcome: "warning",
    meaning:
      "After a fault, a [best-effort read](explore-calls.md#best-effort-reads) only lacks its new entry",
    example: "A post exists, but the feed lacks it.",
    advice: "If the list must be complete, make its read `required`, or declare the effect",
    applies: (one, scene) =>
      !one.source && (isUnpromised(one, scene) ? growthOf(one) < 0 : isMissingEntry(one, scene)),
  },
  "unclear-response": {
    outcome: "undecided",
    meaning: "With `ambiguousOk`, the trial is a finding only if its call succeeded",
    example: "A form redirects after a success and after an error.",
    advice: "If the operation's `ok` excludes all failures, remove `ambiguousOk`",
    applies: (_, { mayHaveFailed }) => mayHaveFailed,
  },
  "unreadable-data": {
    outcome: "finding",
    meaning: "A read gets a server error",
    example: "The row has the new name, and the folder has the old one.",
    advice: "Look for the read's error in the service's log",
    applies: (one) => damageOf(one) === "unreadable-data",
  },
  "new-error": {
    outcome: "undecided",
    meaning: "`errorIf` matches an error that no control has",
    example: "A failed job has the field `error`.",
    advice:
      "If that error is harmless, as in the record of a failed job, exclude it from `errorIf`",
    applies: ({ source }) => source === "errorIf",
  },
  "blocked-name": {
    outcome: "finding",
    meaning: "The name of a deleted or renamed object cannot be used again",
    example: "The folder of a deleted project stays.",
    advice: "Clean up after the error, or let the creation replace what is left",
    applies: ({ source }) => source === "name",
  },
  "blocked-retry": {
    outcome: "undecided",
    meaning: "An operation had no effect, and its retry keeps failing",
    example: "The failed request still holds a lock.",
    advice: "A lock may expire later. If so, raise `timeouts.recovery`",
    applies: ({ source }) => source === "retry",
  },
  "retried-effect": {
    outcome: "warning",
    meaning:
      "A retry repeats an outside effect, the operation is not `idempotent`, and no earlier step made the object",
    example: "A sign-up fails after its email, and the second try sends another.",
    advice: "If clients may retry this operation, make it `idempotent`",
    applies: (one, scene) => one.source === "retried effect" && isOwnRetry(one, scene),
  },
  "repeated-effect": {
    outcome: "finding",
    meaning:
      "An outside effect happens more often than in any control. After a fault, only an `atMostOnce` effect counts",
    example: "A commit fails after the charge, and the retry charges the order again.",
    advice: "Send an idempotency key, or record the effect before you cause it",
    applies: (one, scene) =>
      scene.trial.reads[one.read]?.promisedBy &&
      one.observed.length > Math.max(1, mostAt(one, scene)),
  },
  "stray-effect": {
    outcome: "warning",
    meaning: "After a fault, an outside effect is there without its operation",
    example: "The card is charged, but the order is unpaid.",
    advice: "Make sure that the application undoes the effect, or finishes the operation",
    applies: isUnpromised,
  },
  "failed-check": {
    outcome: "finding",
    meaning: "An `expect` is false, or a `check` or a promised effect has an extra line",
    example: "The check prints an order without lines.",
    advice: "Compare the check's output with that of a control",
    applies: (one, { trial }) =>
      one.source === "expect" ||
      (trial.reads[one.read]?.isStrict && damageOf(one) === "extra-effect"),
  },
  "mixed-rows": {
    outcome: "undecided",
    meaning: "Items without a unique value have the usual values in other combinations",
    example: "The wrong line of a cart has the new quantity.",
    advice: "If a field only orders the items, add it to `explore.ignore`",
    applies: ({ source }) => source === "rows",
  },
  "shifted-time": {
    outcome: "undecided",
    meaning: "A time is more than ten minutes from those of the controls, but on the same day",
    example: "A meeting has its new start, and its old end.",
    advice: "If the time only says when to try again, add it to `explore.ignore`",
    applies: ({ source }) => source === "time",
  },
  "vanished-data": {
    outcome: "undecided",
    meaning: "The operation moves data, and neither place has it",
    example: "A concert has left the drafts, and the public list lacks it.",
    advice: "If the new place is no mere log, make its read `required`",
    applies: ({ source }) => source === "move",
  },
  "noisy-number": {
    outcome: "undecided",
    meaning: "A number differs whose name suggests a wait or a retry",
    example: "`attempts` is 2 instead of 1.",
    advice: "A correct application may record that a call waited or was retried",
    applies: (one, scene) =>
      isNoisy(one, scene) && !(scene.signs[0] && one.label === "not applied"),
  },
  "later-state": {
    outcome: "undecided",
    meaning: "After a race, lists only lack the state between the two calls",
    example: "After two quick edits, a job indexes the second title twice.",
    advice: "A background job may have seen only the later call",
    applies: ({ source }, scene) =>
      !scene.hasFault &&
      !source &&
      showsLaterState(
        scene.differences.filter((one) => !isNoisy(one, scene) && !isMixedRead(one, scene)),
        scene,
      ),
  },
  "lost-data": {
    outcome: "finding",
    meaning: "The label is *lost*",
    example: "A rename saves the whole row, and so undoes an edit.",
    advice: "Look for a write, a cache or a job that relies on data from before the other call",
    applies: ({ label }) => label === "lost",
  },
  "repeated-entry": {
    outcome: "undecided",
    meaning: "After a fault, an item is *repeated* in a list whose name suggests a log",
    example: "`history` has two entries for one payment.",
    advice:
      "That list may have an entry for each attempt. If it must not, make its read `required`",
    applies: (one, { hasFault, trial }) =>
      hasFault &&
      one.label === "repeated" &&
      isItem(one) &&
      !trial.reads[one.read]?.isRequired &&
      suggests(listNameOf(one), "log"),
  },
  "repeated-data": {
    outcome: "finding",
    meaning: "The label is *repeated*",
    example: "A driver repeats a statement whose response was lost.",
    advice: "Add a unique constraint, or repeat only idempotent statements",
    applies: ({ label }) => label === "repeated",
  },
  "gave-up": {
    outcome: "undecided",
    meaning: "After a fault, work is *not applied*, and some read has a new word, error or refund",
    example: "An order has `state: failed`, and no tickets.",
    advice:
      "The application may have recorded that it gave up. If the work may only be late, add `drained`",
    applies: (one, scene) => scene.signs[0] && !mayBeIntended(one, scene),
  },
  "new-value": {
    outcome: "undecided",
    meaning: "After a fault, the label is *new*",
    example: "A file has `preview: null`.",
    advice:
      "No control has that value, so it may be intended. If the work may only be late, add `drained`",
    applies: ({ label }, { hasFault, signs }) => hasFault && (label === "new" || signs[0]),
  },
  "partial-write": {
    outcome: "finding",
    meaning: "An operation got an error, and each field is between its old and its new value",
    example: "An import has stored two of five rows.",
    advice: "Use one transaction. The line below accepts every partial write of this operation",
    applies: (_, { partial }) => partial,
  },
  "illegal-state": {
    outcome: "finding",
    meaning: "Any other difference",
    example: "Two likes at once count as one.",
    advice:
      "For a race, read and write in one statement, or lock the row first. For a fault, look for an ignored error",
    applies: () => true,
  },
};

export function codeOf(difference: Labelled, scene: Scene): Code {
  const codes = Object.keys(table) as Code[];
  return codes.find((code) => table[code].applies(difference, scene)) as Code;
}

function isNoisy(difference: Difference, { pair }: Scene): boolean {
  const name = nameOf(difference);
  const mayGrow = suggests(name, "measure") || (pair.kind !== "race" && suggests(name, "version"));
  return mayGrow && !isItem(difference) && stateDamageOf(difference) === "wrong-number";
}

/** Whether Whitewater's retry was just a second request: the operation is not idempotent, and no earlier step made the object. */
function isOwnRetry({ path }: Labelled, { trial, pair }: Scene): boolean {
  const owners = path.at(-1)?.match(/(?<=‹|^\[id )[^.#›\]]+/g) ?? [];
  const own = [pair.operations[0], "key", "user"];
  return !trial.followUp?.isIdempotent && owners.every((one) => own.includes(one));
}

/** Undone work explains none of these. */
function mayBeIntended(difference: Labelled, scene: Scene): boolean {
  const isNewNumber = difference.label === "new" && damageOf(difference) === "wrong-number";
  return isNewNumber || isSign(difference, scene) || replacesOldData(difference, scene);
}
