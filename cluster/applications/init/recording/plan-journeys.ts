// Turns the writes of a HAR recording into journeys. A write gets an `eventually` check if a later read of its own object showed
// text that it sent. A `Typed` is such a text, which a run replaces with a unique value.
import { parseJsonOr } from "porcupine-ts/internal";
import { variablesIn } from "../../../systems/compile-template.ts";
import { findValue } from "../find-value.ts";
import { embed, identifier, member } from "../quote.ts";
import { objectOf, type PlannedJourney, type Request, type Step } from "../steps.ts";
import { acknowledgementOf } from "./acknowledgements.ts";
import { Links, type Shared, type Typed } from "./links.ts";
import type { Exchange } from "./read-har.ts";
import { isWrite, type Recording } from "./select-requests.ts";

const readsMax = 30;
const viewsMax = 8;
const shorterJourneysMax = 4;

/** A step or a read, with the exchange that it repeats. */
export type Repeat = { readonly exchange: Exchange; readonly request: Step | Request };

/** The recorded journey, and a shorter one for each write whose effect a later write may undo. */
export function planJourneys(
  recording: Recording,
  shared: Shared,
): { journeys: PlannedJourney[]; reads: Request[]; script: Repeat[] } {
  const guesses = guessReads(recording);
  const whole = planJourney(recording, shared, guesses);
  const shorter = whole.undone.map((last) => {
    const writes = recording.writes.filter(({ at }) => at <= last.at);
    const end = recording.writes[writes.length]?.at ?? Infinity;
    const exchanges = recording.exchanges.filter(({ at }) => at < end);
    const title = whole.links.stepOf(last).name;
    const nameOf = (one: Exchange) =>
      identifier(whole.links.stepOf(one).name, one === last ? "checked" : `for ${title}`);
    const own = { ...shared, nameOf, notes: new Set<string>() };
    const { steps } = planJourney({ ...recording, writes, exchanges }, own, guesses);
    return { name: identifier("test", title), steps: steps.map(({ request }) => request) };
  });
  const steps = whole.steps.map(({ request }) => request);
  return {
    journeys: [{ name: "recorded", steps }, ...shorter],
    reads: whole.reads.map(({ request }) => request),
    script: [...whole.steps, ...whole.reads].sort((a, b) => a.exchange.at - b.exchange.at),
  };
}

function planJourney(recording: Recording, shared: Shared, guesses: readonly Exchange[]) {
  const { exchanges, writes } = recording;
  const links = new Links(recording, shared);
  // This numbers the steps in their order, and finds the typed values.
  for (const write of writes) {
    links.stepOf(write);
    links.request(write);
  }
  const readsAfter = writes.map(({ at }, place) =>
    exchanges.filter(
      (one) => one.at > at && one.at < (writes[place + 1]?.at ?? Infinity) && !isWrite(one),
    ),
  );
  const namesOwnObject = (request: Request) => usesResult(request, shared.names);
  const ranked: [rank: number, read: Repeat][] = [];
  const checks = new Map<Exchange, object>();
  const undone: Exchange[] = [];
  for (const [place, write] of writes.entries()) {
    const { name } = links.stepOf(write);
    const sent = JSON.stringify(write.sent);
    const texts = links.typed
      .filter((one) => one.exchange.at <= write.at && shows(sent, one))
      .sort((a, b) => b.exchange.at - a.exchange.at);
    const views = [...(readsAfter[place] ?? []), ...guesses.filter(({ at }) => at === write.at)]
      .map((read) => ({ read, typed: texts.find((one) => shows(read.text, one)) }))
      .filter(({ read, typed }) => typed || (!read.isPage && read.text !== ""))
      .sort((a, b) => Number(!a.typed) - Number(!b.typed))
      .slice(0, viewsMax)
      // A lookup can use only what is known when its write has ended.
      .map((view) => ({ ...view, request: links.request({ ...view.read, at: write.at + 0.5 }) }))
      .filter(({ request }) => !variablesIn([request.http, request.body]).includes("secret"));
    const relevant = views
      .filter(({ typed, request }) => typed || namesOwnObject(request) || links.typed.length === 0)
      .filter(({ read }) => exchanges.includes(read));
    // A list that all clients fill may have more pages than the recording shows.
    const own = views.filter(({ request }) => namesOwnObject(request));
    const best = relevant.find((one) => one.typed && own.includes(one)) ?? relevant[0];
    // For `explore`, a read also counts if it shows the text of any earlier write, as a paid order does.
    const showsEarlier = ({ read }: { read: Exchange }) =>
      exchanges.includes(read) &&
      links.typed.some((one) => one.exchange.at < read.at && shows(read.text, one));
    for (const one of views.filter((one) => relevant.includes(one) || showsEarlier(one)))
      ranked.push([
        one === best ? 0 : own.includes(one) ? 1 : 2,
        { exchange: one.read, request: one.request },
      ]);
    const { read, typed, request } =
      own.find((one) => one.typed && isProof(one.read, one.typed, write, recording)) ?? {};
    if (!read || !typed || !request) {
      shared.notes.add(`${name} has no check: no page of its own object showed text that it sent.`);
      continue;
    }
    if (hasRevisions(read, typed, links.typed)) {
      shared.notes.add(`${name} has no check: a list of revisions could hide its loss.`);
      continue;
    }
    // An edit that only added words replaces the whole text in a run.
    const isEdited = links.typed.some(
      (one) => one.exchange.at > write.at && shows(one.text, typed),
    );
    const keepsText = (later: Exchange[]) => showsIn(later, read, typed);
    const isShown = `json(${placeOf(read, typed)}).includes(${links.textOf(typed, write)})`;
    const check = checkOf(request, name, typed, isShown);
    if (!isEdited && readsAfter.slice(place + 1).every(keepsText)) checks.set(write, check);
    else if (undone.length < shorterJourneysMax) undone.push(write);
    else shared.notes.add(`${name} has no check: a later write may undo it.`);
  }
  const reads = bestReads(ranked);
  return { steps: writeSteps(recording, links, checks, reads), reads, undone, links };
}

/** An id that was found by its position in a list has the name `token`, and does not count. */
function usesResult({ http, body }: Request, steps: ReadonlySet<string>): boolean {
  const uses = JSON.stringify([http, body]).matchAll(/(\w+)\.(?!\w*token)/gi);
  return [...uses].some(([, step = ""]) => steps.has(step));
}

function bestReads(ranked: [rank: number, read: Repeat][]): Repeat[] {
  const sorted = ranked.sort(([a], [b]) => a - b).map(([, read]) => read);
  const texts = sorted.map(({ request }) => JSON.stringify(request));
  return sorted.filter((_, at) => texts.indexOf(texts[at] ?? "") === at).slice(0, readsMax);
}

/** A search may repeat its query, and a page may have had the text before the write. */
function isProof(read: Exchange, typed: Typed, write: Exchange, { exchanges }: Recording): boolean {
  const before = exchanges.filter(({ at }) => at > typed.exchange.at && at < write.at);
  return !shows(askedBy(read), typed) && !showsIn(before, read, typed);
}

function showsIn(all: readonly Exchange[], read: Exchange, typed: Typed): boolean {
  const keyOf = (one: Exchange) => one.url.pathname + askedBy(one);
  return all.some((one) => keyOf(one) === keyOf(read) && shows(one.text, typed));
}

function checkOf(request: Request, name: string, typed: Typed, isShown: string): object {
  const lookup = JSON.parse(
    JSON.stringify(request).replace(new RegExp(`\\b${name}\\.`, "g"), "result."),
  );
  return {
    ...lookup,
    part: typed.name,
    expect: embed(`status === 200 && ${isShown}`),
    absent: embed(`status === 404 || !${isShown}`),
    inferred: true,
  };
}

/** Whether a page shows a string twice, and also an earlier value of the same field. */
function hasRevisions(read: Exchange, typed: Typed, all: readonly Typed[]): boolean {
  const earlier = all.filter(
    (one) => one.name === typed.name && one.exchange.at < typed.exchange.at,
  );
  const rest = read.text.split(typed.text);
  return (
    placeOf(read, typed) === "body" &&
    rest.length > 2 &&
    earlier.some((one) => shows(rest.join(), one))
  );
}

function writeSteps(
  recording: Recording,
  links: Links,
  checks: Map<Exchange, object>,
  reads: readonly Repeat[],
) {
  const steps: { exchange: Exchange; request: Step }[] = [];
  // From the end, because a read is a step only if a later step needs its result.
  for (const one of recording.exchanges.toReversed()) {
    const request = recording.writes.includes(one) && links.request(one);
    if (!request && !links.hasStep(one)) continue;
    const { name, results } = links.stepOf(one);
    const users =
      JSON.stringify([...steps, ...reads].map(({ request }) => request)) +
      JSON.stringify(checks.get(one) ?? "").replaceAll("result.", `${name}.`);
    const used = [...results].filter(([, field]) => users.includes(`${name}.${field}`));
    if (!request && used.length === 0) continue;
    const args = links.typed
      .filter(({ exchange }) => exchange === one)
      .map((typed) => [typed.name, "unique"]);
    const fields = used.map(([expression, field]) => [field, expression]);
    const step: Step = {
      name,
      args: args.length > 0 ? Object.fromEntries(args) : undefined,
      ...(request || links.request(one)),
      ...acknowledgementOf(
        one,
        recording,
        (text) => recording.isSecret(text) || links.isTyped(text),
      ),
      value: fields.length > 0 ? embed(objectOf(fields)) : undefined,
      ...(request ? { eventually: checks.get(one) ?? false } : { readOnly: true }),
    };
    steps.unshift({ exchange: one, request: step });
  }
  return steps;
}

/** The field that shows a string, because a list of revisions may keep a copy. The position in a list may change. */
function placeOf({ text }: Exchange, typed: Typed): string {
  const path = findValue(parseJsonOr(text, null), typed.text, typed.name) ?? [];
  const listAt = path.findIndex((step) => typeof step === "number");
  const fixed = listAt < 0 ? path : path.slice(0, listAt);
  return fixed.length === 0 ? "body" : `${member("body", fixed)} ?? null`;
}

function askedBy({ url, sent }: Exchange): string {
  return JSON.stringify([...url.searchParams, sent]);
}

/** A page may escape the punctuation, so the longest plain part stands for the text. */
function shows(response: string, { text }: Typed): boolean {
  const parts = text.match(/([\w @-]|\b\.\b){4,}/g) ?? [];
  const [plain = text] = parts.sort((a, b) => b.length - a.length);
  return response.includes(plain);
}

/** If a client reads some kinds of object by their id, the other kinds probably have no such address. */
function guessReads({ writes, exchanges }: Recording): Exchange[] {
  const kindOf = ({ method, url }: Exchange) => method + url.pathname.replace(/[^/]+\/?$/, "");
  const all = writes.flatMap(guessRead);
  const known = all.filter((guess) => exchanges.some((one) => kindOf(one) === kindOf(guess)));
  return known.length > 0 ? known : all;
}

/** A script seldom reads what it has just written. In a REST API, the object that a write returns also has a `GET`. */
function guessRead(write: Exchange): Exchange[] {
  const { id } = Object(parseJsonOr(write.text, null));
  if (!["string", "number"].includes(typeof id)) return [];
  const url = new URL(write.url.origin);
  const { pathname } = write.url;
  const isNamed = pathname.replace(/\/$/, "").endsWith(`/${id}`);
  url.pathname = isNamed ? pathname : pathname.replace(/\/?$/, (end) => `/${id}${end}`);
  const headers = new Map([...write.headers].filter(([name]) => !/method|^if-|idempot/.test(name)));
  return [{ ...write, method: "GET", url, headers, sent: {} }];
}
