// The results of `explore` that are not a difference between one trial and a legal state. `decide/table.ts` has the others. These
// rows hold only the outcome and the texts for users, and `results.ts` and `findings.ts` decide when each applies.
import { type Code, type Row, table } from "../decide/table.ts";

type OtherCode =
  | "outage"
  | "unconfirmed"
  | "not-compared"
  | "restarted-service"
  | "unstable-field"
  | "outdated-setting";

const otherRows: Readonly<Record<OtherCode, Row>> = {
  outage: {
    outcome: "finding",
    meaning:
      "The same race or fault causes an [outage](../applications/results.md#outages) twice, the second time in a freshly started application",
    example: "A service exits when its database connection is reset.",
    advice: "Read the end of the service's log",
  },
  unconfirmed: {
    outcome: "undecided",
    meaning:
      "A difference or an outage would be a finding, but it does not recur when Whitewater repeats the trial. Or it follows an [injected deadlock](../applications/explore.md#fail-each-call), which may be impossible in your application",
    example: "One of twelve races gets status 500.",
    advice:
      "That did not recur. Try it alone with `--only`, and look for an error in the service's log",
  },
  "not-compared": {
    outcome: "undecided",
    meaning:
      "A trial has no usable controls, a read fails only in the trial or only in its control, or requests get no response in two races of a pair. Or a read is unreliable: it stops working, or identical controls disagree on `errorIf` or on a unique value",
    example: "Two requests wait for each other's locks.",
    advice: "Raise `--budget`, or look for the read's error in the service's log",
  },
  "restarted-service": {
    outcome: "undecided",
    meaning: "A service exits, and its `restart` policy restarts it",
    example: "With `restart: unless-stopped`, a service exits on each database error.",
    advice: "Each exit also fails the other requests of that service, so handle the error",
  },
  "unstable-field": {
    outcome: "warning",
    meaning:
      "A field alternates between a few values in identical controls, so Whitewater cannot compare that field",
    example: "A job runs twice in one of four controls.",
    advice:
      "The application may race with its own background work, or reuse ids. If a field of the body varies on purpose, add it to `explore.ignore`",
  },
  "outdated-setting": {
    outcome: "warning",
    meaning:
      "The forced order that you pass to `--only` no longer happens. Or a rule of `explore.accept` is malformed, or names a field or an operation that the run does not have",
    example: "A fix has added `FOR UPDATE` to a query.",
    advice: "Correct the rule, or remove it",
  },
};

export const rows: Readonly<Record<Code | OtherCode, Row>> = { ...table, ...otherRows };
