// Infers the keys `users` and `headers` of a system file from an OpenAPI description. A form is a POST with a password.
import { type Mapping, mappingIn } from "../../../../workloads/src/yaml/yaml-source.ts";
import { embed, literal, member, urlText } from "../quote.ts";
import type { Request } from "../steps.ts";
import { buildRequest, isOwnHeader } from "./build-request.ts";
import { type Endpoint, labelOf, pathOfUrl } from "./endpoints.ts";
import { type Field, fieldsOf, findField, plainName, textIn } from "./schema.ts";

/** How clients authenticate. Secrets have fixed names, so that a description cannot choose which variable is sent. */
export type Login = {
  readonly users?: object;
  readonly headers?: object;
  /** Templates for the query of every request. */
  readonly query?: readonly string[];
  readonly endpoints?: readonly (Endpoint | undefined)[];
  /** Other requests that may be the login. */
  readonly alternatives?: readonly Request[];
};

const loginPath = /(log[-_]?in|sign[-_]?in|sessions?|tokens?|auth|authenticate|jwt\/create)$/i;
const signUpPath = /(register|registrations?|sign[-_]?up)$/i;
const tokenNames = ["accessToken", "token", "authToken", "jwt", "idToken", "access", "key"];

export function hasPassword({ sent }: Pick<Endpoint, "sent">): boolean {
  const isNamed = findField(sent, ["password", "password1", "passwd"]) !== undefined;
  return isNamed || sent.some(({ schema }) => schema["format"] === "password");
}

/** The forms that may be the login, likeliest first. What a form returns says more than its path. */
function rankLogins(forms: readonly Endpoint[]): Endpoint[] {
  const rankOf = (one: Endpoint) => {
    const headers = Object.keys(mappingIn(one.response["headers"]));
    const givesSession =
      findField(one.returned, tokenNames) || headers.some((name) => /^set-cookie$/i.test(name));
    const required = one.sent.filter(({ isRequired }) => isRequired);
    if (loginPath.test(one.shape)) return givesSession ? 4 : 2;
    // An object may have a password too, but only a user who is logged in can create it.
    if (one.schemes.length > 0 || /password/i.test(one.shape)) return 0;
    return givesSession ? 3 : Number(required.length === 2 && !one.shape.endsWith("s"));
  };
  return forms.filter(rankOf).sort((a, b) => rankOf(b) - rankOf(a));
}

/** A body may offer several ways to log in, each in its own field. */
function withInnerCredentials(endpoint: Endpoint): Endpoint {
  const inner = endpoint.sent.map(({ schema, path }) => ({
    ...endpoint,
    sent: fieldsOf(schema, "request", path),
  }));
  return [endpoint, ...inner].find(hasPassword) ?? endpoint;
}

function findForms(endpoints: readonly Endpoint[]) {
  const forms = endpoints
    .filter(
      (one) =>
        one.method === "POST" &&
        hasPassword(withInnerCredentials(one)) &&
        !/\{|admin|reset/.test(one.path),
    )
    .sort((a, b) => a.path.length - b.path.length);
  const signUp =
    forms.find(({ shape }) => signUpPath.test(shape)) ??
    forms.find((one) => /\/(user|account)s?$/.test(one.shape) && one.schemes.length === 0);
  return { signUp, logins: rankLogins(forms.filter((one) => one !== signUp)) };
}

/** Prefers a login, then basic authentication, then a fixed token. Adds to `notes` what the user must supply. */
export function inferLogin(
  root: Mapping,
  endpoints: readonly Endpoint[],
  notes: Set<string>,
): Login {
  const schemes = schemesOf(root, endpoints);
  const { signUp, logins } = findForms(endpoints);
  const [form, ...others] = logins;
  const hasOnlyEmail =
    signUp && findField(signUp.sent, ["email"]) && !findField(signUp.sent, ["username", "login"]);
  const userName = hasOnlyEmail ? "user.email" : "user.name";
  const requestOf = (endpoint: Endpoint, own = notes): Request =>
    buildRequest(endpoint, {
      fields: credentialsOf(withInnerCredentials(endpoint).sent, userName),
      notes: own,
    });
  const found = {
    endpoints: [signUp, form],
    alternatives: others.slice(0, 2).map((one) => requestOf(one, new Set())),
  };
  const usersWith = (login?: object): Login => {
    if (signUp) return { users: { signUp: requestOf(signUp), login }, ...found };
    notes.add(
      "No sign-up was found. Name an existing account in `users.accounts`, or write `users.signUp` instead.",
    );
    const email =
      form && findField(withInnerCredentials(form).sent, ["email"]) && "admin@example.com";
    const accounts = [{ name: "admin", email, password: embed("secret.API_PASSWORD") }];
    return { users: { accounts, login }, ...found };
  };
  const carrier = schemes.find((one) => !isBasic(one));
  const grant = schemes.map((one) => grantOf(one, endpoints, userName)).find(Boolean);
  const token = form && findField(form.returned, tokenNames);
  if (grant && !token) {
    const login = { name: "token", ...grant, value: embed("body.access_token") };
    return { ...usersWith(login), ...sendToken({}, "token") };
  }
  if (form) {
    const usesCookie =
      carrier?.["in"] === "cookie" ||
      (!token && (!carrier || schemes.some((one) => one["in"] === "cookie")));
    if (usesCookie) return usersWith(requestOf(form));
    if (!token)
      notes.add(
        `Check \`users.login.value\`: the description does not say where ${labelOf(form)} returns the token.`,
      );
    const value = embed(member("body", token?.path ?? ["token"]));
    return {
      ...usersWith({ name: "token", ...requestOf(form), value }),
      ...sendToken(carrier ?? {}, "token"),
    };
  }
  if (schemes.some(isBasic)) return { ...usersWith(), headers: basicHeaders(userName) };
  if (carrier === undefined) return {};
  notes.add(
    "No login was found. Put a token that the application accepts in API_TOKEN, or write `users.login` instead.",
  );
  return sendToken(carrier, "secret.API_TOKEN");
}

/** The security schemes in use, or else all that are declared. Headers come before cookies and queries. */
function schemesOf(root: Mapping, endpoints: readonly Endpoint[]): Mapping[] {
  const declared = mappingIn(
    root["securityDefinitions"] ?? mappingIn(root["components"])["securitySchemes"],
  );
  const used = new Set(endpoints.flatMap(({ schemes }) => schemes));
  const rankOf = (scheme: Mapping) => ["cookie", "query"].indexOf(textIn(scheme["in"]));
  return [...(used.size > 0 ? used : Object.keys(declared))]
    .map((name) => mappingIn(declared[name]))
    .sort((a, b) => rankOf(a) - rankOf(b));
}

/** Each way to send a token that the description declares. */
export function carriersOf(root: Mapping, expression: string): Login[] {
  return schemesOf(root, []).flatMap((one) =>
    one["type"] === "apiKey" ? sendToken(one, expression) : [],
  );
}

export function basicHeaders(userName: string): Record<string, string> {
  return { Authorization: `Basic ${embed(`base64(${userName} + ':' + user.password)`)}` };
}

function isBasic({ type, scheme }: Mapping): boolean {
  return /^basic$/i.test(textIn(scheme ?? type));
}

function credentialsOf(sent: readonly Field[], userName: string): Map<Field, string> {
  const fields = new Map<Field, string>();
  for (const field of sent.filter(({ schema }) => schema.type === "string")) {
    const name = plainName(field.name);
    if (/passw(or)?d/.test(name) || field.schema["format"] === "password")
      fields.set(field, "user.password");
    else if (/^email(address)?$/.test(name)) fields.set(field, "user.email");
    else if (/^(user(name)?|login(id)?|identi(ty|fier))$/.test(name)) fields.set(field, userName);
    else if (name === "name") fields.set(field, "user.name");
  }
  return fields;
}

/** The token request of an OAuth 2 flow that needs no browser. */
function grantOf(
  scheme: Mapping,
  endpoints: readonly Endpoint[],
  userName: string,
): Request | undefined {
  const flows = mappingIn(scheme["flows"] ?? { [textIn(scheme["flow"])]: scheme });
  const { tokenUrl, scopes } = mappingIn(
    flows["password"] ?? flows["clientCredentials"] ?? flows["application"],
  );
  if (typeof tokenUrl !== "string") return undefined;
  const base = /^\/|\/\//.test(tokenUrl) ? "" : (endpoints[0]?.base ?? "");
  const [name, password] = [embed(userName), embed("user.password")];
  const form = flows["password"]
    ? { grant_type: "password", username: name, password }
    : { grant_type: "client_credentials", client_id: name, client_secret: password };
  const scope = literal(Object.keys(mappingIn(scopes)).join(" ")) || undefined;
  return { http: `POST ${urlText(base + pathOfUrl(tokenUrl))}`, form: { ...form, scope } };
}

function sendToken(scheme: Mapping, expression: string): Login {
  const name = scheme["type"] === "apiKey" ? textIn(scheme["name"]) : "";
  const token = embed(expression);
  if (scheme["in"] === "query") return { query: [`${urlText(name)}=${token}`] };
  if (scheme["in"] === "cookie") return { headers: { Cookie: `${urlText(name)}=${token}` } };
  if (isOwnHeader(name) && !/^authorization$/i.test(name)) return { headers: { [name]: token } };
  // OpenAPI has no key for the prefix of an API key, so descriptions state it in prose.
  const prefix =
    name &&
    /(?<=["'`]|Authorization: )[Tt]oken\b|\bToken(?= [<{x])/.exec(
      textIn(scheme["description"]),
    )?.[0];
  return { headers: { Authorization: `${prefix || "Bearer"} ${token}` } };
}
