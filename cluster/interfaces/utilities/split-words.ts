/**
 * Splits a command into words as Compose does: quotes group, a backslash escapes the next character, and nothing is expanded.
 * An unclosed quote extends to the end.
 */
export function splitWords(text: string): string[] {
  const words: string[] = [];
  let word: string | null = null;
  const part =
    /\\(?<escaped>.)|'(?<single>[^']*)'?|"(?<double>(?:[^"\\]|\\.)*)"?|(?<space>\s+)|(?<plain>[^\s'"\\]+|\\$)/gsu;
  for (const { groups = {} } of text.matchAll(part)) {
    const { escaped, single, double, space, plain } = groups;
    if (space === undefined) {
      const inQuotes = double?.replaceAll(/\\(["\\$`])/g, "$1");
      word = (word ?? "") + (escaped ?? single ?? inQuotes ?? plain ?? "");
    } else if (word !== null) {
      words.push(word);
      word = null;
    }
  }
  if (word !== null) words.push(word);
  return words;
}
