import type { Lookup, LookupRule } from "porcupine-ts/internal";
import t from "tap";
import { casesOf, seedsUpTo, survey } from "../../systems/testing/generated/survey.ts";

/** The type makes a new field a compile error here, until the generator produces it. */
const allFields: Record<
  Exclude<keyof Lookup | keyof LookupRule, "isOkAmbiguous" | "isAlwaysTrue" | "mayBeUnchecked">,
  true
> = {
  expect: true,
  reads: true,
  search: true,
  mayBeResent: true,
  needsResult: true,
  ignoredAfter: true,
  keepsObject: true,
  changesField: true,
  createdBy: true,
  isScopeConfirmed: true,
  outlivesSession: true,
  hidesLostSession: true,
  acceptsLostSession: true,
  sessionRuledOut: true,
  isInferred: true,
  unproven: true,
  control: true,
  request: true,
  calls: true,
  holds: true,
  parts: true,
  cumulative: true,
  partial: true,
  traces: true,
  unconfirmed: true,
  found: true,
  duplicateOf: true,
  mayHaveMoved: true,
  lacks: true,
  wasRepeated: true,
  ruledOut: true,
  recreated: true,
  rejected: true,
  mayBeChance: true,
  unapplied: true,
  sharedRequest: true,
  isAbsent: true,
  lacksOnlyItems: true,
  showsValue: true,
  others: true,
  problems: true,
  fitsScope: true,
  isAssumedShared: true,
  isOtherSession: true,
  isSessionLost: true,
  response: true,
  mismatches: true,
  error: true,
};

t.test("100,000 generated cases get no wrong verdict", { timeout: 0 }, async (t) => {
  const { failures, fields, counts } = await survey(casesOf(t, seedsUpTo(5000)));

  t.same(failures, {});
  t.same([...fields].sort(), Object.keys(allFields).sort());
  // Record fewer undecided cases here. More of them are a regression.
  t.same(counts, {
    correct: 40_426,
    correctUndecided: 17_102,
    exposed: 14_067,
    exposedUndecided: 3412,
  });
});

t.test("failures that look like successes get no wrong verdict", { timeout: 0 }, async (t) => {
  const { failures, fields } = await survey(casesOf(t, seedsUpTo(300), { hidesFailures: true }));

  t.same(failures, {});
  t.ok(fields.has("isOkAmbiguous"));
});
