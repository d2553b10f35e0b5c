import t from "tap";
import type { PairedOperation } from "../../operations/operation.ts";
import {
  type Attempts,
  attemptsKey,
  type RecordedAttempt,
} from "../../operations/request-attempts.ts";
import { ruleOfMistake } from "../raft/rules.ts";
import { attemptsClause, executable } from "./resends.ts";

const operation: PairedOperation = {
  index: 0,
  process: 4,
  f: "append",
  key: "k",
  input: "a",
  output: "a",
  outcome: "ok",
  error: null,
  node: "n2",
  call: 1e9,
  return: 3e9,
};
const lost = { to: "n1", sent: 1e9, back: 2e9, answer: "no response", outcome: "unknown" } as const;
const refused = {
  ...lost,
  to: "n3",
  answer: "409 ErrVersion",
  error: "ErrVersion",
  outcome: "refused",
} as const;
const done = { ...lost, to: "n2", sent: 2.5e9, answer: "200", outcome: "done" } as const;

function sent(copies: readonly RecordedAttempt[]): Attempts {
  return new Map([[attemptsKey(4, 3e9), copies]]);
}

t.test("a duplicate is reported with the attempts that may have been executed", async (t) => {
  const found = { class: "duplicate", text: "", culprit: null, rival: operation } as const;
  t.equal(
    attemptsClause(found, sent([lost, refused, done])),
    "the request had been sent to n1 at 1.00 s (no response), to n2 at 2.50 s (acknowledged)",
  );
  t.match(attemptsClause(found, sent([lost, lost, lost, done])), / and 1 more$/);
  t.equal(attemptsClause(found, sent([refused, done])), "", "only one can have been");
  t.equal(attemptsClause(found, undefined), "");
  t.match(executable(operation, sent([refused, lost])), { node: "n1", return: lost.back });
  t.equal(executable(operation, sent([refused, refused])), null);
});

t.test("a wrong error is reported with the attempt that contradicts it", async (t) => {
  const culprit = { ...operation, outcome: "fail" } as const;
  const found = { class: "wrong-error", text: "", culprit, rival: null } as const;
  t.equal(
    attemptsClause(found, sent([refused, { ...lost, isLost: true }, refused])),
    "the attempt sent to n1 at 1.00 s ended without a response at 2.00 s",
  );
  const open = { ...found, culprit: { ...operation, outcome: "info" } } as const;
  t.match(attemptsClause(open, sent([lost, done])), /^the attempt sent to n2 .* returned 200 at /);
});

t.test("a stale write is reported with its client's earlier rejections", async (t) => {
  const found = { class: "stale-write", text: "", culprit: operation, rival: null } as const;
  const sentAgain = sent([lost, refused, { ...refused, version: 9 }, done]);
  const told =
    "2 earlier attempts of the put had been rejected (ErrVersion, the last at version 9)";
  t.equal(attemptsClause(found, sentAgain), told);
  const read = { ...operation, process: 5, f: "get" };
  t.equal(attemptsClause({ ...found, culprit: read, rival: operation }, sentAgain), told);
  t.match(ruleOfMistake(found, sentAgain), {
    text: /not retry a rejected put with a newer version/,
  });
  t.equal(ruleOfMistake(found, sent([lost, done])), null, "its client did as it was told");
});
