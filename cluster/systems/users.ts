// Checks and compiles the logins of a system file. With `users`, each client has its own account. With `auth`, all share a token.
import { type Diagnostic, type Path, problemAt } from "../../workloads/src/yaml/diagnostic.ts";
import { canBeVariable, variablesIn } from "./compile-template.ts";
import { type Context, Converter } from "./converter.ts";
import { writtenOperations } from "./custom-operations.ts";
import { statusesIn } from "./expression-paths.ts";
import type { LoginConfig, SystemConfig } from "./system-config.ts";
import type { Login, LoginRequest } from "./system-file.ts";
import {
  answerNames,
  askNames,
  isBuiltInName,
  placeNames,
  responseFields,
  userNames,
} from "./template-names.ts";

function requestsOf({ users }: SystemConfig, key: "signUp" | "login"): [LoginConfig, Path][] {
  const written = users?.[key] ?? [];
  return [written]
    .flat()
    .map((one, at) => [one, Array.isArray(written) ? ["users", key, at] : ["users", key]]);
}

export function* checkUsers(written: SystemConfig): Generator<Diagnostic> {
  if (written.users === undefined) return;
  if (written.auth !== undefined) {
    const message = "users: cannot be combined with `auth`. Move that request to `users.login`";
    yield { path: ["users"], message, at: "key" };
  }
  if (written.client !== undefined)
    yield problemAt(["users"], "applies only to requests. A client program must log in itself");
  for (const [{ name, value, values = {} }, path] of [
    ...requestsOf(written, "signUp"),
    ...requestsOf(written, "login"),
  ]) {
    if ((name === undefined) !== (value === undefined)) {
      const message = `${path[1]}: expected both \`name\` and \`value\`, or neither. Example: name: token, value: "\${body.token}"`;
      yield { path, message };
    }
    for (const one of [name ?? [], Object.keys(values)].flat()) {
      if (one === "token" || (!isBuiltInName(one) && canBeVariable(one))) continue;
      const key = one === name ? "name" : "values";
      const message = `${key}: expected a variable name that the templates do not have yet, such as csrf, got ${one}`;
      yield { path: [...path, key], message };
    }
  }
}

/** Compiles `users` or `auth`. Null if the file has neither. */
export function convertLogin(written: SystemConfig, context: Context): Login | null {
  const { users, auth, headers = {} } = written;
  if (users === undefined) return auth === undefined ? null : convertAuth(auth, written, context);
  const convert = new Converter(context);
  // The client compiles the same headers, and reports their mistakes.
  const quiet = new Converter({ ...context, report: () => undefined });
  /** Grows with each named value. */
  const known = [...placeNames, "user", "cookies"];
  const reading = (source: string | undefined, path: Path) =>
    source === undefined ? null : convert.text(source.trim(), [...known, ...responseFields], path);

  function convertRequest([one, path]: [LoginConfig, Path]): LoginRequest {
    const isKnown = (name: string): boolean => known.includes(name) || name === "variant";
    const usable = Object.entries(headers).filter(([, text]) => variablesIn(text).every(isKnown));
    const [{ name = "" }, value] = [one, reading(one.value, [...path, "value"])];
    const others = convert.texts(one.values, [...known, ...responseFields], [...path, "values"]);
    const request = {
      ...convert.request(one, path, known),
      place: context.placeOf(path),
      always: quiet.texts(Object.fromEntries(usable), known, []),
      ok: reading(one.ok, [...path, "ok"]),
      gives: { ...(value && { [name]: value }), ...others },
    };
    known.push(...[name, ...Object.keys(others)].filter(canBeVariable));
    return request;
  }

  return {
    hasUsers: true,
    names: userNames(written),
    accounts: (users.accounts ?? []).map((one, at) =>
      convert.value(one, ["secret"], ["users", "accounts", at]),
    ),
    signUp: requestsOf(written, "signUp").map(convertRequest),
    login: requestsOf(written, "login").map(convertRequest),
    ids: variablesIn(writtenOperations(written).map(([, { http }]) => http?.split("?")[0])),
    loginPage: users.loginPage ?? null,
    loggedOut: reading(users.loggedOut, ["users", "loggedOut"]),
  };
}

/** `auth` is a login of one request, whose value is called `token`. */
function convertAuth(
  auth: NonNullable<SystemConfig["auth"]>,
  written: SystemConfig,
  context: Context,
): Login {
  const convert = new Converter(context);
  const value = convert.text(auth.token, [...answerNames, "cookies"], ["auth", "token"]);
  const request = {
    ...convert.request(auth, ["auth"], askNames),
    place: context.placeOf(["auth"]),
    always: {},
    ok: null,
    gives: { token: value },
  };
  return {
    hasUsers: false,
    expects401: writtenOperations(written).some(
      ([, { eventually }]) =>
        eventually && statusesIn([eventually.expect, eventually.absent]).includes(401),
    ),
    accounts: [],
    signUp: [],
    login: [request],
    loginPage: null,
    loggedOut: null,
  };
}
