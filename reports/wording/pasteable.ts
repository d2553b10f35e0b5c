import { printable } from "./describe.ts";

/**
 * Rewrites a command so that it holds no unprintable character and none of `reserved`, and still has the same arguments.
 * Such characters occur only inside single quotes (see `shellWord`), and become `$'\x1b'`. A shell that does not know
 * this form reads it as plain text, so nothing in it is ever executed.
 */
export function pasteable(command: string, reserved = ""): string {
  const escaped = (character: string): string =>
    [...new TextEncoder().encode(character)]
      .map((byte) => `\\x${byte.toString(16).padStart(2, "0")}`)
      .join("");
  return [...command]
    .map((one) => (printable(one) !== one || reserved.includes(one) ? `'$'${escaped(one)}''` : one))
    .join("");
}

/** Quotes a word for a POSIX shell, unless it contains no special characters. */
export function shellWord(text: string): string {
  // A leading ~ would expand to a home directory, and a leading = to a path in zsh.
  if (/^[\w@%+:,./-][\w@%+=:,./~-]*$/.test(text)) return text;
  return `'${text.replaceAll("'", String.raw`'\''`)}'`;
}

export function shellCommand(words: readonly string[]): string {
  return pasteable(words.map(shellWord).join(" "));
}
