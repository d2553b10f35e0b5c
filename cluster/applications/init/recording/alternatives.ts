// One recording cannot show where a short id came from, or whether a value may repeat. A replay can try the alternatives.

import { isSwitch } from "../../../interfaces/secrets/secrets.ts";
import { nounOf } from "../openapi/endpoints.ts";
import { isIdName, referredNoun } from "../words.ts";
import { isCredential } from "./credentials.ts";
import { type Field, fieldsOf } from "./fields.ts";
import { placesIn, type Source, sourcesIn } from "./find-source.ts";
import { graphqlOf } from "./graphql.ts";
import type { Exchange } from "./read-har.ts";
import { isWrite, type Recording } from "./select-requests.ts";
import { stepNameOf } from "./step-name.ts";

/** What a request sends: a part of an earlier response, the recorded value, or a new value in each call. */
type Choice = Source | "recorded" | "unique";
/** By `linkKey` for one id, and by the recorded value for all places that have it. */
export type Choices = ReadonlyMap<string, Choice>;
export type Alternative = { readonly key: string; readonly choice: Choice; readonly field: Field };

/** A page asks for an id shortly before it sends it. */
const readsMax = 10;
/** Two places seldom have such a value by chance, whatever their names are. */
const longWord = /^\S{8,}$/;

export function linkKey({ place, name, value }: Field, exchange: Exchange): string {
  return JSON.stringify([graphqlOf(exchange)?.name ?? exchange.url.pathname, place, name, value]);
}

/** For each id in a request: its recorded value, and each object that had such an id, latest first. */
export function idAlternatives(exchange: Exchange, recording: Recording): Alternative[][] {
  const { exchanges, writes, signUp, login, isSecret } = recording;
  const sent = [signUp, login, ...writes];
  const earlier = exchanges.filter(({ at }) => at < exchange.at);
  const reads = earlier.filter((one) => !isWrite(one)).slice(-readsMax);
  const before = earlier.filter((one) => sent.includes(one) || reads.includes(one));
  return openFields(exchange, recording)
    .filter((field) => isId(field) || longWord.test(field.value))
    .map((field) => {
      const origins = originsOf(field.value, before).filter((one) => !isSecret(one.expression));
      const choices: Choice[] = isSecret(field.value) ? origins : ["recorded", ...origins];
      return choices.map((choice) => ({ key: linkKey(field, exchange), choice, field }));
    });
}

/** A value that no response had offered may have to be unique. Any value may have to stay. */
export function valueAlternatives(write: Exchange, recording: Recording): Alternative[] {
  const before = recording.exchanges.filter(({ at }) => at < write.at);
  const isNew = ({ value }: Field) => !before.some(({ text }) => text.includes(value));
  return openFields(write, recording)
    .filter(({ place, value }) => place !== "path" && /\p{L}|\d{3}/u.test(value))
    .filter((field) => !isSwitch.test(field.value))
    .flatMap((field) => {
      const choices: Choice[] = isNew(field) ? ["unique"] : [];
      if (!recording.isSecret(field.value)) choices.push("recorded");
      return choices.map((choice) => ({ key: field.value, choice, field }));
    });
}

/** The ids that an object of the journey shares with another object, each with the alternatives that tell them apart. */
export function ambiguousIds(exchange: Exchange, recording: Recording): Alternative[][] {
  const isOwn = ({ choice }: Alternative) =>
    typeof choice === "object" && recording.writes.includes(choice.exchange);
  return idAlternatives(exchange, recording).flatMap(([recorded, ...origins]) => {
    const own = origins.filter(isOwn);
    if (recorded?.choice !== "recorded" || !isId(recorded.field)) return [];
    if (own.length === 0 || origins.length < 2) return [];
    return [own.length < origins.length ? [recorded, ...own] : own];
  });
}

export function describeChoice({ choice }: Alternative, recording: Recording): string {
  if (typeof choice === "object")
    return `${choice.expression} of ${stepNameOf(choice.exchange, recording, [])}`;
  return choice === "unique" ? "a unique value" : "the recorded value";
}

function isId({ place, name, value }: Field): boolean {
  return (place === "path" || isIdName(name)) && /\d/.test(value);
}

/** Messages name these fields, so a name must be no secret. */
function openFields(exchange: Exchange, { isSecret }: Recording): Field[] {
  return fieldsOf(exchange)
    .filter(({ place, name }) => !/syntax|header/.test(place) && name !== "operationName")
    .filter((field) => !isCredential(field) && !isSecret(field.name));
}

/** The first place of each object with this id, latest first. Two places show one object if they are of one kind, or share a text. */
function originsOf(id: string, exchanges: readonly Exchange[]): Source[] {
  const [origins, kinds, texts] = [[] as Source[], new Set<string>(), new Set<unknown>()];
  for (const source of exchanges.flatMap((one) => sourcesIn(one, id))) {
    const kind = kindOf(source);
    if (kinds.has(kind) || !(isIdName(source.name) || longWord.test(id))) continue;
    kinds.add(kind);
    const own = textsNextTo(source);
    if (!own.some((text) => texts.has(text))) origins.unshift(source);
    for (const text of own) texts.add(text);
  }
  return origins;
}

function kindOf({ exchange, path = [] }: Source): string {
  const [field = "", parent] = path.filter((step) => typeof step === "string").toReversed();
  const outer = parent === "data" ? undefined : parent;
  const shape = outer ?? exchange.url.pathname.replace(/\/\d+/g, "");
  return referredNoun(field) || nounOf({ shape }).toLowerCase();
}

function textsNextTo({ exchange, path = [] }: Source): unknown[] {
  if (referredNoun(`${path.at(-1)}`)) return [];
  return placesIn(exchange)
    .filter((one) => `${one.path?.slice(0, -1)}` === `${path.slice(0, -1)}`)
    .flatMap((one) =>
      `${one.path}` !== `${path}` && /^\D.{3}/.test(`${one.value}`) && typeof one.value === "string"
        ? one.value
        : [],
    );
}
