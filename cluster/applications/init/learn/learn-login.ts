// For `init system --learn`: tries each account and each way to send a token, until the running application accepts the probes.
import { type Mapping, mappingIn } from "../../../../workloads/src/yaml/yaml-source.ts";
import { InputError } from "../../../interfaces/errors.ts";
import { secretValue } from "../../../systems/system-secrets.ts";
import { leavesOf } from "../find-value.ts";
import { basicHeaders, carriersOf, type Login } from "../openapi/login.ts";
import { embed, member } from "../quote.ts";
import type { Request } from "../steps.ts";
import type { LiveClient, Response } from "./live-client.ts";

/** Opens a client whose system file has this login. */
export type Open = (login: Login) => LiveClient;

type Options = {
  readonly open: Open;
  readonly root: Mapping;
  /** What the description suggests. */
  readonly guess: Login;
  /** The keys that the user wrote. */
  readonly given: Mapping;
  /** Some requests that probably need a login, with these templates in their queries. */
  readonly probesWith: (query: readonly string[]) => readonly Request[];
};

const isRefused = ({ status }: Response) => [0, 302, 303, 401, 403].includes(status);

/** The login with which the application refuses the fewest requests. Throws an `InputError` if it needs one and none works. */
export async function learnLogin(options: Options): Promise<Login> {
  const { open, given, probesWith } = options;
  const refusalsOf = async (login: Login) => {
    const [client, responses] = [open(login), [] as Response[]];
    for (const probe of probesWith(login.query ?? [])) {
      // Repeating a refused login could lock the account.
      const last = responses.at(-1);
      responses.push(last?.isRefused ? last : await client.send(probe));
    }
    return responses.filter(isRefused);
  };
  let best = { login: {} as Login, refusals: await refusalsOf({}) };
  const anonymous = best.refusals.length;
  if (anonymous === 0 || given["auth"] || mappingIn(given["users"])["login"]) return {};
  const errors = new Set([best.refusals[0]?.summary]);
  for (const users of accountsOf(options)) {
    for await (const login of loginsOf(users, options, errors)) {
      const refusals = await refusalsOf(login);
      if (refusals.length === 0) return login;
      if (refusals.length < best.refusals.length) best = { login, refusals };
      if (refusals.length < anonymous) break;
    }
  }
  if (best.refusals.length < anonymous || anonymous < probesWith([]).length / 2) return best.login;
  const advice =
    "Set API_PASSWORD to the password of the account `admin`, or set API_TOKEN. For another account or login, pass a file with `users` or `headers` to --extends";
  throw new InputError(
    [`--learn: no login worked. ${advice}. The responses were:`, ...errors].join("\n  "),
  );
}

/** The ways to get an account, as keys of `users`. Undefined stands for a fixed token. */
function* accountsOf({ guess, given }: Options): Generator<object | undefined> {
  const { signUp } = mappingIn(guess.users);
  const admin = {
    name: "admin",
    email: "admin@example.com",
    password: embed("secret.API_PASSWORD"),
  };
  if (given["users"]) return yield {};
  if (signUp) yield { signUp };
  if (secretValue("API_PASSWORD")) yield { accounts: [admin] };
  if (secretValue("API_TOKEN")) yield undefined;
}

async function* loginsOf(
  users: object | undefined,
  { open, root, guess }: Options,
  errors: Set<unknown>,
): AsyncGenerator<Login> {
  const ways = (token: string): Login[] => [
    ...carriersOf(root, token),
    ...["Bearer ", "Token ", ""].map((prefix) => ({
      headers: { Authorization: prefix + embed(token) },
    })),
  ];
  if (users === undefined) return yield* ways("secret.API_TOKEN");
  const { name: _name, value: _value, ...first } = mappingIn(mappingIn(guess.users)["login"]);
  for (const request of first["http"] ? [first as Request, ...(guess.alternatives ?? [])] : []) {
    const response = await open({ users }).send(request);
    if (!response.isOk) {
      errors.add(`${request.http}: ${response.summary}`);
      continue;
    }
    const csrf = csrfHeaders(response);
    for (const value of tokensIn(response)) {
      const login = value ? { name: "token", ...request, value } : request;
      for (const way of value ? ways("token") : [{}])
        yield {
          users: { ...users, login },
          ...way,
          ...(csrf && { headers: { ...csrf, ...way.headers } }),
        };
    }
  }
  for (const name of ["user.name", "user.email"]) yield { users, headers: basicHeaders(name) };
}

function csrfHeaders({ headers }: Response): object | undefined {
  const [, name] = /([\w-]*[cx]srf[\w-]*)=/i.exec(`${Object(headers)["set-cookie"]}`) ?? [];
  if (name === undefined) return undefined;
  const token = embed(member("cookies", [name]));
  return { "X-CSRFToken": token, "X-CSRF-Token": token, "X-XSRF-Token": token };
}

/** The templates for the long words of a response, likeliest first. An empty one stands for cookies, with which any word would seem to work. */
function tokensIn({ body, headers }: Response): string[] {
  const rankOf = (text: string) =>
    Number(/refresh/i.test(text)) - Number(/token|jwt|access|auth|key|session/i.test(text));
  const words = leavesOf({ body, headers })
    .filter(({ value }) => typeof value === "string" && /^(Bearer )?[\w.+/=|:-]{12,}$/.test(value))
    .map(({ path: [owner, ...path] }) => embed(member(`${owner}`, path)))
    .filter((text) => text.includes("body") || rankOf(text) < 0);
  return ["", ...words].sort((a, b) => rankOf(a) - rankOf(b)).slice(0, 4);
}
