// Masks secrets in results and operations. The raw history keeps most secrets, so that it can be checked again, but tokens become
// labels such as `<token 1>`. A form is one encoding of a secret, such as its base64.
import type { Op } from "porcupine-ts";
import { isDistinct, redactValue, surplusGuesses } from "./guess-secrets.ts";
import { isSecretName } from "./secret-names.ts";
import {
  addSecret,
  formsNear,
  formsOf,
  hashed,
  hideInField,
  knowsSecrets,
  type Mask,
  secretForms,
  stars,
} from "./secrets.ts";

/** Programs read these fields of a result. They must survive a password that is an ordinary word, such as `register`. */
const identifiers = new Set([
  "checker",
  "verdict",
  "kind",
  "class",
  "model",
  "fault",
  "status",
  "need",
]);
/** A shorter part of a secret would match unrelated text, unless an ellipsis follows it. */
const partLengthMin = 12;
const abridgedLengthMin = 4;

/** A result without secrets. All reports and exports are built from masked results and masked operations. */
export function maskResult<Result>(result: Result): Result {
  if (!knowsSecrets()) return result;
  return mapLeaves(
    result,
    "",
    (leaf, field) =>
      typeof leaf === "string" && !identifiers.has(field) ? maskText(leaf, field) : leaf,
    maskName,
  ) as Result;
}

/** The masks are hashes, so a check of the masked history still sees which values are equal. */
export function maskOp(op: Op): Op {
  const inLeaf: Change = (leaf, field) => {
    // Any other number stays, because a check may calculate with it.
    const isPin = typeof leaf === "number" && secretForms.has(`${leaf}`) && isSecretName(field);
    return typeof leaf === "string" || isPin ? maskText(String(leaf), field, hashed) : leaf;
  };
  const known = mapLeaves(dataOf(op), "", inLeaf, (name) => maskName(name, hashed));
  const inGuess: Mask = (secret) => (isDistinct(secret) ? hashed(secret) : secret);
  return { ...op, ...((hasPositions(op) ? known : redactValue(known, inGuess)) as Partial<Op>) };
}

/** In a change feed, a `token` is a position, which a report must show. */
export function hasPositions({ f, custom }: Op): boolean {
  return f === "poll" && custom === undefined;
}

/** A response may be a map by token. A word is the name of a field, which checks may look for. */
export function maskName(name: string, mask: Mask = stars): string {
  const isToken = secretForms.has(name) && /[A-Z]/.test(name);
  return /^[a-z][A-Za-z_]{0,15}$/.test(name) && !isToken ? name : hideInField("", name, mask);
}

/** The fields that may quote a request or a response. */
export function dataOf({
  key,
  value,
  error,
  wire,
  events,
  journey,
}: Op & { readonly wire?: unknown }): object {
  return { key, value, error, wire, events, ...(journey && { journey }) };
}

const tokenLabels = new Map<string, string>();
let tokenCount = 0;

/** Adds a secret that even the raw history omits. Digits stay there, because a check may need the order of fencing tokens. */
export function addToken(token: string): void {
  addSecret(token);
  if (!/\D/.test(token) || tokenLabels.has(token)) return;
  tokenCount += 1;
  for (const form of formsOf(token))
    if (!tokenLabels.has(form)) tokenLabels.set(form, `<token ${tokenCount}>`);
}

/** Numbers the tokens in an operation, so that checks can still compare them. */
export function withoutTokens(op: Op): Op {
  if (tokenLabels.size === 0 || op.process === "nemesis") return op;
  const label = (text: string): string =>
    [...formsNear(text)]
      .filter((form) => tokenLabels.has(form))
      .sort((a, b) => b.length - a.length)
      .reduce((rest, token) => rest.replaceAll(token, String(tokenLabels.get(token))), text);
  // JSON also reaches the objects of templates, which have the prototype of another context.
  const text = JSON.stringify(dataOf(op));
  const labelled = mapLeaves(
    JSON.parse(text),
    "",
    (leaf) => (typeof leaf === "string" ? label(leaf) : leaf),
    label,
  );
  return { ...op, ...(labelled as Partial<Op>) };
}

type Change = (leaf: unknown, field: string) => unknown;

function mapLeaves(
  value: unknown,
  field: string,
  change: Change,
  rename: (name: string) => string,
): unknown {
  if (Array.isArray(value)) return value.map((one) => mapLeaves(one, field, change, rename));
  if (value == null || Object.getPrototypeOf(value) !== Object.prototype)
    return change(value, field);
  const entries = Object.entries(value).map(([name, part]) => [
    rename(name),
    mapLeaves(part, name, change, rename),
  ]);
  return Object.fromEntries(entries);
}

/** Messages shorten long values, so a text may hold only the start or the end of a secret. */
export function maskText(text: string, field = "", mask: Mask = stars): string {
  if (surplusGuesses.has(text)) return mask(text);
  let rest = hideInField(field, text, mask);
  // These are too many to search for, so only whole words are looked up. A path has slashes between its words.
  for (const word of surplusGuesses.size > 0 ? [/[\w.~+/=-]{8,}/g, /[\w-]{8,}/g] : [])
    rest = rest.replace(word, (one) => (surplusGuesses.has(one) ? mask(one) : one));
  for (const form of formsNear(rest)) {
    const ends = [form.slice(0, abridgedLengthMin), form.slice(-partLengthMin)];
    if (!ends.some((end) => rest.includes(end))) continue;
    for (let length = Math.min(form.length, rest.length); length >= abridgedLengthMin; length--) {
      const [start, end] = [form.slice(0, length), form.slice(-length)];
      const parts = length >= partLengthMin ? [start, end] : [`${start}…`, `${start}...`];
      for (const part of parts) rest = rest.replaceAll(part, mask);
    }
  }
  return rest;
}
