// The results that are no difference between one trial and a legal state.
import type { Row } from "../decide/table.ts";

export type OtherCode =
  | "outage"
  | "unconfirmed-outage"
  | "no-recurrence"
  | "unreliable-read"
  | "not-compared"
  | "no-response"
  | "rare-error"
  | "unstable-field"
  | "restarted-service"
  | "changed-order"
  | "unused-rule";

export const otherRows: Readonly<Record<OtherCode, Row>> = {
  outage: {
    outcome: "finding",
    meaning:
      "The same race or fault causes an [outage](explore-reference.md#outages) twice, the second time in a freshly started application",
    example: "A service exits when its database connection is reset.",
    advice: "Read the end of the service's log",
  },
  "unconfirmed-outage": {
    outcome: "undecided",
    meaning: "An outage does not recur in a freshly started application",
    example: "A service crashed after a fault, but survived the repeat of that fault.",
    advice: "Try that race or fault alone with `--only`",
  },
  "no-recurrence": {
    outcome: "undecided",
    meaning:
      "A difference would be a finding, but it does not recur when Whitewater repeats the trial",
    example: "One of 36 races lost a tag.",
    advice: "That did not recur after new controls. Try it alone with `--only`",
  },
  "unreliable-read": {
    outcome: "undecided",
    meaning:
      "A read stops working during the run. Or identical controls disagree on whether the read matches `errorIf`, or on whether it contains a unique value",
    example: "One trial has deleted the posts of other trials.",
    advice: "Check that read after a single request",
  },
  "not-compared": {
    outcome: "undecided",
    meaning:
      "A trial has no usable controls, or a read fails only in the trial or only in its control",
    example: "A read gets no response after a race.",
    advice: "Raise `--budget`, or look for the read's error in the service's log",
  },
  "no-response": {
    outcome: "undecided",
    meaning: "A request gets no response in at least two races of the same pair",
    example: "Two requests wait for each other's locks.",
    advice: "The two may deadlock. If they are only slow, raise `timeouts.operation`",
  },
  "rare-error": {
    outcome: "warning",
    meaning: "A race has a `server-error` and no other damage, and the error does not recur",
    example: "One of twelve races gets status 502.",
    advice: "That did not recur. Look for the error in the service's log",
  },
  "unstable-field": {
    outcome: "warning",
    meaning:
      "A field alternates between a few values in identical controls, so Whitewater cannot compare that field",
    example: "A job runs twice in one of four controls.",
    advice:
      "The application may race with its own background work, or reuse ids. If a field of the body varies on purpose, add it to `explore.ignore`",
  },
  "restarted-service": {
    outcome: "warning",
    meaning: "A service exits, and its `restart` policy restarts it",
    example: "With `restart: unless-stopped`, a service exits on each database error.",
    advice: "Each exit also fails the other requests of that service, so handle the error",
  },
  "changed-order": {
    outcome: "warning",
    meaning:
      "The forced order that you pass to `--only` no longer happens, because the application's calls have changed",
    example: "A fix has added `FOR UPDATE` to a query.",
    advice: "That is usual after a fix. From now on, give `--only` the name of the pair",
  },
  "unused-rule": {
    outcome: "warning",
    meaning:
      "A rule of `explore.accept` is malformed, or names a field or an operation that the run does not have",
    example: "`stat=failed` misspells `state`.",
    advice: "Correct the rule, or remove it",
  },
};
