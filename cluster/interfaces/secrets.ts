/**
 * Texts that this process shows to nobody and writes into no file: passwords, tokens and keys of systems under test.
 * They stand here, and not with a run, because whatever tells of a run may hold them: logs, answers, errors.
 */
const hidden = new Set<string>();

/** Shorter ones would be found in texts that have nothing to do with them. */
export const secretLengthMin = 8;
const mask = "***";

/** Hides `value` from here on, also as JSON, a URL and base64 write it. One that is too short is left alone. */
export function addSecret(value: string): void {
  if (value.length < secretLengthMin) return;
  const inJson = JSON.stringify(value).slice(1, -1);
  const inBase64 = Buffer.from(value).toString("base64").replace(/=+$/, "");
  for (const form of [value, inJson, encodeURIComponent(value), inBase64]) hidden.add(form);
  // Live output is printed line by line, so it never holds the whole of a key that has several lines.
  if (value.includes("\n")) for (const line of value.split("\n")) addSecret(line.trim());
}

export function hideSecrets(text: string): string {
  return replaceAll(text, [...hidden]);
}

/** In bytes of any encoding; all others stay as they are. */
export function hideSecretBytes(bytes: Buffer): Buffer {
  if (hidden.size === 0) return bytes;
  const forms = [...hidden].map((form) => Buffer.from(form).toString("latin1"));
  return Buffer.from(replaceAll(bytes.toString("latin1"), forms), "latin1");
}

/** The longest first: one may be a part of another. */
function replaceAll(text: string, forms: readonly string[]): string {
  return forms
    .toSorted((a, b) => b.length - a.length)
    .reduce((rest, form) => rest.replaceAll(form, mask), text);
}
