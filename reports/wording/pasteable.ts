/** Control characters, and those that change the direction of text. */
const unprintable = /[\p{Cc}\u2028\u2029\u200e\u200f\u202a-\u202e\u2066-\u2069]/u;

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
    .map((one) => (unprintable.test(one) || reserved.includes(one) ? `'$'${escaped(one)}''` : one))
    .join("");
}
