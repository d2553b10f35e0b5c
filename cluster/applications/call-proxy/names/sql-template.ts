import { withoutSuffixes } from "./shapes.ts";

export type Dialect = {
  readonly isMysql: boolean;
  /** A backslash escapes the next character of an ordinary string. The server reports this setting. */
  hasEscapes: boolean;
};

/** The start of a comment, a string or a quoted identifier; or a whole parameter, number or word. */
const tokens = {
  postgres:
    /--|\/\*|(?:[ebnx]|u&)?'|"|\$(?:[a-z_\x80-\uffff][\w\x80-\uffff]*)?\$|\$\d+|\.?\d(?:e[-+]\d|[\w.])*|[\w\x80-\uffff][\w$\x80-\uffff]*/gi,
  mysql: /--(?=\s)|#|\/\*|(?:[bnx]|_\w+)?'|["`]|\.?\d(?:e[-+]\d|[\w.])*|[\w$\x80-\uffff]+/gi,
};

/**
 * Splits SQL into its statements, without literals, comments and generated names. Whatever is unterminated counts as a literal.
 * The texts of its block comments are added to `comments`.
 */
export function templatesOf(sql: string, dialect: Dialect, comments: string[] = []): string[] {
  const pattern = dialect.isMysql ? tokens.mysql : tokens.postgres;
  let template = "";
  let at = 0;
  pattern.lastIndex = 0;
  for (let match = pattern.exec(sql); match !== null; match = pattern.exec(sql)) {
    const [replacement, end] = readToken(sql, match[0], pattern.lastIndex, dialect);
    if (match[0] === "/*") comments.push(sql.slice(match.index + 2, end - 2));
    template += sql.slice(at, match.index) + replacement;
    pattern.lastIndex = at = end;
  }
  return (template + sql.slice(at)).split(";").map(collapse).filter(Boolean);
}

function readToken(
  sql: string,
  token: string,
  at: number,
  { isMysql, hasEscapes }: Dialect,
): [replacement: string, end: number] {
  if (token === "--" || token === "#") return [" ", after(sql, "\n", at)];
  if (token === "/*") return [" ", isMysql ? after(sql, "*/", at) : afterNestedComment(sql, at)];
  if (token === (isMysql ? "`" : '"')) {
    const end = afterQuote(sql, token, at, false);
    const name = sql.slice(at, end - 1);
    const isPlain = end <= sql.length && /^[\p{L}\w$.>-]+$/u.test(name);
    return [token + (isPlain ? withoutSuffixes(name) : "?") + token, end];
  }
  if (token === '"' || token.endsWith("'"))
    return ["?", afterQuote(sql, token.slice(-1), at, hasEscapes || /^e/i.test(token))];
  if (/^[$.]?\d|^(true|false)$/i.test(token)) return ["?", at];
  if (token.startsWith("$") && !isMysql) return ["?", after(sql, token, at)];
  return [withoutSuffixes(token), at];
}

function after(sql: string, closer: string, from: number): number {
  const at = sql.indexOf(closer, from);
  return at < 0 ? sql.length : at + closer.length;
}

function afterQuote(sql: string, quote: string, from: number, hasEscapes: boolean): number {
  for (let at = from; at < sql.length; at++) {
    if (hasEscapes && sql[at] === "\\") at++;
    else if (sql[at] === quote && sql[++at] !== quote) return at;
  }
  return sql.length + 1;
}

function afterNestedComment(sql: string, from: number): number {
  let depth = 1;
  for (const match of sql.slice(from).matchAll(/\/\*|\*\//g)) {
    depth += match[0] === "/*" ? 1 : -1;
    if (depth === 0) return from + match.index + 2;
  }
  return sql.length;
}

/** Makes the template independent of spacing, of the lengths of lists, and of the names that drivers invent. */
function collapse(template: string): string {
  return template
    .replace(/[\s\p{Cc}]+/gu, " ")
    .replace(/ ?, ?/g, ", ")
    .replace(/(?<=[([]) | (?=[)\]])/g, "")
    .trim()
    .replace(/(?<!\b(?:is|not) )\bnull\b/gi, "?")
    .replace(/(?<=(?:[-+*/=<>,([]|\b(?:select|and|between|when|then|else)) ?)-\?/gi, "?")
    .replace(/(\?(?:::\w+)?)(?:, \1(?![:\w]))+/g, "$1")
    .replace(/(\((?:[^()]|\([^()]*\))*\))(?:, \1)+/g, "$1")
    .replace(/( when [^?]{0,80}\?\)? then \?)\1+/gi, "$1")
    .replace(
      /^((?:release |rollback (?:\w+ )?to )(?:savepoint )?|(?:savepoint|declare|close|prepare(?! transaction \?)|deallocate(?: prepare)?) )\S+/i,
      "$1?",
    )
    .replace(/^((?:fetch|move) ).*/i, "$1?")
    .replace(/^(set (?!statement ).*?(?:= ?| to )).*/i, "$1?");
}
