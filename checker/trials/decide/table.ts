// The first row that applies decides a difference. The worst difference decides its trial.
import { type Difference, damageOf, growthOf, stateDamageOf } from "../compare/differences.ts";
import { suggests } from "../normalize/names.ts";
import { isItem, listNameOf, nameOf } from "../normalize/places.ts";
import { isMissingEntry, isUnpromised } from "./best-effort.ts";
import { isMixedRead, isStartedWork, mayBeStartedWork } from "./interleavings.ts";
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
  | "shared-field"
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
    meaning:
      "Both requests of a race succeed, although the controls [reject the second one](explore-reference.md#responses)",
    example: "Two buyers get the last seat.",
    advice:
      "Check and write in one statement, or lock the row first. If a repeat may succeed, make the operation `idempotent`",
    applies: ({ source }) => source === "successes",
  },
  "equal-results": {
    outcome: "finding",
    meaning:
      "Both requests of a race return the same `value`, although their values differ in every control",
    example: "Two invoices get the same number.",
    advice: "Take the value from a sequence, or from the statement that changes it",
    applies: ({ source }) => source === "results",
  },
  "server-error": {
    outcome: "finding",
    meaning:
      "In a race, a request gets a 5xx status other than 503, which it never gets in the controls",
    example: "Two requests add the same tag, and a unique index makes one fail with status 500.",
    advice: "Retry the transaction, or return status 409",
    applies: ({ source }) => source === "status",
  },
  "new-rejection": {
    outcome: "warning",
    meaning:
      "In a race, a request gets a rejection that it never gets in the controls. Statuses 409, 412 and 429 do not count",
    example: "An edit gets status 404 during another edit.",
    advice: "If clients expect this response, add it to the operation's `rejected`",
    applies: ({ source }) => source === "rejection",
  },
  "mixed-read": {
    outcome: "warning",
    meaning: "A read that takes part in a race returns a mix of the old and the new state",
    example: "A ticket is still `open`, but already shows its resolution.",
    advice: "If clients need a consistent response, read it in one statement or one snapshot",
    applies: isMixedRead,
  },
  "wrong-response": {
    outcome: "finding",
    meaning: "In a race of two reads, one gets a response that it never gets in the controls",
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
      "A request arrives between two commits of a worker, and a field differs whose [name matches](#names-that-can-let-damage-pass) a column that the worker had already written",
    example: "A job is `cancelled`, and has `startedAt`.",
    advice: "That is usual if a request may change a running job",
    applies: isStartedWork,
  },
  "shared-field": {
    outcome: "undecided",
    meaning:
      "A request arrives between two commits of a worker, and a field differs that [both have written](#fields-that-a-worker-and-a-request-both-write). The controls do not show whether an update is lost",
    example: "A worker and a cancellation each raise `version`.",
    advice:
      "The worker and the request both write that field. Accept this result if the later write keeps the earlier one's change",
    applies: mayBeStartedWork,
  },
  "best-effort": {
    outcome: "warning",
    meaning:
      "After a fault, a [list that is not `required`](explore-calls.md#best-effort-reads) lacks only the operation's new entry",
    example: "A post exists, but the feed lacks it.",
    advice: "If the list must be complete, make its read `required`, or declare the effect",
    applies: (one, scene) =>
      !one.source && (isUnpromised(one, scene) ? growthOf(one) < 0 : isMissingEntry(one, scene)),
  },
  "unclear-response": {
    outcome: "undecided",
    meaning:
      "The operation has `ambiguousOk`, so its response does not prove success. The state is wrong if the request succeeded, but not if it failed",
    example:
      "A form redirects to the same page after a success and after an error, and its data is not saved.",
    advice: "If the operation's `ok` excludes all failures, remove `ambiguousOk`",
    applies: (_, { mayHaveFailed }) => mayHaveFailed,
  },
  "unreadable-data": {
    outcome: "finding",
    meaning: "A read gets a server error",
    example: "A renamed project gets status 500, because its folder still has the old name.",
    advice: "Look for the read's error in the service's log",
    applies: (one) => damageOf(one) === "unreadable-data",
  },
  "new-error": {
    outcome: "undecided",
    meaning:
      "The response to a read matches your `errorIf` expression, with an error that no control has",
    example: "A failed job has the field `error`.",
    advice:
      "If that error is harmless, as in the record of a failed job, exclude it from `errorIf`",
    applies: ({ source }) => source === "errorIf",
  },
  "blocked-name": {
    outcome: "finding",
    meaning: "The name of a deleted or renamed object cannot be used again",
    example: "The folder of a deleted project remains, so a new project cannot have that name.",
    advice: "Clean up after the error, or let the creation replace what is left",
    applies: ({ source }) => source === "name",
  },
  "blocked-retry": {
    outcome: "undecided",
    meaning:
      "After a fault, the operation had no effect, and Whitewater's retry of it keeps failing",
    example: "The failed request still holds a lock.",
    advice: "A lock may expire later. If so, raise `timeouts.recovery`",
    applies: ({ source }) => source === "retry",
  },
  "retried-effect": {
    outcome: "warning",
    meaning:
      "Whitewater's retry of a failed operation repeats an outside effect. The operation is not `idempotent`, and the effect is not for an object from an earlier step, so the retry counts as a new request",
    example: "A sign-up fails after sending its email, and the retry sends a second email.",
    advice: "If clients may retry this operation, make it `idempotent`",
    applies: (one, scene) => one.source === "retried effect" && isOwnRetry(one, scene),
  },
  "repeated-effect": {
    outcome: "finding",
    meaning:
      "An outside effect happens more often than in any control. After a fault, this applies only to routes with `atMostOnce`",
    example: "A commit fails after the charge, and the retry charges the order again.",
    advice: "Send an idempotency key, or record the effect before you cause it",
    applies: (one, scene) =>
      scene.trial.reads[one.read]?.promisedBy &&
      one.observed.length > Math.max(1, mostAt(one, scene)),
  },
  "stray-effect": {
    outcome: "warning",
    meaning:
      "After a fault, an outside effect has happened, but the operation that caused it has not taken effect",
    example: "The card is charged, but the order is unpaid.",
    advice: "Make sure that the application undoes the effect, or finishes the operation",
    applies: isUnpromised,
  },
  "failed-check": {
    outcome: "finding",
    meaning:
      "The `expect` of a lookup is false, a command in `check` prints an extra line, or a stand-in has an extra effect",
    example: "The check prints an order without lines.",
    advice: "Compare the check's output with that of a control",
    applies: (one, { trial }) =>
      one.source === "expect" ||
      (trial.reads[one.read]?.isStrict && damageOf(one) === "extra-effect"),
  },
  "mixed-rows": {
    outcome: "undecided",
    meaning:
      "The items of a list have no unique values, and their fields have the usual values, but in the wrong items",
    example: "The wrong line of a cart has the new quantity.",
    advice: "If a field only orders the items, add it to `explore.ignore`",
    applies: ({ source }) => source === "rows",
  },
  "shifted-time": {
    outcome: "undecided",
    meaning:
      "A [time](explore-reference.md#times) differs from the controls by more than ten minutes, but is equal when rounded to days",
    example: "A meeting was moved by an hour, but still has its old end time.",
    advice: "If the time only says when to try again, add it to `explore.ignore`",
    applies: ({ source }) => source === "time",
  },
  "vanished-data": {
    outcome: "undecided",
    meaning:
      "The operation moves data, and after a fault the data is in neither the old nor the new place",
    example: "A concert has left the drafts, and the public list lacks it.",
    advice: "If the new place is no mere log, make its read `required`",
    applies: ({ source }) => source === "move",
  },
  "noisy-number": {
    outcome: "undecided",
    meaning:
      "A number differs, and [its name](#names-that-turn-a-finding-into-an-undecided-result) suggests that it measures a duration or counts retries",
    example: "`attempts` is 2 instead of 1.",
    advice: "A correct application may record that a call waited or was retried",
    applies: (one, scene) =>
      isNoisy(one, scene) && !(scene.signs[0] && one.label === "not applied"),
  },
  "later-state": {
    outcome: "undecided",
    meaning:
      "After a race, the only difference is that a list lacks the intermediate state between the two requests",
    example:
      "After two quick edits, a background job records the second title twice, and never the first.",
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
    meaning: "Data is missing that every legal state has (the label *lost*)",
    example: "A rename saves the whole row, and so undoes an edit.",
    advice: "Look for a write, a cache or a job that relies on data from before the other call",
    applies: ({ label }) => label === "lost",
  },
  "repeated-entry": {
    outcome: "undecided",
    meaning:
      "After a fault, a list has a duplicate item, and [the list's name](#names-that-turn-a-finding-into-an-undecided-result) suggests that it is a log",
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
    applies: (one, scene) => scene.signs[0] && !mayBeIntended(one, scene),
  },
  "new-value": {
    outcome: "undecided",
    meaning: "After a fault, a field has a value that it has in no control (the label *new*)",
    example: "A file has `preview: null`.",
    advice:
      "No control has that value, so it may be intended. If the work may only be late, add `drained`",
    applies: ({ label }, { hasFault, signs }) => hasFault && (label === "new" || signs[0]),
  },
  "partial-write": {
    outcome: "finding",
    meaning:
      "The client got an error, and the operation is half done: each field has its old value, its new value, or a number in between",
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
