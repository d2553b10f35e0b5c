import { printable } from "../wording/describe.ts";

const sentenceMax = 350;

/** Joins clauses, most important first, into a sentence of at most about 350 characters. Drops those that do not fit. */
export function joinClauses(clauses: readonly string[]): string {
  let sentence = "";
  for (const clause of clauses.map(printable)) {
    if (clause === "") continue;
    const longer = sentence === "" ? clause : `${sentence}; ${clause}`;
    if (sentence !== "" && longer.length >= sentenceMax) continue;
    sentence = longer;
  }
  return `${sentence}.`;
}
