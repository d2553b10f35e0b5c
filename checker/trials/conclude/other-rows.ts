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
    meaning: "An outage follows the same race or fault in two boots",
    example: "A service exits when its database connection is reset.",
    advice: "Read the end of the service's log",
  },
  "unconfirmed-outage": {
    outcome: "undecided",
    meaning: "An outage does not recur",
    example: "A service crashed in only one boot.",
    advice: "Try that race or fault alone with `--only`",
  },
  "no-recurrence": {
    outcome: "undecided",
    meaning: "The table gives a finding, but it does not recur",
    example: "One of 36 races lost a tag.",
    advice: "That did not recur after new controls. Try it alone with `--only`",
  },
  "unreliable-read": {
    outcome: "undecided",
    meaning: "A read stops working, or equal controls disagree on its error or a unique value",
    example: "One trial has deleted the posts of others.",
    advice: "Check that read after a single request",
  },
  "not-compared": {
    outcome: "undecided",
    meaning: "A trial lacks its controls, or a read fails on only one side",
    example: "A read gets no response after a race.",
    advice: "Raise `--budget`, or look for the read's error in the service's log",
  },
  "no-response": {
    outcome: "undecided",
    meaning: "A call gets no response in two races of one pair",
    example: "Two requests wait for each other's locks.",
    advice: "The two may deadlock. If they are only slow, raise `timeouts.operation`",
  },
  "rare-error": {
    outcome: "warning",
    meaning: "The table gives only a `server-error`, and that does not recur",
    example: "One of twelve races gets status 502.",
    advice: "That did not recur. Look for the error in the service's log",
  },
  "unstable-field": {
    outcome: "warning",
    meaning: "Equal controls leave a few different values in a field, which is then not compared",
    example: "A job runs twice in one of four controls.",
    advice:
      "The application may race with its own background work, or reuse ids. If a field of the body varies on purpose, add it to `explore.ignore`",
  },
  "restarted-service": {
    outcome: "warning",
    meaning: "A service exits, and its restart policy covers that",
    example: "With `restart: unless-stopped`, a service exits on each database error.",
    advice: "Each exit also fails the other requests of that service, so handle the error",
  },
  "changed-order": {
    outcome: "warning",
    meaning: "The forced order that `--only` names no longer happens",
    example: "A fix has added `FOR UPDATE` to a query.",
    advice: "That is usual after a fix. From now on, give `--only` the name of the pair",
  },
  "unused-rule": {
    outcome: "warning",
    meaning: "A rule of `explore.accept` is malformed, or names nothing",
    example: "`stat=failed` misspells `state`.",
    advice: "Correct the rule, or remove it",
  },
};
