// A HAR recording has the ids, tokens and texts of one session, and a run needs new ones. To link a value is to take it from an
// earlier response (its source). A typed value becomes a `unique` argument, and a credential without a source becomes a secret.
import { isSwitch, secretLengthMin } from "../../../interfaces/secrets/secrets.ts";
import { identifier, member, uuidExpression } from "../quote.ts";
import { freeName, type Request } from "../steps.ts";
import { emailAddress, freeText, isIdName, requestKey, restricted, wordsOf } from "../words.ts";
import { type Choices, linkKey } from "./alternatives.ts";
import { basicAccountOf, isCredential, isPassword } from "./credentials.ts";
import { type Field, fieldsOf, writeRequest } from "./fields.ts";
import {
  foreignName,
  nounsOf,
  placesIn,
  type Source,
  sourcesIn,
  sourcesInText,
} from "./find-source.ts";
import type { Exchange } from "./read-har.ts";
import { isUserName, isWrite, type Recording } from "./select-requests.ts";
import { stepNameOf } from "./step-name.ts";

/** A recorded value that the `unique` argument `name` replaces. `shape` gives the argument the value's form. */
export type Typed = {
  readonly exchange: Exchange;
  readonly name: string;
  readonly text: string;
  shape(argument: string): string;
};

/** What the login and all journeys have in common. */
export type Shared = {
  readonly names: Set<string>;
  readonly notes: Set<string>;
  /** The names of the steps in a shorter journey. */
  readonly nameOf?: typeof stepNameOf;
  /** The variables of a session. */
  readonly variables: Map<string, Source>;
  /** By `NAME=VALUE`: the secret for a recorded value. It has a number if another value has that name. */
  readonly secrets: Map<string, string>;
  readonly choices: Choices;
  /** Whether a replay has shown that the constants may repeat. */
  readonly isVerified: boolean;
};

const uuid = /^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/i;
/** These scripts have no spaces between their words. */
const unspacedText = /[\p{sc=Han}\p{sc=Hira}\p{scx=Kana}\p{sc=Thai}]{2}/u;
const uniqueName = /\b(identifier|slug|handle|login|(user|nick) ?name|subdomain|sku)$/;
const maybeUniqueName = /\b(ur[il]|host|domain|path|code)$/;
/** What may surround a part of a value, for which the newline stands. Any other addition makes a new text. */
const aroundText = /^([\w.=/-]+[:@.=/]['"]?\n['"]?|\n\/[\w./-]+)$/;
const aroundResult = /^([\w.:/-]*\/)?\n(\/[\w./-]*)?$/;
/** Chrome removes the cookies from a recording. Frameworks fill these headers from these cookies. */
const usualCookies = new Map([
  ["x-xsrf-token", "XSRF-TOKEN"],
  ["x-csrftoken", "csrftoken"],
]);

/** Replaces each recorded value with an expression for the place from which the browser had it. */
export class Links {
  readonly typed: Typed[] = [];
  readonly #steps = new Map<Exchange, { name: string; results: Map<string, string> }>();
  readonly #recording: Recording;
  readonly #shared: Shared;
  readonly #account: readonly Field[];
  /** The exchanges up to this position belong to the login. */
  readonly #loginEnd: number;

  constructor(recording: Recording, shared: Shared, loginEnd?: number) {
    const entry = recording.signUp ?? recording.login;
    this.#recording = recording;
    this.#shared = shared;
    this.#account = (entry ? fieldsOf(entry) : []).filter(
      (one) => one.value && (isUserName(one) || shared.choices.get(one.value) === "unique"),
    );
    this.#loginEnd = loginEnd ?? (recording.login ?? entry)?.at ?? -1;
  }

  request(exchange: Exchange): Request {
    return writeRequest(exchange, (field) => this.#replace(field, exchange));
  }

  /** Whether a part of a URL was made from typed text. */
  isTyped(slug: string): boolean {
    const plain = (text: string) => text.toLowerCase().replace(/\P{L}/gu, "");
    return this.typed.some(({ text }) => plain(slug) !== "" && plain(text) === plain(slug));
  }

  hasStep(exchange: Exchange): boolean {
    return this.#steps.has(exchange);
  }

  /** The name of an exchange's step, and the expressions that other steps take from it. */
  stepOf(exchange: Exchange): { name: string; results: Map<string, string> } {
    const { names, nameOf = stepNameOf } = this.#shared;
    const typed = this.typed.map(({ text }) => identifier(text));
    return this.#steps.getOrInsertComputed(exchange, () => ({
      name: freeName(nameOf(exchange, this.#recording, typed), names),
      results: new Map(),
    }));
  }

  /** The expression for a typed value in the step of `user`. */
  textOf({ exchange, name, shape }: Typed, user: Exchange): string {
    const expression = `value.${name}`;
    return shape(
      exchange === user ? expression : this.#result({ exchange, name, expression }, name),
    );
  }

  #replace(field: Field, exchange: Exchange): string | undefined {
    const { place, name, value } = field;
    const { isSecret, writes, signUp, login } = this.#recording;
    // Any field of a login that was not recognized may be the password.
    const isUnknown = isWrite(exchange) && ![signUp, login, ...writes].includes(exchange);
    const isToken = isCredential(field) || isSecret(value) || (isUnknown && place === "body");
    if (place === "syntax" || name === "operationName")
      return isToken ? this.#secret(field) : undefined;
    if (isPassword(field) && exchange.at <= this.#loginEnd) return "user.password";
    const [basic] = name === "authorization" && !signUp && !login ? basicAccountOf(exchange) : [];
    const first = basic && this.#recording.exchanges.find((one) => basicAccountOf(one)[0]);
    if (first && basic === basicAccountOf(first)[0] && !isSecret(basic))
      return `base64('${basic}:' + secret.APP_PASSWORD)`;
    if (value !== "1" && (isSwitch.test(value) || value === "/")) return undefined;
    const account = this.#account.findIndex((one) => one.value === value);
    if (signUp ? account >= 0 : account === 0 && place === "body")
      return signUp && value.includes("@") ? "user.email" : "user.name";
    const { choices } = this.#shared;
    const choice = choices.get(linkKey(field, exchange)) ?? choices.get(value);
    const earlier = this.typed.find(
      (one) => one.exchange.at <= exchange.at && one.text === coreOf(value),
    );
    const linked =
      typeof choice === "object"
        ? this.#use(choice)
        : !earlier &&
          !choice &&
          (this.#link(field, exchange, isToken) ?? this.#linkPart(field, exchange));
    if (linked) return linked;
    const mayBeTyped = writes.includes(exchange) && !isCredential(field);
    const isOpen = mayBeTyped && choice !== "recorded";
    const typed =
      earlier ?? (isOpen ? this.#type(field, exchange, choice === "unique") : undefined);
    if (typed) return this.#within(value, typed.text, this.textOf(typed, exchange));
    const note = (text: string) =>
      mayBeTyped && !isToken && this.#shared.notes.add(`${this.stepOf(exchange).name} ${text}`);
    if (/^\d+$/.test(value) && (place === "path" || isIdName(name)))
      note(`has the recorded id ${value}. That object must exist at the start.`);
    const mayHaveToDiffer = !this.#shared.isVerified && maybeUniqueName.test(wordsOf(name));
    if (mayHaveToDiffer && !isSecret(name) && this.#isNew(field, exchange))
      note(`always sends the same \`${name}\`. If it must differ, use a \`unique\` argument.`);
    // The hash of a persisted GraphQL query is a constant of the application.
    return isToken && name !== "sha256Hash" ? this.#secret(field) : undefined;
  }

  #secret({ name, value }: Field): string {
    const { secrets } = this.#shared;
    const words = wordsOf(`app ${this.#recording.isSecret(name) ? "" : name}`);
    const wanted = words.replaceAll(" ", "_").toUpperCase();
    const key = `${wanted}=${value}`;
    if (!secrets.has(key)) secrets.set(key, freeName(wanted, new Set(secrets.values())));
    return `secret.${secrets.get(key)}`;
  }

  #link(field: Field, user: Exchange, isToken: boolean): string | undefined {
    const { place, name, value } = field;
    const { exchanges, writes, isSecret } = this.#recording;
    const cookie = user.cookies.find(([key, one]) => one === value && !isSecret(key));
    if (isToken && cookie) return member("cookies", [cookie[0]]);
    const isOfSession = place === "header" && isCredential(field);
    const before = exchanges.filter(
      (one) =>
        one.at < user.at &&
        (isOfSession || !isWrite(one) || writes.includes(one) || one.at <= this.#loginEnd),
    );
    const find = (fits: (source: Source) => boolean, from = before, search = sourcesIn) => {
      for (const one of from) {
        const source = search(one, value).find((one) => fits(one) && !isSecret(one.expression));
        if (source) return source;
      }
      return undefined;
    };
    const mayBeId =
      !isCredential(field) && (place === "path" || isIdName(name) || /\d/.test(value));
    const findId = (nouns: number) => find((one) => this.#isId(one, field, user, nouns));
    const similar = mayBeId ? findId(Infinity) : undefined;
    // The last noun tells a task from a task list.
    const id = similar && (findId(1) ?? similar);
    // A form's token may work only once, so it comes from the latest page.
    // Any other generated value, such as the code of an order, comes from the write that made it.
    const made = isCredential(field) ? [] : before.filter((one) => writes.includes(one));
    const order = isOfSession ? before : [...made, ...before.toReversed()];
    const isHidden = place === "body" && value.length >= secretLengthMin && !/\s/.test(value);
    const source =
      id ??
      (isToken || name === "if-match"
        ? (find(() => true, order, isOfSession ? anySources : sourcesIn) ??
          find(() => true, order, sourcesInText))
        : find(({ path }) => !path, isHidden ? before.filter((one) => one.isPage).slice(-1) : []));
    const usual = usualCookies.get(name);
    if (!source) return usual && member("cookies", [usual]);
    // A run hides a result whose name ends in `token`.
    return this.#use(source, id || !isToken ? undefined : "token", isOfSession);
  }

  /** The expression for a source: the result of a step, or a variable of the session. */
  #use(source: Source, label?: string, isOfSession = false): string {
    const wanted = label ?? wordsOf(source.name).split(" ").at(-1) ?? "";
    const isOfStep = !isOfSession || this.#recording.writes.includes(source.exchange);
    if (source.exchange.at > this.#loginEnd && isOfStep)
      return this.#result(this.#inOwnItem(source) ?? source, wanted);
    const { variables, names } = this.#shared;
    const [known] =
      [...variables].find(
        ([, one]) => one.exchange === source.exchange && one.expression === source.expression,
      ) ?? [];
    const variable = known ?? freeName(identifier("session", wanted), names);
    variables.set(variable, source);
    return variable;
  }

  /** Links a part of a value: typed text as in `Draft:My note`, or the result of a write as in `/files/ID/raw`. */
  #linkPart(field: Field, user: Exchange): string | undefined {
    const { place, value } = field;
    const { writes, isSecret } = this.#recording;
    if (place === "header" || isCredential(field)) return undefined;
    const fits = (part: string, shape: RegExp, rest = value.replaceAll(part, "\n")) =>
      part.length >= 4 && rest !== value && shape.test(rest) && !isSecret(rest);
    const earlier = this.typed.filter(({ exchange }) => exchange.at < user.at);
    const typed = earlier.findLast(({ text }) => fits(text, aroundText));
    if (!isSecret(value)) return typed && this.#within(value, typed.text, this.textOf(typed, user));
    for (const write of writes.filter(({ at }) => at < user.at)) {
      const parts = placesIn(write).map((one) => `${one.value}`);
      const part = parts.sort((a, b) => b.length - a.length).find((one) => fits(one, aroundResult));
      const source = part && sourcesIn(write, part).find((one) => !isSecret(one.expression));
      const isToken = source && isCredential({ ...field, name: source.name });
      if (source)
        return this.#within(value, part, this.#result(source, isToken ? "token" : "part"));
    }
    return undefined;
  }

  #within(value: string, part: string, expression: string): string {
    const { isSecret } = this.#recording;
    const around = value.split(part).map((one) => one && !isSecret(one) && JSON.stringify(one));
    return [around[0], expression, around.at(-1)].filter(Boolean).join(" + ");
  }

  /** Whether a body has a value that no response had offered. */
  #isNew({ place, value }: Field, { at }: Exchange): boolean {
    const { exchanges } = this.#recording;
    return place === "body" && !exchanges.some((one) => one.at < at && one.text.includes(value));
  }

  /** Whether the client chose the key of an object. The field's name shows that, or the object's address. */
  #isKey(field: Field, write: Exchange): boolean {
    const bare = ({ url }: Exchange) => url.pathname.replace(/(\/|\.json)?$/, "/");
    const isAddress = (one: Exchange) => bare(one).startsWith(`${bare(write)}${field.value}/`);
    const isKey = uniqueName.test(wordsOf(field.name)) || this.#recording.exchanges.some(isAddress);
    return isKey && /^[a-z][\w.-]+$/i.test(field.value) && this.#isNew(field, write);
  }

  /** Whether a later write has this text as a key, as a row has the name of a column. A key cannot be an expression. */
  #namesField(text: string, write: Exchange): boolean {
    const hasKey = (one: Exchange) =>
      fieldsOf(one).some(({ place, value }) => place === "syntax" && value === text);
    const first = this.#recording.writes.find(hasKey);
    return /^\w+$/.test(text) && first !== undefined && first.at > write.at && !freeText.test(text);
  }

  /** A short id such as 3 is everywhere, so both places must share one of their last `nouns` nouns. */
  #isId(source: Source, { place, name, value }: Field, user: Exchange, nouns: number): boolean {
    const { exchange, path } = source;
    const { isSecret, writes } = this.#recording;
    // The place in a list changes as other clients write.
    const isListed = path?.some((step) => typeof step === "number") && !writes.includes(exchange);
    if (!isIdName(source.name) || (isListed && !this.#inOwnItem(source))) return false;
    if (isSecret(value) || this.isTyped(value)) return true;
    if (!/\d/.test(value)) return false;
    // A response that only repeats the id does not show where the object came from.
    const isRepeated =
      exchange.url.pathname.replace(/\/$/, "").endsWith(`/${value}`) ||
      fieldsOf(exchange).some((one) => one.name === "id" && one.value === value);
    const foreign = foreignName(source);
    if (isRepeated && !foreign && !isListed) return false;
    const own = nounsOf(foreign ?? `${this.#lastWord(exchange)} ${source.name}`).slice(-nouns);
    const isBare = place !== "path" && /^(id|pk|p)$/i.test(name);
    const parent = user.url.pathname.split("/").find((_, at, all) => all[at + 1] === value);
    const wanted = nounsOf(isBare ? `${parent ?? this.#lastWord(user)}` : name).slice(-nouns);
    if (/^parent_?id$/i.test(name)) wanted.push(...nounsOf(`${this.#lastWord(user)}`));
    return wanted.some((noun) => own.includes(noun));
  }

  #lastWord(exchange: Exchange): string | undefined {
    const [, path = ""] = this.#recording.labelOf(exchange).split(" ");
    return path.match(/[a-z][\w.-]+/gi)?.at(-1);
  }

  /** Selects the item of a list by its typed text. */
  #inOwnItem(source: Source): Source | undefined {
    const { exchange, path = [] } = source;
    const at = path.findLastIndex((step) => typeof step === "number");
    const item = path.slice(0, at + 1);
    const isInItem = (other: Source["path"]) => item.every((step, at) => other?.[at] === step);
    const fields = at < 0 ? [] : placesIn(exchange).filter((one) => isInItem(one.path));
    const typed = this.typed.find(
      (one) => one.exchange.at <= exchange.at && fields.some(({ value }) => value === one.text),
    );
    if (!typed) return undefined;
    const found = `${member("body", path.slice(0, at))}?.find((item) => json(item).includes(${this.textOf(typed, exchange)}))`;
    return { ...source, expression: member(`(${found} ?? {})`, path.slice(at + 1)) };
  }

  #result({ exchange, expression }: Source, wanted: string): string {
    const { name, results } = this.stepOf(exchange);
    const isTaken = [...results.values()].includes(wanted);
    const field =
      results.get(expression) ?? (isTaken ? identifier(`n${results.size}`, wanted) : wanted);
    results.set(expression, field);
    return `${name}.${field}`;
  }

  /** Notes a value that the person typed, or that the page's script generated. */
  #type(field: Field, exchange: Exchange, mustDiffer: boolean): Typed | undefined {
    const { place, name, value } = field;
    const text = coreOf(value);
    const word = wordsOf(name).split(" ").at(-1) ?? "";
    const isEmail = emailAddress.test(text);
    const isText =
      place === "body" &&
      /\p{L}/u.test(text) &&
      !restricted.test(word) &&
      (freeText.test(word) || isEmail || text.includes(" ") || unspacedText.test(text));
    const isKey = !restricted.test(word.replace(/id$/, "")) && this.#isKey(field, exchange);
    const isUuid =
      uuid.test(text) ||
      (requestKey.test(name) && (place === "header" || this.#recording.isSecret(text)));
    if (!isText && !isKey && !isUuid && !mustDiffer) return undefined;
    if (!isKey && this.#namesField(text, exchange)) {
      this.#shared.notes.add(
        `${this.stepOf(exchange).name} keeps a word that a later write uses as a key.`,
      );
      return undefined;
    }
    // The page supplies the labels of buttons, the options of menus and the fields that nobody changed.
    const recent = this.#recording.exchanges.filter(({ at }) => at < exchange.at).slice(-20);
    if (isText && !freeText.test(word) && recent.some((one) => one.text.includes(text)))
      return undefined;
    const shape = (argument: string): string => {
      if (isUuid) return uuidExpression(argument);
      if (isEmail) return `${argument} + '@example.com'`;
      if (isKey && /\.[a-z]{2,}$/.test(text) && !this.#recording.isSecret(text))
        return `'test-' + ${argument} + '${text.slice(text.indexOf("."))}'`;
      if (mustDiffer) return freshLike(this.#recording.isSecret(text) ? "" : text, argument);
      return text.includes(" ")
        ? `'Test ' + ${argument} + ' text'`
        : `'test-' + ${argument} + '-text'`;
    };
    const taken = this.typed.filter((one) => one.exchange === exchange).map((one) => one.name);
    this.typed.push({ exchange, name: freeName(word, new Set(taken)), text, shape });
    return this.typed.at(-1);
  }
}

/** A unique value in the plainest form that resembles the recorded one: digits, an address, or a word. */
function freshLike(recorded: string, argument: string): string {
  if (/^\d+$/.test(recorded)) return `${argument}.slice(1).padStart(${recorded.length}, '9')`;
  return /^(\w+:\/)?\/.*\w$/.test(recorded)
    ? `${JSON.stringify(`${recorded}/`)} + ${argument}`
    : argument;
}

function anySources(exchange: Exchange, value: string): Source[] {
  return [...sourcesIn(exchange, value), ...sourcesInText(exchange, value)];
}

/** The longest text between the tags that an editor added. */
function coreOf(value: string): string {
  return value
    .split(/<[^<>]*>/)
    .reduce((best, one) => (one.trim().length > best.length ? one.trim() : best), "");
}
