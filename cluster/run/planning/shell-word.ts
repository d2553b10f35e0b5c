/** Quotes a word for a POSIX shell, unless it contains no special characters. */
export function shellWord(text: string): string {
  // A leading ~ would expand to a home directory, and a leading = to a path in zsh.
  if (/^[\w@%+:,./-][\w@%+=:,./~-]*$/.test(text)) return text;
  return `'${text.replaceAll("'", String.raw`'\''`)}'`;
}
