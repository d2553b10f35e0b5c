// Reads the sentences of runs that were stored before their facts had fields. Today's checks set the fields, so these
// patterns must not follow later changes of wording.

import type { Anomaly, AnomalyDetail, AnsweredCopy } from "porcupine-ts";
import { parseJsonOr } from "porcupine-ts/internal";
import { withClients } from "../wording/describe.ts";
import { exitDetail } from "./nodes/exit-detail.ts";

/** Returns an anomaly's structured detail, or null if it has none that an explanation needs. */
export function detailOf(anomaly: Anomaly): AnomalyDetail | null {
  if (anomaly.detail !== undefined) return anomaly.detail;
  const { kind, expected = "", observed = "" } = anomaly;
  switch (kind) {
    case "stuck":
      return deposedIn(expected, observed) ?? waitedIn(expected, observed);
    case "wrong-answer":
      return answerIn(expected, observed);
    case "broken-invariant":
      return promiseIn(expected);
    case "gave-up":
      return exitIn(observed);
    default:
      return null;
  }
}

/** `the leader that all of n1, n2 heard leads on`: `n1, which had led term 3, was follower in term 5`. */
function deposedIn(expected: string, observed: string): AnomalyDetail | null {
  const [, core] = /^the leader that all of (.+?) heard leads on/.exec(expected) ?? [];
  const [, leader, term] = /^(\S+), which had led term (\d+),/.exec(observed) ?? [];
  if (core === undefined || leader === undefined) return null;
  return { kind: "deposed", core: core.split(", "), leader, term: Number(term) };
}

/** `... within 10000 ms while n1 was down`: `no operation was acknowledged after 6.82 s`, or what was missing. */
function waitedIn(expected: string, observed: string): AnomalyDetail {
  const [, away] = / ms while (.+)$/.exec(expected) ?? [];
  const kind = observed.startsWith("no operation was") ? "silence" : "late";
  return { kind, ...(away === undefined ? {} : { away }) };
}

type AnswerDetail = Extract<AnomalyDetail, { readonly kind: "answer" }>;

/** `no ok: no copy was acknowledged`: `process 0: put -> ok, its copies: {"status":503}, {"lost":"timeout"}`. */
function answerIn(expected: string, observed: string): AnomalyDetail | null {
  const [, due, why] = /^(ok|no ok|fail|info|no ErrMaybe): (.+)$/.exec(expected) ?? [];
  if (due === undefined || why === undefined) return null;
  return {
    kind: "answer",
    due: due as AnswerDetail["due"],
    why,
    copies: attemptsIn(observed.split("its copies: ")[1] ?? ""),
  };
}

/** Returns an empty list if the stored sentence was truncated. */
function attemptsIn(list: string): readonly AnsweredCopy[] {
  return parseJsonOr(`[${list}]`, []) as readonly AnsweredCopy[];
}

/** `durability: what a node had on disk is there when it starts again (fig. 2)`. */
function promiseIn(expected: string): AnomalyDetail | null {
  const [, name, promise] = /^([\w -]+): (.+)$/.exec(expected) ?? [];
  return name === undefined || promise === undefined ? null : { kind: "promise", name, promise };
}

/** Parses a stored description of an exit, which consists of the node's name, a fixed phrase and the reason. */
function exitIn(observed: string): AnomalyDetail {
  return exitDetail(observed.replace(/^\S+ ended by itself[^:]*: /, ""));
}

/** Older findings of an exploration have no `event`. */
export function withoutShare({
  headline,
  share,
}: Extract<AnomalyDetail, { kind: "trial" }>): string {
  return headline.replace(` (${share})`, "");
}

/** Older untested pairs and faults have no `cause`. In their reason, the response follows a colon. */
export function withoutResponse(reason: string): string {
  return reason.replace(/:.*/s, "");
}

const past: Readonly<Record<string, string>> = {
  leads: "led",
  follows: "followed",
  hold: "held",
  differ: "differed",
};

/** Older runs describe a violated invariant in the present tense. */
export function inPastTense(observed: string): string {
  return observed.replace(/\b(?:leads|follows|hold|differ)\b/g, (word) => past[word] ?? word);
}

/** Replaces the wording of older runs in an `expected` or an `observed`. */
export function inCurrentWords(text: string): string {
  return withClients(text).replace(
    /^one order of the others has state (.+) there$/,
    "$1, in one order of the other operations",
  );
}

/** Older runs have a crash without anomalies, and repeat it in the check's summary for each start of the node. */
export function withoutRepeats(summary: string): string {
  return [...new Set(summary.split("; "))].join("; ");
}
