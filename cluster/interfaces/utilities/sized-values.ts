import { createRng } from "./rng.ts";

/**
 * The two forms of a value with a `size`. The history holds the token `v12:1024B`. The system receives 1,024 ASCII characters:
 * `_12_1024_`, then letters and digits that depend only on the token, then `-12-1024-`. Both ends name the value, so that it
 * can be identified if one end is damaged.
 */
export const valueBytesMax: number = 2 ** 20;

/** A smaller value has no room for both ends, and appears in the history as it is. */
export const tokenBytesMin = 32;

/** A value that differs from the value that was written. */
export type Corruption = {
  /** The token of the value that it should be. Absent if neither end is intact. */
  readonly token: string | undefined;
  readonly length: number;
  /** The first offset at which it differs. */
  readonly offset: number;
  /** The token of another value, whose end it has. */
  readonly endsAs: string | undefined;
};

export const tokens: RegExp = /v\d+:\d+B/g;
const wholeToken = /^v(\d+):(\d+)B$/;
const corruptions = /corrupt\((v\d+:\d+B)?,?length=(\d+),offset=(\d+)(?:,end=(v\d+:\d+B))?\)/;
const head = /^_(\d{1,10})_(\d{2,7})_/;
const beforeHeads = /(?=_\d{1,10}_\d{2,7}_)/;
const tails = /-(\d{1,10})-(\d{2,7})-/g;
const embedded = /_\d{1,10}_\d{2,7}_[A-Za-z0-9]*(?:-\d{1,10}-\d{2,7}-)?/g;
/** The filler distinguishes the end of a value from a date or a UUID. */
const fillerAndTail = /-\d{1,10}-\d{2,7}-(?<=[A-Za-z0-9]{64}-\d+-\d+-)/;
/** Appended text can have values without a token between those with one. */
const smallValues = /^(?:v\d+\.*)*$/;
/** Keys, session IDs and the other strings in a response are shorter than this. */
const otherTextMax = 256;
const alphabet = new TextEncoder().encode(
  "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789Aa",
);

/** The history's form of the value with this number and size. A value is never shorter than its name. */
export function sizedValue(number: number, bytes: number): string {
  return bytes < tokenBytesMin ? `v${number}`.padEnd(bytes, ".") : `v${number}:${bytes}B`;
}

/** The size of a token's value. NaN for any other string. */
export function bytesOf(token: string): number {
  return Number(wholeToken.exec(token)?.[2]);
}

/** Returns the full value of a token, and any other string unchanged. */
export function expand(token: string): string {
  const [, number, bytes] = wholeToken.exec(token) ?? [];
  if (number === undefined) return token;
  const start = `_${number}_${bytes}_`;
  const rng = createRng(token);
  const filler = new Uint8Array(Number(bytes) - 2 * start.length);
  for (let at = 0; at < filler.length;) {
    for (let bits = rng.uint32(), left = 5; left > 0 && at < filler.length; left--, bits >>>= 6) {
      filler[at++] = alphabet[bits & 63] as number;
    }
  }
  return `${start}${new TextDecoder().decode(filler)}-${number}-${bytes}-`;
}

/** Verifies a value, or several appended values, and returns the history's form. Anything damaged becomes `corrupt(...)`. */
export function compact(text: string): string {
  if (text.length <= otherTextMax && !/^_|_\d+_\d+_|-\d+-\d+-(?:$|v\d)/.test(text)) return text;
  return detached(text.split(beforeHeads).map(compactOne).join(""));
}

/** Like `compact`, for values inside other text such as JSON or an error message. */
export function compactWithin(text: string): string {
  const compacted = text.replace(embedded, (one) =>
    tokenOf(head.exec(one)) ? compactOne(one) : one,
  );
  // An end remains only if its value is damaged.
  if (fillerAndTail.test(compacted)) return compact(text);
  return compacted === text ? text : detached(compacted);
}

/** The first corruption in a string that has the history's form, or null. */
export function corruptionIn(text: string): Corruption | null {
  const [, token, length, offset, endsAs] = corruptions.exec(text) ?? [];
  if (length === undefined) return null;
  return { token, length: Number(length), offset: Number(offset), endsAs };
}

function compactOne(text: string): string {
  const first = tokenOf(head.exec(text));
  const expected = first === undefined ? "" : expand(first);
  const rest = text.slice(expected.length);
  if (text.slice(0, expected.length) === expected && smallValues.test(rest))
    return (first ?? "") + rest;
  const last = tokenOf([...text.matchAll(tails)].at(-1));
  const token = first ?? last;
  const due = expand(token ?? "");
  let offset = 0;
  while (offset < due.length && text[offset] === due[offset]) offset += 1;
  const end = last === undefined || last === token ? "" : `,end=${last}`;
  return `corrupt(${token === undefined ? "" : `${token},`}length=${text.length},offset=${offset}${end})`;
}

function tokenOf(mark: RegExpMatchArray | null | undefined): string | undefined {
  const bytes = Number(mark?.[2]);
  // The numbers may be damaged too.
  const fits = bytes >= 2 * (mark?.[0].length ?? 0) && bytes <= valueBytesMax;
  return fits ? `v${mark?.[1]}:${mark?.[2]}B` : undefined;
}

/** Copies a string, because a slice would keep the whole response in memory for as long as the history. */
function detached(text: string): string {
  return JSON.parse(JSON.stringify(text));
}
