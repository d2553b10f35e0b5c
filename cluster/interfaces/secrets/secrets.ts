import { createHmac, randomBytes } from "node:crypto";
import { unescape as unescapeUrl } from "node:querystring";
import { passwordNames } from "./secret-names.ts";

/**
 * Strings that this process never prints or writes: passwords, tokens and keys of systems under test. The set is global
 * instead of per run because any output may contain them, including logs, responses and errors.
 */
const hidden = new Set<string>();
/** A form is a secret in one encoding, such as JSON or base64. These are all forms of all secrets. */
export const secretForms: ReadonlySet<string> = hidden;

/** The forms by their first and their last characters. A system that renews its cookie with each response leaves thousands. */
const byEdge = new Map<string, Set<string>>();
const edgeLength = 4;
/** Up to this many forms, a search for each is faster than one pass over the text. */
const fewForms = 200;

/** Secrets that also occur as ordinary text, such as `postgres`. They are masked only where they are written as a password. */
const weak = new Set<string>();
/** The names of services, images and users, and the words that examples use as passwords. */
const names = new Set(["postgresql", "password", "development", "production"]);

/** Shorter secrets would match unrelated text. */
export const secretLengthMin = 8;
/** Values that are not secrets, as in `ALLOW_EMPTY_PASSWORD: yes` and `args: { idempotency_key: unique }`. */
export const isSwitch: RegExp = /^(|null|yes|no|true|false|enabled|disabled|unique|[01])$/i;
const quote = String.raw`\\?["'\`]`;
/** What precedes a password: a name and an operator, the name in a call, or a flag. */
const beforePassword = new RegExp(
  [
    String.raw`(${passwordNames}|pass|pwd|token|[_-]key|identified by)(${quote})?\]?[ \t]*([ =]|:[-=]?|=>|\|\||\?\?)[ \t]*(${quote})?$`,
    String.raw`pass(word)?${quote}(,|\) *(or|\|\||\?\?)) *${quote}$`,
    " -p$",
  ].join("|"),
  "i",
);

/** What replaces a secret. */
export type Mask = (secret: string) => string;

export const stars = (): string => "***";

/** It is never stored, so a reader cannot test a guess against a hash. */
const hashKey = randomBytes(32);

/** The mask for data that checks compare. Within this process, two masks are equal exactly if their secrets are. */
export const hashed: Mask = (secret) =>
  `***#${createHmac("sha256", hashKey).update(secret).digest("hex").slice(0, 16)}`;

/** Whether the occurrence of `form` at this position is to be masked. */
export type SecretFilter = (form: string, at: number, text: string) => boolean;

/** From now on, a secret that is `name` or a part of it is weak. */
export function addName(name: string): void {
  names.add(name);
  for (const form of hidden) if (name.includes(form) && hidden.delete(form)) weak.add(form);
}

export function isName(value: string): boolean {
  return [...names].some((name) => name.includes(value));
}

/** Masks `value` from now on, but only where it is written as a password. */
export function addWeakSecret(value: string): void {
  if (/\w\w\w/.test(value) && !isSwitch.test(value)) weak.add(value);
}

/** Masks `value` from now on, including its JSON, URL and base64 encodings. A short value or a name is a weak secret. */
export function addSecret(value: string): void {
  if (value.length >= secretLengthMin) addForms(value);
  if (value.length < secretLengthMin || isName(value)) {
    hidden.delete(value);
    addWeakSecret(value);
  }
}

/** A password, in which people leave `@` and `/` unescaped, or a token in place of the user. A port and a path are neither. */
const urlPassword =
  /:\/\/[^\s:/@]*:(?!\d+[/?,])([^\s/@]*(?:\/[^\s@]*)?(?:@[^\s/@,?]*)*)@|https?:\/\/([\w-]{16,})@/g;

/** Masks `secret` everywhere from now on, unless it is a word such as `postgres`, which files also use for other things. */
export function learnSecret(secret: string): void {
  if (/^[a-z]{1,10}$/.test(secret) || isSwitch.test(secret)) addWeakSecret(secret);
  else addSecret(secret);
}

/** The passwords of the URLs in a value, as they are written and as a server receives them. */
export function urlPasswords(value: string): string[] {
  return [...value.matchAll(urlPassword)].flatMap(([, password, token = ""]) => [
    password ?? token,
    unescapeUrl(password ?? token),
  ]);
}

export function knowsSecrets(): boolean {
  return hidden.size + weak.size > 0;
}

export function containsSecret(text: string): boolean {
  return [...formsNear(text), ...weak].some((form) => text.includes(form));
}

/** A value and its encodings. */
export function formsOf(value: string): string[] {
  const inJson = JSON.stringify(value).slice(1, -1);
  return [
    value,
    inJson,
    // A checker quotes a value as JSON, and that value may be a JSON response.
    JSON.stringify(inJson).slice(1, -1),
    // Python and Go escape more in JSON, and a string in single quotes has fewer escapes.
    ...[/[^ -~]/g, /[<>&]/g].map((more) => inJson.replace(more, unicodeEscape)),
    inJson.replaceAll('\\"', '"'),
    encodeURIComponent(value),
    new URLSearchParams([["", value]]).toString().slice(1),
    Buffer.from(value).toString("base64").replace(/=+$/, ""),
  ];
}

function addForms(value: string): void {
  formsOf(value).forEach(hide);
  // Live output is printed line by line, so it never holds the whole of a key that has several lines.
  if (value.includes("\n")) for (const line of value.split("\n")) addSecret(line.trim());
}

function hide(form: string): void {
  hidden.add(form);
  const inBytes = Buffer.from(form).toString("latin1");
  for (const edge of [
    form.slice(0, edgeLength),
    inBytes.slice(0, edgeLength),
    form.slice(-edgeLength),
  ])
    byEdge.set(edge, (byEdge.get(edge) ?? new Set<string>()).add(form));
}

/** At least those forms whose start or end occurs in the text. */
export function formsNear(text: string): Iterable<string> {
  if (hidden.size <= fewForms) return hidden;
  const found = new Set<Set<string> | undefined>();
  for (let at = 0; at + edgeLength <= text.length; at++)
    found.add(byEdge.get(text.slice(at, at + edgeLength)));
  return new Set(
    [...found].flatMap((forms) => [...(forms ?? [])]).filter((form) => hidden.has(form)),
  );
}

export function unicodeEscape(character: string): string {
  return `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}`;
}

export function hideSecrets(text: string, filter?: SecretFilter): string {
  return replaceAll(text, (form) => form, stars, filter);
}

/** Masks the value of a field, whose name shows whether a weak secret is a password there. */
export function hideInField(field: string, text: string, mask: Mask = stars): string {
  const isPassword = weak.has(text) && beforePassword.test(`${field}=`);
  return isPassword ? mask(text) : replaceAll(text, (form) => form, mask);
}

/** Masks secrets in a buffer of any encoding and leaves all other bytes unchanged. */
export function hideSecretBytes(bytes: Buffer, filter?: SecretFilter): Buffer {
  if (!knowsSecrets()) return bytes;
  const encode = (form: string): string => Buffer.from(form).toString("latin1");
  return Buffer.from(replaceAll(bytes.toString("latin1"), encode, stars, filter), "latin1");
}

/** Replaces the longest strings first, because one may contain another. */
function replaceAll(
  text: string,
  encode: (form: string) => string,
  mask: Mask,
  filter?: SecretFilter,
): string {
  const replace = (rest: string, form: string): string =>
    rest.replaceAll(encode(form), (found, at: number) => {
      const isSecret = hidden.has(form)
        ? !isInNumber(found, at, rest)
        : isPasswordAt(found, at, rest);
      return isSecret && (filter?.(found, at, rest) ?? true) ? mask(form) : found;
    });
  return [...formsNear(text), ...weak].sort((a, b) => b.length - a.length).reduce(replace, text);
}

/** The password 12345678 is not in the time 1712345678000. */
function isInNumber(form: string, at: number, text: string): boolean {
  return /^\d+$/.test(form) && /\d/.test(text.charAt(at - 1) + text.charAt(at + form.length));
}

function isPasswordAt(form: string, at: number, text: string): boolean {
  const [before, next] = [text.slice(Math.max(0, at - 80), at), text.charAt(at + form.length)];
  if (next === "@" && /:\/\/[^\s:/@]*:$/.test(before)) return true;
  return !/[\w/:-]/.test(next) && beforePassword.test(before);
}
