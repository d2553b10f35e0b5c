import type { Anomaly, AnomalyDetail, AnsweredCopy } from "porcupine-ts";
import { parseJsonOr } from "porcupine-ts/internal";
import { withClients } from "../wording/describe.ts";

/**
 * Returns an anomaly's structured detail, or null if it has none that an explanation needs.
 *
 * Every check sets `detail`. The patterns below read the sentences of stored runs that predate it, so they must not follow
 * later changes of wording.
 */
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

/** Classifies the error that a node printed when it exited. That text is all that leaves the node's process. */
export function exitDetail(reason: string): Extract<AnomalyDetail, { readonly kind: "exit" }> {
  const [, base, covered] =
    /begins after index (\d+), but the snapshot ends at (\d+)/.exec(reason) ?? [];
  const exit = { kind: "exit", reason, isCorrupt: /\bcorrupt\b/.test(reason) } as const;
  if (base === undefined) return exit;
  return { ...exit, gap: { from: Number(covered) + 1, to: Number(base) } };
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

/** Adapts a checker's text for the page: it drops positions, and replaces the wording of older runs. */
export function inWords(text: string): string {
  return withClients(text)
    .replace(
      /^one order of the others has state (.+) there$/,
      "$1, in one order of the other operations",
    )
    .replace(/\.\s*$/, "")
    .replace(/ at index \d+| \(index \d+\)/g, "")
    .replace(/\b(\d+)000 ms\b/g, "$1 s");
}

type ReasonParts = {
  readonly whole: string;
  /** What follows `, but`. */
  readonly objection: string;
  /** What follows the name of the operation, if the reason begins with one. */
  readonly predicate: string | undefined;
  readonly namesIndexes: boolean;
};

/** A model's `reason` is free text, also in new runs. One that lacks the usual form is used whole. */
export function partsOfReason(reason = ""): ReasonParts {
  const whole = inWords(reason);
  const [, rest] = /^\w+ at index \d+ (.+)$/.exec(reason) ?? [];
  const predicate = rest && inWords(rest).replace(/"([\w.:/-]+)"/g, "$1");
  const objection = whole.replace(/^.*?, but /, "");
  return { whole, objection, predicate, namesIndexes: /\bindex/.test(whole) };
}

/** A model's description of a state, in the notation of the page. */
export function stateInWords(state: string): string {
  return withClients(state).replace(/^"([\w.:/-]+)" at version (\d+)$/, "$1 (version $2)");
}
