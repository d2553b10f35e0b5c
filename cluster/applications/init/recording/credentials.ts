// Recognizes the passwords and tokens in a HAR recording, so that `init` copies none into the system file or the terminal.
import { formsOf, isSwitch, secretLengthMin } from "../../../interfaces/secrets/secrets.ts";
import { wordsOf } from "../words.ts";
import { type Field, fieldsOf } from "./fields.ts";
import type { Exchange } from "./read-har.ts";

const credentialName =
  /token|nonce|[cx]srf|secret|sess(ion)? ?(id|key)|(api|access|private) ?key|\b(auth|authorization|jwt|session|sid|sig|signature|credentials?|t?otp|pin|cv[cv]|card number|(mfa|verification) code)$/;

export function isPassword({ place, name, value }: Field): boolean {
  const isNamed = /pass(word|wd|phrase|code)|\b(pass|pwd?)\d?$/.test(wordsOf(name));
  return isNamed && place !== "path" && !isSwitch.test(value);
}

export function isCredential(field: Field): boolean {
  const { place, name, value } = field;
  if (place === "path" || isSwitch.test(value)) return false;
  if (place !== "body" && /(?<!idempotency-)\bkey$/.test(name)) return true;
  return isPassword(field) || credentialName.test(wordsOf(name));
}

/** The account of basic authentication. A long name, or one with a short password, may be an API key and must stay hidden. */
export function basicAccountOf({ headers }: Exchange): [name?: string, password?: string] {
  const encoded = /^Basic (.*)/i.exec(headers.get("authorization") ?? "")?.[1] ?? "";
  const text = Buffer.from(encoded, "base64").toString();
  const [, name, password = ""] =
    /^([\w.-]{1,12}|[\w.-]+@[\w.-]+):(?!x-oauth|api_?token$)(.*)/.exec(text) ?? [];
  return name && password.length >= secretLengthMin ? [name, password] : [];
}

/** Whether a part of the text looks generated, so that it may be a token whatever its name is. */
function looksRandom(text: string): boolean {
  return (text.replace(/%[\dA-F]{2}|\d\dT\d\d/g, " ").match(/[\w+-]{8,}/g) ?? []).some((run) => {
    const changes = run.match(/\d[a-zA-Z]|[a-z][A-Z](?![a-z])/g) ?? [];
    return changes.length >= 2 || /^(?![\d+-]+$)[\da-f]{8,}\b/i.test(run);
  });
}

/** Returns a test for the strings that must stay out of the file and the output. */
export function findCredentials(exchanges: readonly Exchange[]): (text: string) => boolean {
  const sent = exchanges.flatMap(fieldsOf).filter(isCredential);
  const cookies = exchanges
    .flatMap((one) => one.cookies)
    .filter(([name, value]) => /sess|auth|token|srf|id$/i.test(name) || /[^a-z]/.test(value));
  const values = new Set([...sent.map(({ value }) => value), ...cookies.map(([, value]) => value)]);
  for (const one of exchanges) values.add(basicAccountOf(one)[1] ?? "");
  const forms = [...values].filter(({ length }) => length >= secretLengthMin).flatMap(formsOf);
  return (text) =>
    looksRandom(text) ||
    /(token|nonce|password|secret|key)=[^&]|:\/\/[^/@:]*:[^/@]+@/i.test(text) ||
    forms.some((form) => text.includes(form));
}
