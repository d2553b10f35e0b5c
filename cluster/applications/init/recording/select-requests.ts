// Decides which requests of a HAR recording are the sign-up, the login and the writes of the journey, and why others are left
// out.
import { parseJsonOr } from "porcupine-ts/internal";
import { InputError } from "../../../interfaces/errors.ts";
import { secretLengthMin } from "../../../interfaces/secrets/secrets.ts";
import { asksForPassword, passwordNames } from "../../../systems/html-forms.ts";
import { maskPath } from "../../files/suite/recording-proxy.ts";
import { emailAddress, harmfulWords, wordsOf } from "../words.ts";
import { findCredentials, isCredential, isPassword } from "./credentials.ts";
import { type Field, fieldsOf } from "./fields.ts";
import { placesIn } from "./find-source.ts";
import { graphqlOf, isGraphqlError } from "./graphql.ts";
import type { Exchange } from "./read-har.ts";

const readVerb = /^(get|list|search|query|fetch)\b/;
/** Such as `/rpc/getNote` or `/notes.get`, but neither `/getOrCreate` nor `/list-items`. */
const readPath =
  /[/.]_?([gG]et|[fF]etch|[sS]earch|([lL]ist|[qQ]uery)(?=[A-Z]))(?![a-z]|.*(Or|And|[-_]or|[-_]and)(?![a-z]))[\w-]*\/?$/;
const entryWords = /(log|sign) ?(in|up)|auth|regist|session/;
/** Such as `/feeds/7/refresh`, which renews no token. */
const objectRefresh = /(?<!session|user)s\/[\da-f-]+\/refresh\/?$/;

export type Recording = {
  readonly host: string;
  /** The successful exchanges with that host. */
  readonly exchanges: readonly Exchange[];
  readonly signUp: Exchange | undefined;
  readonly login: Exchange | undefined;
  /** The writes of the journey. */
  readonly writes: readonly Exchange[];
  readonly leftOut: readonly string[];
  isSecret(text: string): boolean;
  /** The method and the path, without secrets. */
  labelOf(exchange: Exchange): string;
};

const writesMax = 30;
/** Reads that are farther from every write are usually polls. */
const distanceMax = 40;

export function selectRequests(all: readonly Exchange[]): Recording {
  const host = hostOf(all);
  const ofHost = all.filter(({ url }) => url.host === host);
  const forms = ofHost.filter(({ text }) => /type=["']?password/i.test(text));
  const passwords = forms.flatMap(({ text }) => passwordNames(text));
  const own: Exchange[] = ofHost.map((one) => ({ ...one, passwords }));
  const exchanged = exchangedForTokens(own);
  for (const [at, [only, ...others]] of exchanged) {
    const one = own[at] as Exchange;
    if (only && !others[0] && fieldsOf(one).some(isUserName))
      own[at] = { ...one, passwords: [...passwords, only] };
  }
  const isSecret = findCredentials(own);
  const labelOf = (one: Exchange): string => {
    const name = graphqlOf(one)?.name;
    const pieces = (name ?? one.url.pathname).split("/");
    const shown = pieces.map((piece) => (isSecret(piece) ? "*" : piece)).join("/");
    return `${one.method} ${name ? shown : maskPath(shown)}`;
  };
  const sent = own.filter(isWrite);
  const entries = sent.filter((one) => hasSucceeded(one) && fieldsOf(one).some(isPassword));
  const isNamed = (one: Exchange, words: RegExp) => words.test(wordsOf(labelOf(one)));
  const ofOthers = entries.filter(
    (one) =>
      (isNamed(one, /(users|accounts|members)( json)?$/) ||
        (!isNamed(one, entryWords) && createsObject(one))) &&
      keepsSession(one, sent),
  );
  const accepted = entries
    .filter((one) => !ofOthers.includes(one))
    .filter((one) => fieldsOf(one).some(isUserName) || isNamed(one, /(log|sign) ?in|auth/))
    .filter(({ text }) => !asksForPassword(text));
  const signUp = accepted.slice(0, 1).find((one) => isNamed(one, /regist|sign ?up|join|users$/));
  const login = accepted.find((one) => one !== signUp);
  const writes: Exchange[] = [];
  const leftOut = all
    .filter((one) => one.url.host !== host && isWrite(one))
    .map(({ url }) => `Writes to ${isSecret(url.host) ? "*" : url.host}: another host`);
  for (const one of sent.filter((one) => one !== signUp && one !== login)) {
    const reason =
      whyUnfit(one, wordsOf(labelOf(one)), ofOthers.includes(one)) ||
      (exchanged.has(own.indexOf(one)) && "it starts a session") ||
      (one.at < ((login ?? signUp)?.at ?? 0) && "it came before the login") ||
      (writes.length === writesMax && `a journey has at most ${writesMax} writes`);
    if (reason) leftOut.push(`${labelOf(one)}: ${reason}`);
    else writes.push(one);
  }
  const places = [signUp, login, ...writes].map((one) => (one ? own.indexOf(one) : 0));
  const exchanges = own
    .filter((_, at) => places.some((place) => Math.abs(place - at) <= distanceMax))
    .filter(hasSucceeded);
  return { host, exchanges, signUp, login, writes, leftOut, isSecret, labelOf };
}

/** The API may have another port or subdomain than the first page. Analytics may get more writes, but are on another site. */
function hostOf(all: readonly Exchange[]): string {
  const siteOf = (one?: Exchange) => one?.url.hostname.split(".").slice(-2).join(".");
  const site = siteOf(all.find(({ isPage }) => isPage));
  const scores = new Map<string, number>();
  for (const one of all.filter(isWrite)) {
    const weight = siteOf(one) === site ? all.length : 1;
    // A login may have a host of its own.
    const score = fieldsOf(one).some(isPassword) ? 0 : weight;
    scores.set(one.url.host, (scores.get(one.url.host) ?? 0) + score);
  }
  const [best] = [...scores].sort((a, b) => b[1] - a[1]);
  if (best) return best[0];
  throw new InputError("the recording has no write. Record a session that changes some data");
}

/** By position: the writes that return the token of later requests, with the fields that may be a password in any language. */
function exchangedForTokens(all: readonly Exchange[]): Map<number, string[]> {
  const tokens = new Set(all.map(({ headers }) => headers.get("authorization")?.split(" ").at(-1)));
  const found = new Map<number, string[]>();
  for (const [at, one] of all.entries()) {
    const own = one.headers.get("authorization") ?? "";
    const isToken = (value: unknown) =>
      typeof value === "string" && tokens.has(value) && !own.includes(value);
    if (!isWrite(one) || !placesIn(one).some(({ value }) => isToken(value))) continue;
    const fields = fieldsOf(one).filter((field) => field.place === "body" && !isUserName(field));
    const shown = placesIn(one).map(({ value }) => `${value}`);
    const unseen = fields.filter(({ value }) => value.length > 3 && !shown.includes(value));
    if (unseen[0] && !fields.some(isCredential))
      found.set(
        at,
        unseen.map(({ name }) => name),
      );
  }
  return found;
}

/** Whether a request returns an id, and nothing that could start a session. */
function createsObject(one: Exchange): boolean {
  const places = placesIn(one);
  return (
    one.method === "POST" &&
    !one.responseHeaders.has("set-cookie") &&
    places.some(({ path = [] }) => path.length <= 2 && path.at(-1) === "id") &&
    !places.some(({ path }) => /token|jwt/i.test(`${path}`))
  );
}

/** An admin who creates an account has a session already, keeps it, and never logs in with the new password. */
function keepsSession(creation: Exchange, writes: readonly Exchange[]): boolean {
  const valuesOf = (one: Exchange, fits: (field: Field) => boolean) =>
    fieldsOf(one).flatMap((field) => (fits(field) ? field.value : []));
  // A page may send one API key for all its visitors.
  const sessionOf = (one: Exchange) =>
    valuesOf(
      one,
      (field) => field.place === "header" && isCredential(field) && !/key$/i.test(field.name),
    ).join() + (one.headers.get("cookie") ?? "");
  const [password = ""] = valuesOf(creation, isPassword);
  const [session, at] = [sessionOf(creation), writes.indexOf(creation)];
  return (
    creation.method === "POST" &&
    (creation.headers.has("authorization") || (at > 0 && session !== "")) &&
    sessionOf(writes[at + 1] ?? creation) === session &&
    !writes.slice(at + 1).some((one) => valuesOf(one, isPassword).includes(password))
  );
}

export function actionOf(one: Exchange): string {
  return fieldsOf(one).find(({ name }) => name === "action")?.value ?? "";
}

function whyUnfit(one: Exchange, words: string, isOfOther: boolean): string | false {
  if (!hasSucceeded(one)) return `it did not succeed (status ${one.status})`;
  if (one.isMerged) return "Safari saved a form with the address of its redirect. Use another tool";
  if (one.sent === null) return "its body is a file, was not saved, or is neither JSON nor a form";
  const action = wordsOf(actionOf(one));
  if (/heartbeat|telemetry|analytics|socket io|\b(ping|rum|beacon)\b/.test(`${words} ${action}`))
    return "the page sends it in the background";
  if (readVerb.test(action)) return "it only reads";
  const endsSession =
    (/\b(me|refresh)$/.test(words) && !objectRefresh.test(one.url.pathname)) ||
    (/\b(user|sessions?)$/.test(words) && !createsObject(one));
  const isHarmful = harmfulWords.test(words) || endsSession;
  // The copy of a short password in another field would go unnoticed.
  const fields = fieldsOf(one).filter(({ value }) => !isOfOther || value.length < secretLengthMin);
  return (isHarmful || fields.some(isPassword)) && "it could change the test's account or session";
}

/** A browser repeats a write after another redirect, and that request counts. */
function hasSucceeded(one: Exchange): boolean {
  if (isGraphqlError(one)) return false;
  if (isWrite(one) && isOnlyError(one)) return false;
  return (one.status >= 200 && one.status < 300) || [302, 303, 304].includes(one.status);
}

/** An object such as a job may have a field `error` too, but it has other fields. */
function isOnlyError({ text }: Exchange): boolean {
  const { error, ok, success, ...others } = Object(parseJsonOr(text, null));
  const said = typeof error === "object" ? (error?.code ?? error?.message) : error;
  const isFine = ok || success || !said || /^(0|2\d\d|ok|none|success)$/i.test(said);
  return !isFine && Object.keys(others).length === 0;
}

export function isUserName({ place, name, value }: Field): boolean {
  const isNamed = /(user|name|mail|log|login|account|identi\w+)$/.test(wordsOf(name));
  return (
    place === "body" &&
    (isNamed || (emailAddress.test(value) && !isPassword({ place, name, value })))
  );
}

export function isWrite(one: Exchange): boolean {
  const isRead = one.method === "GET" || (one.method === "POST" && readPath.test(one.url.pathname));
  return graphqlOf(one)?.isMutation ?? !isRead;
}
