// Finds secrets that this process does not know, by the name before them or by their form.
import { fieldNames, groupNames, isSecretField, isSecretGroup } from "./secret-names.ts";
import { hideSecrets, isName, learnSecret, type Mask, secretForms, stars } from "./secrets.ts";

const scheme = "(?:(?:Basic|Bearer|Token) )?";
/** Does not start like a variable, an expression or the rest of a string concatenation. */
const start = String.raw`[^\s"'\`\\$%{}()[\]<|>+,;:.=*-]`;
const value = String.raw`(${start}[^\s"'\`\\]*)`;
/** It is escaped in JSON that a log line quotes. */
const quote = String.raw`\\?["']`;
/** Not that of a mount such as `/etc/passwd:/etc/passwd`, an image, a host, `$password: String!` or `${PASSWORD:?}`. */
const operator = String.raw`(?:=|:(?<![/$][\w.-]{1,40}:)(?!\?))`;
const assignment = String.raw`(${fieldNames}[ \t]*${operator}[ \t]*${scheme})(?!Basic |Bearer |Token )`;

/** In each pattern, the first group stays and the second is the secret. */
export const inUrl: RegExp = /(:\/\/[^\s:/@"']*:)([^\s/@${%"'][^\s/@"]*)(?=@)/g;
export const anywhere: readonly RegExp[] = [
  inUrl,
  /(https?:\/\/)([\w-]{16,})(?=@)/g,
  /(\b(?:Basic|Bearer) )(?![A-Z]?[a-z]+\b)([\w.~+/=-]{8,})/g,
  /()\b(gh[pousr]_\w{20,}|AKIA[A-Z\d]{16}|xox[abp]-[\w-]{10,}|eyJ[\w-]{8,}\.[\w-]{8,}\.[\w-]+)/g,
  new RegExp(String.raw`([?&][\w-]{0,30}${fieldNames}=)(\w[^\s"'&#\\]*)`, "gi"),
  // A connection string. No comma separates its fields, unlike the arguments of a call.
  /(\b(?:host|server|port|dbname|database|user(?: id)?|uid)=[^\s;,"']+[ ;](?:password|pwd)=)(\w[^\s;"'`\\]*)/gi,
  // The lookbehind skips `isHidden ? "password" : "text"`.
  new RegExp(
    String.raw`((?:${fieldNames}(?:${quote}(?<!\?\s{0,20}["'][\w-]{1,40}["']))?[ \t]*(?::|:?=)|password |identified by)[ \t]*${quote}${scheme})(?!Basic |Bearer |Token )(${start}[^"'\n\\]*)(?=${quote})`,
    "gi",
  ),
  new RegExp(
    String.raw`((?:--[\w-]{0,30}${fieldNames}[ =]|requirepass |masterauth |auth-pass \S+ )["']?)${value}`,
    "gi",
  ),
];
/** In a comment, a first line without a key is a sample. In a log, each line may start with a negative time. */
const privateKey =
  /()(-----BEGIN [A-Z ]*PRIVATE KEY-----(?:(?<!#.{0,120})|(?=[^-]*[A-Za-z\d+/]{40}))[^-]*(?:(?<=\n)-\d[^-]*)*(?:-----END [A-Z ]*-----)?)/g;
/** In a program, these would match variables. */
export const outsidePrograms: readonly RegExp[] = [
  privateKey,
  new RegExp(assignment + value, "gi"),
  new RegExp(String.raw`(_KEY=["']?|\bENV \w*(?:PASSWORD|SECRET|TOKEN|_KEY) +)${value}`, "g"),
];
const inOutput = [
  new RegExp(String.raw`(${fieldNames}"\s*:\s*")([^"\\]*(?:\\.[^"\\]*)*)`, "gi"),
  ...anywhere,
  privateKey,
  // The first field of a form, as in the response of an OAuth server.
  new RegExp(String.raw`((?:^|[\s"])[\w-]{0,30}${fieldNames}=)(\w[^\s"'&#\\]*)`, "gi"),
  // The digit skips a message such as `invalid token: expired`.
  new RegExp(String.raw`${assignment}(?=[a-z_-]*\d)(\w[\w.~+/=!@#%-]{5,})`, "gi"),
];
/** Every pattern for output needs one of these, so most texts need only this search. */
export const sign: RegExp = new RegExp(
  `${groupNames}|pwd=|://|basic |bearer |eyJ|gh._|AKIA|xox.-|identified by|private key`,
  "i",
);

const nested = (inner: string): string => String.raw`[[{](?:[^[\]{}]+${inner})*[\]}]?`;
/** An object or a list of JSON, which may be cut off. */
const group = new RegExp(
  String.raw`${groupNames}\\?"\s*:\s*${nested(`|${nested(`|${nested("")}`)}`)}`,
  "gi",
);
const partOfGroup = /((?:([\w-]+)\\?"\s*:|[[,])\s*\\?")([^\s"\\]+)(?=\\?"(?!\s*:))/g;

/** A version range in a manifest, as in `"jsonwebtoken": "^9.0.2"`, a type in a schema, the start of a call, and an expression of a system file. */
export const isCode: RegExp =
  /^(npm:)?([~^>=]+[\d.x]+|\d+(\.[\dx]+){2})([-+ ,(].*)?$|^(\*|latest|[Ss]tring|required|undefined)$|^[\w.]+\((.*\)[;,]?)?$|^(body|value|result|headers|cookies)\??\.|^user\.password\b/;
/** A fencing token, a message of short words, as in `"password": "too short"`, or a mask. */
const isPlain = /^(\d+[,.;)]?)?$|^(\S{1,19} )+\S{1,19}$|^\*\*\*|^<token /;

/** A long word of letters and digits, a UUID, or a licence key. */
export const randomWord: RegExp =
  /(?<![A-Za-z\d])((?=\d*[A-Za-z])(?=[A-Za-z]*\d)[A-Za-z\d]{12,}|[\da-f]{8}(-[\da-f]{4}){4}[\da-f]{8}|(?=[A-Z-]*\d)[A-Z\d]{4,}(-[A-Z\d]{4,}){2,})/g;

/** Whether a part of a group such as `tokens` is a token, rather than its id, state or time. */
function isToken(name: string, text: string): boolean {
  const isOther = /(^|[_-])id$|[a-z]I[dD]$/.test(name) || /^\d{4}-\d\d-\d\d|^[\d.]+$/.test(text);
  return !isOther && /^(?=.*\d)\S{8,}$|^\S{20,}$/.test(text);
}

/** Masks what looks like a secret in a response, a log or the output of a command. The text may be cut off. */
export function redactText(text: string, mask: Mask = stars): string {
  if (!sign.test(text)) return text;
  const inPattern = (whole: string, before: string, secret: string): string =>
    isPlain.test(secret) || isCode.test(secret) ? whole : before + mask(secret);
  const inGroup = (whole: string, before: string, name = "", part = ""): string =>
    isToken(name, part) ? inPattern(whole, before, part) : whole;
  // The added quote ends a string that was cut off.
  const masked = inOutput
    .reduce((rest, pattern) => rest.replace(pattern, inPattern), `${text}"`)
    .replace(group, (found) => found.replace(partOfGroup, inGroup));
  return masked.replace(/"$/, "");
}

/** Also masks each random word. In the response to a login, a token can have any name. */
export function redactStrictly(text: string): string {
  return redactText(hideSecrets(text)).replace(/[\w.+=-]{12,}/g, (word) =>
    word.search(randomWord) < 0 ? word : stars(),
  );
}

/** Like `redactText`, for a parsed value. */
export function redactValue(value: unknown, mask: Mask, name = "", isInGroup = false): unknown {
  if (typeof value === "string")
    return isSecretField(name) || (isInGroup && isToken(name, value))
      ? mask(value)
      : redactText(value, mask);
  if (typeof value !== "object" || value === null) return value;
  const isGroup = isInGroup || isSecretGroup(name);
  if (Array.isArray(value)) return value.map((item) => redactValue(item, mask, name, isGroup));
  return Object.fromEntries(
    Object.entries(value).map(([key, part]) => [key, redactValue(part, mask, key, isGroup)]),
  );
}

/** Whether a guessed secret is unlike ordinary data, so that it can be masked wherever it occurs. */
export function isDistinct(secret: string): boolean {
  return (
    secret.length >= 8 && !isPlain.test(secret) && !/^[a-z]+$|‹/.test(secret) && !isName(secret)
  );
}

/** Each known secret slows all masking down, and a system may return a new token in each response. */
const formsMax = 2000;
const surplus = new Set<string>();
/** The guesses beyond `formsMax`. They are recognized only by their names, or as whole words. */
export const surplusGuesses: ReadonlySet<string> = surplus;

/** From now on, masks the secrets of this value wherever they occur, also without their names. Returns whether it has any. */
export function learnGuesses(value: unknown): boolean {
  let hasSecret = false;
  redactValue(value, (secret) => {
    if (!isDistinct(secret)) return secret;
    hasSecret = true;
    if (secretForms.size < formsMax) learnSecret(secret);
    else surplus.add(secret);
    return stars();
  });
  return hasSecret;
}
