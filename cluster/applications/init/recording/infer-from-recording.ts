import { variablesIn } from "../../../systems/compile-template.ts";
import type { InferredOperations } from "../application-template.ts";
import { comment, formatJourneys, formatYaml } from "../format-steps.ts";
import { embed, literal, member, shortLine } from "../quote.ts";
import type { PlannedJourney, Request } from "../steps.ts";
import { errorConditionOf, successOf } from "./acknowledgements.ts";
import { ambiguousIds, type Choices } from "./alternatives.ts";
import { basicAccountOf, isPassword } from "./credentials.ts";
import { fieldsOf } from "./fields.ts";
import { placesIn } from "./find-source.ts";
import { Links, type Shared } from "./links.ts";
import { planJourneys, type Repeat } from "./plan-journeys.ts";
import { type Exchange, readHar } from "./read-har.ts";
import { isUserName, isWrite, type Recording, selectRequests } from "./select-requests.ts";

/** The keys of a system file that repeat a recording. `script` has the whole journey and the reads, in the recorded order. */
export type Plan = {
  readonly login: { users?: object; headers: object; errorIf: string | undefined };
  readonly journeys: readonly PlannedJourney[];
  readonly reads: readonly Request[];
  readonly script: readonly Repeat[];
  readonly notes: readonly string[];
};

/** The part of a system file that follows from a HAR file. Throws an `InputError`. */
export function inferFromRecording(file: string): InferredOperations {
  const recording = selectRequests(readHar(file));
  const plan = planRecording(recording, new Map());
  const doubts = plan.script.flatMap((one) =>
    ambiguousIds(one.exchange, recording).map(
      ([first]) =>
        `Check \`${first?.field.name}\` in ${nameOf(one, recording)}: several objects had the id ${first?.field.value}. --learn tries each.`,
    ),
  );
  return formatPlan({ ...plan, notes: [...doubts, ...plan.notes] }, recording);
}

export function nameOf({ exchange, request }: Repeat, { labelOf }: Recording): string {
  return "name" in request ? request.name : `the read ${labelOf(exchange)}`;
}

export function planRecording(recording: Recording, choices: Choices, isVerified = false): Plan {
  const { host, exchanges, writes, login, signUp } = recording;
  const password = login && !signUp ? fieldsOf(login).find(isPassword)?.value : undefined;
  const account = password ?? exchanges.map((one) => basicAccountOf(one)[1]).find(Boolean);
  const secrets = new Map(account ? [[`APP_PASSWORD=${account}`, "APP_PASSWORD"]] : []);
  const shared: Shared = {
    names: new Set(),
    notes: new Set(),
    variables: new Map(),
    secrets,
    choices,
    isVerified,
  };
  const { journeys, reads, script } = planJourneys(recording, shared);
  // Applications compare these headers with their public address. The requests still go to the entry.
  const origin = writes[0]?.headers.get("origin")?.replace(`https://${host}`, `http://${host}`);
  const bearer = guessBearer(recording, shared);
  const headers = { Host: literal(host), ...bearer, Origin: origin && literal(origin) };
  const users = planUsers(recording, shared, JSON.stringify([journeys, reads, headers]));
  const needed = new Set(JSON.stringify([users, journeys, reads]).match(/(?<=secret\.)APP\w*/g));
  const steps = journeys.flatMap((one) => one.steps);
  const requests = [...steps, ...steps.flatMap((one) => one.eventually || []), ...reads];
  Object.assign(headers, takeCommonHeaders(requests, users, shared));
  const errorIf = errorConditionOf(recording, shared.notes);
  const notes = [...needed].map(
    (name) => `Set ${name} in the environment or in .env. The recorded value is not copied.`,
  );
  const lacksPage = exchanges.some((one) => one.status === 200 && one.isPage && !one.text);
  if (lacksPage || exchanges.every((one) => !one.text))
    notes.push("The recording lacks some response bodies. Ids, tokens and checks may be missing.");
  if (!recording.login && !("authorization" in headers))
    notes.push("The recording has no login with a password. If you need one, add `users.login`.");
  notes.push(...shared.notes);
  return { login: { ...(users && { users }), headers, errorIf }, journeys, reads, script, notes };
}

/** `observed` has the results of a replay. */
export function formatPlan(
  { login, journeys, reads, notes }: Plan,
  { host, writes, leftOut }: Recording,
  observed: readonly string[] = [],
): InferredOperations {
  const summary = `The file repeats ${writes.length} of the writes to ${host}.`;
  return {
    recordedHost: host,
    login: comment("The replay:", observed) + comment("To do:", notes) + formatYaml(login),
    operations: writes.length > 0 ? formatJourneys(journeys, reads) : undefined,
    leftOut: comment("These recorded requests were left out.", [...new Set(leftOut)].slice(0, 50)),
    advice: [
      summary + (leftOut.length > 0 ? " Its end lists the others." : ""),
      ...observed,
      ...notes,
    ].map(shortLine),
  };
}

/** Removes the headers that all requests have, and returns them. The login must not gain one that it can already fill. */
function takeCommonHeaders(requests: object[], users: unknown, { variables, names }: Shared) {
  const { signUp = [], login = [] } = Object(users);
  const all = [...requests, ...signUp, ...login];
  const common = Object.entries(Object(requests[1]).headers ?? {}).filter(([name, text]) => {
    const used = variablesIn(text).filter((one) => names.has(one));
    const isCommon = (used[0] ? requests : all).every((one) => one.headers?.[name] === text);
    return isCommon && used.every((one) => variables.has(one));
  });
  for (const one of all) {
    for (const [name, text] of common) if (one.headers?.[name] === text) delete one.headers[name];
    if (Object.keys(one.headers ?? {}).length === 0) delete one.headers;
  }
  return Object.fromEntries(common);
}

/** `uses` is the text in which the variables of a session may occur. */
function planUsers(recording: Recording, shared: Shared, uses: string): object | undefined {
  const { exchanges, writes, login, signUp, isSecret } = recording;
  const links = new Links(recording, shared, Infinity);
  // The page of a form may set a cookie that the form needs.
  const needed = [signUp, login].flatMap((form) => {
    const before = exchanges.filter((one) => form && one.at < form.at && !isWrite(one));
    const setsCookie = (one: Exchange) =>
      one.responseHeaders.has("set-cookie") || /srf/.test(one.url.pathname);
    return [form, before.findLast(setsCookie) ?? before.findLast(({ isPage }) => isPage)];
  });
  const lists = { signUp: [] as object[], login: [] as object[] };
  for (const one of exchanges.toReversed()) {
    const given = [...shared.variables]
      .filter(
        ([name, { exchange }]) =>
          exchange === one && new RegExp(`\\b${name}\\b`).test(uses + JSON.stringify(lists)),
      )
      .map(([name, { expression }]) => ({ name, value: embed(expression) }));
    if (given.length === 0 && !needed.includes(one)) continue;
    const request = { ...links.request(one), ok: successOf(one, () => true) };
    const [first, ...others] = given;
    const values = Object.fromEntries(others.map(({ name, value }) => [name, value]));
    const whole = { ...request, ...first, ...(others[0] && { values }) };
    lists[signUp && one.at <= signUp.at ? "signUp" : "login"].unshift(whole);
  }
  const requests = Object.fromEntries(Object.entries(lists).filter(([, list]) => list.length > 0));
  // Even an empty `users` gives each client its own cookies.
  const needsCookies = ({ headers, cookies, sent }: Exchange) =>
    sent?.form || (cookies[0] && !headers.has("authorization"));
  const isNeeded = Object.keys(requests)[0] || writes.some(needsCookies) || /cookies\W/.test(uses);
  if (signUp || !login) return isNeeded ? requests : undefined;
  const fields = fieldsOf(login);
  const name = fields.find((one) => one.value && isUserName(one))?.value ?? "user";
  const isHidden =
    isSecret(name) || fields.some((one) => isPassword(one) && name.includes(one.value));
  if (isHidden) shared.notes.add("Write the account's name in `users.accounts`.");
  const account = {
    name: isHidden ? "NAME" : literal(name),
    password: embed("secret.APP_PASSWORD"),
  };
  return { accounts: [account], ...requests };
}

/** Chrome removes `Authorization` and the cookies from a recording, but keeps the token in the login's response. */
function guessBearer({ login, signUp, writes }: Recording, { variables, notes }: Shared): object {
  const exchange = login ?? signUp;
  const hasHeader = (name: string) => writes.some(({ headers }) => headers.has(name));
  if (!exchange || hasHeader("authorization") || hasHeader("cookie")) return {};
  const { path } =
    placesIn(exchange).find((one) =>
      /^((access|auth)_?)?(token|jwt)$|^access$/i.test(`${one.path?.at(-1)}`),
    ) ?? {};
  if (!path) return {};
  variables.set("token", { exchange, name: "token", expression: member("body", path) });
  notes.add("Check the header `Authorization`. The recording lacks it, so it is a guess.");
  return { Authorization: `Bearer ${embed("token")}` };
}
