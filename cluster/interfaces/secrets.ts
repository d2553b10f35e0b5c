/**
 * Strings that this process never prints or writes: passwords, tokens and keys of systems under test. The set is global
 * instead of per run because any output may contain them, including logs, responses and errors.
 */
const hidden = new Set<string>();
/** Each secret in each of its encodings. */
export const secretForms: ReadonlySet<string> = hidden;

/** Shorter secrets would match unrelated text. */
export const secretLengthMin = 8;
const mask = "***";

/** Masks `value` from now on, including its JSON, URL and base64 encodings. Ignores values that are too short. */
export function addSecret(value: string): void {
  if (value.length < secretLengthMin) return;
  const inJson = JSON.stringify(value).slice(1, -1);
  // A checker quotes a value as JSON, and that value may be a JSON response.
  hidden.add(JSON.stringify(inJson).slice(1, -1));
  // Python and Go escape more in JSON, and a string in single quotes has fewer escapes.
  for (const more of [/[^ -~]/g, /[<>&]/g]) hidden.add(inJson.replace(more, unicodeEscape));
  hidden.add(inJson.replaceAll('\\"', '"'));
  const inBase64 = Buffer.from(value).toString("base64").replace(/=+$/, "");
  for (const form of [value, inJson, encodeURIComponent(value), inBase64]) hidden.add(form);
  // Live output is printed line by line, so it never holds the whole of a key that has several lines.
  if (value.includes("\n")) for (const line of value.split("\n")) addSecret(line.trim());
}

function unicodeEscape(character: string): string {
  return `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}`;
}

export function hideSecrets(text: string): string {
  return replaceAll(text, [...hidden]);
}

/** Masks secrets in a buffer of any encoding and leaves all other bytes unchanged. */
export function hideSecretBytes(bytes: Buffer): Buffer {
  if (hidden.size === 0) return bytes;
  const forms = [...hidden].map((form) => Buffer.from(form).toString("latin1"));
  return Buffer.from(replaceAll(bytes.toString("latin1"), forms), "latin1");
}

/** Replaces the longest strings first, because one may contain another. */
function replaceAll(text: string, forms: readonly string[]): string {
  return forms
    .toSorted((a, b) => b.length - a.length)
    .reduce((rest, form) => rest.replaceAll(form, mask), text);
}
