// Names and classifies SQL statements with patterns instead of a parser. A template is a statement with `?` for each value.
import type { NamedCall } from "../../../interfaces/named-calls.ts";
import { locationOf } from "./code-location.ts";
import { accessOf, clip, shortHash, uncut } from "./shapes.ts";
import { type Dialect, templatesOf } from "./sql-template.ts";

type Role =
  | "begin"
  | "commit"
  | "rollback"
  | "savepoint"
  | "upkeep"
  | "read"
  | "write"
  | "schema"
  | "prepare";

export type Statement = {
  /** The verb and the table, such as `UPDATE user`. */
  readonly label: string;
  /** The call that has only this statement. Its kind depends on the transaction. */
  readonly named: Omit<NamedCall, "kind">;
  readonly role: Role;
  /** Which rows it locks until the end of its transaction. */
  readonly locks?: "new" | "existing" | undefined;
  readonly readsTable?: boolean;
  /** It only computes a value. Its role is still `write`, because the stored names of commits include it. */
  readonly isPure?: boolean;
  /** It gives up or moves on at a locked row, so it cannot deadlock. */
  readonly neverWaits?: boolean;
  readonly location?: string | undefined;
};

/** Stands for a prepared statement whose text the proxy did not see. */
export const unknownStatement: Statement = {
  label: "EXECUTE",
  named: { ...accessOf("EXECUTE"), name: "EXECUTE", text: "EXECUTE ?" },
  role: "write",
};

/** The first match wins. */
const roles: readonly (readonly [RegExp, Role])[] = [
  [/^(savepoint|release|rollback (\w+ )?to)\b/i, "savepoint"],
  [/^(begin(?! not atomic)|start transaction|xa (start|begin))\b/i, "begin"],
  [/^(commit(?! prepared)|end|xa commit)\b/i, "commit"],
  [/^(rollback|abort|xa rollback)\b/i, "rollback"],
  [/^prepare transaction \?/i, "prepare"],
  [
    /^(set(?! statement )|reset|discard|deallocate|prepare|close|use|(un)?listen|show|unlock)\b/i,
    "upkeep",
  ],
  [/^(create|alter|drop|truncate|rename|grant|revoke)\b/i, "schema"],
  [/^(explain|desc|describe|declare|fetch|move|lock|copy .* to stdout)\b/i, "read"],
];

const identifier = '([\\p{L}\\w$?."`-]+)';
const modifiers = "(?:(?:only|ignore|low_priority|high_priority|delayed|quick) )*";
const change = new RegExp(
  `(?:^|[()] ?)(insert|replace|merge|update|delete) ${modifiers}(?:into |from )?${modifiers}${identifier}`,
  "iu",
);
const source = new RegExp(`\\bfrom (?:only )?${identifier}(\\()?`, "iu");
const target = new RegExp(
  `\\b(?:tables?|index|view|sequence|schema|database|type|function|trigger|extension|call|copy|execute|truncate(?! table)) (?:concurrently )?(?:if (?:not )?exists )?${identifier}`,
  "iu",
);
const harmlessFunction =
  /^(pg_(?!notify)\w+|current_\w+|jsonb?_\w+|to_\w+|\w+_lock|version|now|database|schema|user|found_rows|last_insert_id|connection_id|(last|curr|next)val|set_config|clock_timestamp|generate_series|unnest|count|min|max|sum|coalesce|concat|convert_tz|cast|extract|exists|array|any|in|as|select|values|sleep)$/i;
const pureFunction =
  /^(hashtext(extended)?|gen_random_uuid|uuid(_\w+|v\d)?|md5|sha\d*|crc32|rand(om)?|abs|lower|upper|length|left|substr(ing)?|nullif|(utc|unix|statement|transaction)_timestamp|txid_current)$/i;

export function statementsOf(sql: string, dialect: Dialect): Statement[] {
  const comments: string[] = [];
  const templates = templatesOf(sql, dialect, comments);
  const location = locationOf(comments);
  // The semicolons in the body of a routine separate no statements.
  const isRoutine = /^(create\b.*\bbegin|begin not atomic)\b/i.test(templates[0] ?? "");
  return (isRoutine ? [templates.join("; ")] : templates).map((template) => ({
    ...describe(template),
    location,
  }));
}

function describe(template: string): Statement {
  const { role, verb, table = "", ...traits } = classify(template);
  const shortTable = table.replace(/["`]/g, "").split(".").at(-1);
  const label = clip(`${verb.toUpperCase()} ${shortTable}`.trim(), 70);
  const isBoundary = role === "begin" || role === "commit" || role === "rollback";
  const ownVerb = (isBoundary ? role : verb).toUpperCase();
  return {
    label,
    named: {
      ...accessOf(ownVerb, shortTable),
      name: isBoundary ? ownVerb : `${label} ${shortHash(template)}`,
      // The columns that an ORM lists would hide the table and the conditions.
      text: clip(template.replace(/^(select) ((?! from )[^(]){60,}(?= from )/i, "$1 …")),
      statement: role === "write" ? uncut(template) : undefined,
      sources: [...new Set(/\b(from|join|using)\b.*/is.exec(template)?.[0].match(/[^\s"`(),.]+/g))],
      ...(role === "savepoint" && { isSavepoint: true }),
    },
    role,
    ...traits,
    neverWaits: /\b(skip locked|nowait)\b/i.test(template),
  };
}

function classify(template: string): Pick<Statement, "role" | "locks" | "readsTable" | "isPure"> & {
  verb: string;
  table?: string | undefined;
} {
  const verb = /[a-z]+/i.exec(template)?.[0] ?? "SQL";
  const role = roles.find(([pattern]) => pattern.test(template))?.[1];
  if (role !== undefined)
    return { role, verb, table: role === "upkeep" ? undefined : target.exec(template)?.[1] };
  const [, changeVerb, changed] = change.exec(template) ?? [];
  if (changeVerb !== undefined) {
    const isNew = /^insert$/i.test(changeVerb) && !/ on (conflict|duplicate)\b/i.test(template);
    return { role: "write", verb: changeVerb, table: changed, locks: isNew ? "new" : "existing" };
  }
  if (!/^(select|with|values|table)$/i.test(verb))
    return { role: "write", verb, table: target.exec(template)?.[1] };
  const [, table, parenthesis] =
    source.exec(template.replace(/\bextract ?\(\w+ from/gi, "(")) ?? [];
  if (table !== undefined && parenthesis === undefined) {
    const isLocking = /\b(for (no key |key )?(update|share)|lock in share mode)\b/i.test(template);
    const locks = isLocking ? "existing" : undefined;
    return { role: "read", verb: "SELECT", table, locks, readsTable: true };
  }
  // A query that only calls a function of the application may write.
  const called = [...template.matchAll(/\b(\w+)["`]?\(/g)].map(([, name = ""]) => name);
  const others = called.filter((name) => !harmlessFunction.test(name));
  const isPure = others.every((name) => pureFunction.test(name));
  if (others[0]) return { role: "write", verb: "SELECT", table: others[0], isPure };
  return { role: called.length > 0 ? "read" : "upkeep", verb: "SELECT", table: called[0] };
}
