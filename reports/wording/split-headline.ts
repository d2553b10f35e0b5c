import { splitClause } from "./describe.ts";

/** The page's headline is at least as wide as 80 digits. Most characters are narrower, and East Asian ones take two columns. */
const lines = /.{1,80}(?: |$)|.{80}/g;
const wide = /[\u2e80-\uffff]/g;

/**
 * Splits a summary into a headline of at most two lines without a raw expression, and the detail that goes below it. For an
 * anomaly, the first clause is the decisive one.
 */
export function splitHeadline(text: string, isAnomaly: boolean): [headline: string, rest: string] {
  const [clause] = isAnomaly ? splitClause(text) : [text];
  if (fits(clause)) return [clause, text.slice(clause.length + 2)];
  const prefixes = (ending: RegExp): string[] =>
    [...clause.slice(0, 200).matchAll(ending)].map(({ index }) => text.slice(0, index));
  const ends = prefixes(/(?<=\.) |[;:] /g).filter(isBalanced);
  // The first colon ends an anomaly's title, and the second starts a quotation, such as the error of a crash.
  const [, quoteAt = text] = isAnomaly ? ends.filter((one) => text[one.length] === ":") : [];
  const whole = ends.findLast((one) => fits(one) && one.length <= quoteAt.length);
  if (whole !== undefined) return [whole, text.slice(whole.length + 1).trimStart()];
  const start = [...prefixes(/./gu), ...prefixes(/ /g)].findLast((one) => fits(`${one}…`)) ?? "";
  return [`${start}…`, `…${text.slice(start.length).trimStart()}`];
}

function fits(text: string): boolean {
  return !text.includes("${") && (text.replace(wide, "00").match(lines) ?? []).length <= 2;
}

/** Whether the text ends outside all brackets and quotes. */
function isBalanced(text: string): boolean {
  const count = (marks: RegExp): number => text.match(marks)?.length ?? 0;
  return count(/[([{]/g) === count(/[)\]}]/g) && count(/"/g) % 2 === 0 && count(/`/g) % 2 === 0;
}
