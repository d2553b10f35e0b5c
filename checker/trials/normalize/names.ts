// All that `explore` guesses from the name of a field in a response. Ids and times help to normalize the response. A guess from
// the words of a name can otherwise only turn a finding into an undecided result.
import type { Value } from "./values.ts";

type Guess = {
  /** Matches the words of a name, in lower case and with spaces between them. */
  readonly words: RegExp;
  /** The guess matters only for such values. */
  readonly types: readonly Value["type"][];
  readonly meaning: string;
};

type Role = "id" | "time" | "measure" | "version" | "log" | "error";

const guesses: Readonly<Record<Role, Guess>> = {
  id: {
    words: /\b(id|[cgu]?uid|sid|key|h?ref|number|slug)$/,
    types: ["number", "text"],
    meaning: "may identify an object",
  },
  time: {
    words:
      /\b([acm]?time|date|datetime|(time)?stamp|expir(es?|ed|y|ation)|until|since|updated)\b|. at$/,
    types: ["time"],
    meaning: "may be a time, if it is a number",
  },
  measure: {
    words:
      /\b(duration|elapsed|latency|took|attempts?|retries)\b|. ms$|^id$|(partition|shard|worker) ?id$/,
    types: ["number"],
    meaning: "may record that a request waited or was retried",
  },
  version: {
    words: /\b(version|revision)\b/,
    types: ["number"],
    meaning: "may grow with a retry",
  },
  log: {
    words: /\b(attempts?|retries|audits?|history|logs?|runs|deliveries)\b/,
    types: ["list"],
    meaning: "may have an entry for each attempt",
  },
  error: {
    words: /\b(errors?|reason|failures?|exceptions?)\b/,
    types: ["number", "text", "boolean", "time"],
    meaning: "may record a failure",
  },
};

/** The fields in which a list item has its own id. The last is that of a table's row. */
export const ownIdNames: readonly string[] = ["id", "key", "column1"];

export function suggests(name: string, role: Role): boolean {
  return guesses[role].words.test(wordsOf(name));
}

/** Whether a field is `id`, or refers to one, as `authorId` does. */
export function isReference(name: string): boolean {
  return /\bid$/.test(wordsOf(name));
}

/** The words of a write that may name what it changes. Some clauses only read, and an ORM lists every column after `RETURNING`. */
export function writtenWordsOf(statement: string): string[] {
  const words: string[] = [];
  /** Whether the current clause only reads, for the statement and for each open parenthesis. */
  const levels = [false];
  // A word with a quote, a `$` or a colon is no keyword of SQL.
  for (const [token, word] of statement.matchAll(/[();]|duplicate key|["`$]?(\w+(?:-\w+)*):?/gi)) {
    const top = levels.length - 1;
    if (token === "(") levels.push(levels[top] === true);
    else if (token === ")") levels.length = Math.max(1, top);
    else if (/^(select|where|returning)$/i.test(token)) levels[top] = true;
    // An upsert may write again after the `WHERE` of its query.
    else if (/^(;|set|duplicate key)$/i.test(token)) levels[top] = false;
    if (word && !levels.at(-1)) words.push(word);
  }
  return words;
}

/** The same for `startedAt` and `started_at`. */
export function plain(name: string): string {
  return name.toLowerCase().replaceAll("_", "");
}

/** What Whitewater guesses about a field that has this value. */
export function guessesAbout(name: string, { type }: Value): string[] {
  return Object.values(guesses)
    .filter(({ words, types }) => types.includes(type) && words.test(wordsOf(name)))
    .map(({ meaning }) => meaning);
}

/** `lastHTTPError2` and `last_http_error` have the same words. */
function wordsOf(name: string): string {
  return (name.match(/[A-Z]+(?![a-z])|[A-Z]?[a-z]+/g) ?? []).join(" ").toLowerCase();
}
