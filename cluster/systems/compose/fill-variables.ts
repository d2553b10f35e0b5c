/** A use of a variable that cannot be substituted. */
export class VariableError extends Error {
  override readonly name = "VariableError";
}

/** A use of a variable that has neither a value nor a default. */
export class UnsetVariableError extends VariableError {}

export type Variables = (name: string) => string | undefined;

const use = /\$(?:(?<dollar>\$)|(?<name>[A-Za-z_]\w*)|(?<brace>\{))/g;
const braced = /^(?<name>[A-Za-z_]\w*)(?:(?<colon>:?)(?<operator>[-?+])(?<rest>[\s\S]*))?$/;

/**
 * Substitutes `$NAME`, `${NAME}`, `${NAME:-default}`, `${NAME:+instead}` and `${NAME:?why}`, which may be nested. Without the
 * colon, an empty value counts as set. `$$` is a dollar sign. Throws a `VariableError`, including for an unset variable, which
 * is never replaced with an empty string.
 */
export function fillVariables(text: string, lookUp: Variables): string {
  let filled = "";
  let from = 0;
  for (const { index, 0: whole, groups = {} } of text.matchAll(use)) {
    // This match is inside the braces of the previous one.
    if (index < from) continue;
    filled += text.slice(from, index);
    from = index + whole.length;
    if (groups["dollar"] !== undefined) {
      filled += "$";
    } else if (groups["name"] !== undefined) {
      filled += fillOne(groups["name"], lookUp);
    } else {
      const end = endOfBraces(text, from);
      filled += fillOne(text.slice(from, end), lookUp);
      from = end + 1;
    }
  }
  return filled + text.slice(from);
}

/** The position that closes the braces opened before `from`. */
function endOfBraces(text: string, from: number): number {
  let depth = 1;
  for (let at = from; at < text.length; at++) {
    if (text[at] === "{") depth++;
    if (text[at] === "}") depth--;
    if (depth === 0) return at;
  }
  // A default may contain an unmatched brace, as in ${OPEN:-{}.
  const last = text.lastIndexOf("}");
  if (last >= from) return last;
  throw new VariableError(`expected a } after \${${text.slice(from)}`);
}

function fillOne(inside: string, lookUp: Variables): string {
  const { name = "", colon, operator, rest = "" } = braced.exec(inside)?.groups ?? {};
  if (name === "") {
    throw new VariableError(
      `expected \${NAME} or \${NAME:-default}, got \${${inside}}. Write $$ for a literal dollar sign`,
    );
  }
  const value = lookUp(name);
  const isSet = value !== undefined && (colon !== ":" || value !== "");
  if (operator === "+") return isSet ? fillVariables(rest, lookUp) : "";
  if (isSet) return value;
  if (operator === "-") return fillVariables(rest, lookUp);
  const why = rest === "" ? "" : ` (${fillVariables(rest, lookUp)})`;
  throw new UnsetVariableError(
    `the variable ${name} has no value${why}. Set it in your environment, or in the .env file next to the Compose file`,
  );
}
