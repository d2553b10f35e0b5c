const escapes: Readonly<Record<string, string>> = { n: "\n", t: "\t" };
const part =
  /\\.|'(?<single>[^']*)'?|"(?<double>(?:[^"\\]|\\.)*)"?|(?<space>[ \t\r\n]+)|(?<operator>[;&|<>])|`[^`]*`|\$\([^)]*\)|./gsu;

/**
 * Splits the string form of `command` or `entrypoint` as Compose does. No shell is involved: a backslash also escapes
 * inside double quotes, and an unquoted `;`, `&`, `|`, `<` or `>` ends the command.
 */
export function splitCommand(text: string): string[] {
  const words: string[] = [];
  let word: string | null = null;
  for (const { 0: whole, groups = {} } of text.matchAll(part)) {
    const { single, double, space, operator } = groups;
    if (operator !== undefined) {
      // The 2 of `2>file` belongs to the redirection.
      if (operator === ">" && /^\d/.test(word ?? "")) word = null;
      break;
    }
    if (space === undefined) {
      word = (word ?? "") + (single ?? withoutEscapes(double ?? whole));
    } else if (word !== null) {
      words.push(word);
      word = null;
    }
  }
  return word === null ? words : [...words, word];
}

function withoutEscapes(text: string): string {
  return text.replaceAll(/\\(.)/gsu, (_, letter: string) => escapes[letter] ?? letter);
}
