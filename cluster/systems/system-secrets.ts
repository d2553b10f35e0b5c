// Provides `${secret.NAME}` to templates, and finds the secrets in a system file, so that output and stored runs mask them.
import { existsSync, readFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { stringify } from "yaml";
import { isMapping, parseYamlSource } from "../../workloads/src/yaml/yaml-source.ts";
import { addToken } from "../interfaces/secrets/mask-data.ts";
import { isSecretField, isSecretName } from "../interfaces/secrets/secret-names.ts";
import { isSecretValue } from "../interfaces/secrets/secret-objects.ts";
import { addName, addSecret, hideInField, secretLengthMin } from "../interfaces/secrets/secrets.ts";
import { mapValues } from "../interfaces/utilities/callbacks.ts";
import { environment } from "../interfaces/utilities/environment.ts";
import { readEnvFile } from "./compose/read-env-file.ts";

/** From now on, hides each text in a step's result that has the name of a token in `source`, or is a part of `credentials`. */
export function hideTokens(result: unknown, source: unknown, credentials = ""): void {
  for (const [name, part] of Object.entries(source ?? {})) {
    if (typeof part === "object") hideTokens(result, part, credentials);
    if (typeof part !== "string") continue;
    const isSent = part.length >= secretLengthMin && credentials.includes(part);
    if ((isSent || isSecretField(name)) && JSON.stringify(result)?.includes(part)) addToken(part);
  }
}

/** Keys and variables whose values are names. */
const nameKey = /^(system|name|nodes|packages|conda)$|(^|_)(user(name)?|db|database|host(name)?)$/i;

/** Finds the names of services, images, users and variables in a parsed file, so that an equal password does not hide them. */
export function learnNames(value: unknown, key = ""): void {
  // Some services take an API key as both the user and the password.
  const add = (name: string) => /^(?!(.*\d){5})[\w.-]{1,32}$/.test(name) && addName(name);
  if (Array.isArray(value)) for (const one of value) learnNames(one, key);
  else if (isMapping(value)) {
    for (const [name, one] of Object.entries(value)) {
      if (/^(services|roles|stores|operations|journeys)$/.test(key)) add(name);
      learnNames(one, name);
    }
  } else if (typeof value === "string") {
    const [, name = key, written = value] = /^([\w.-]+)=(.*)/.exec(value) ?? [];
    const text = written.replace(/\$\{\w+:?-(.*?)\}/g, "$1");
    if (isSecretName(name)) add(name.toLowerCase());
    if (name === "image") text.split(/[/:@]/).forEach(add);
    add(nameKey.test(name) ? text : (/:\/\/([\w.-]+):\1@/.exec(text)?.[1] ?? ""));
  }
}

/** By path, because templates ask for their secrets at each request. */
const envFiles = new Map<string, ReadonlyMap<string, string>>();

/** From the environment, or from `.env`. That file is in the working directory, where the repeat of a stored run also finds it. */
export function secretValue(name: string): string | undefined {
  const file = resolve(".env");
  const outside = (name: string) => environment()[name];
  const known = () => outside(name) ?? envFiles.get(file)?.get(name);
  try {
    if (known() === undefined) envFiles.set(file, readEnvFile(readFileSync(file, "utf8"), outside));
  } catch {
    // The file is optional, and the caller reports the missing secret.
  }
  return known();
}

const expression = /(?<!\$)\$\{([\s\S]*?)\}/g;
const secretUse = /\bsecret\.(\w+)/g;

/** The `secret` object of templates. It hides each value from its first use. */
export const secrets: Readonly<Record<string, unknown>> = new Proxy(
  {},
  {
    get: (_, name) => {
      if (typeof name !== "string") return undefined;
      const problem = findSecretProblem(name);
      if (problem !== null) throw new Error(problem);
      return secretValue(name);
    },
  },
);

/** The names of the environment variables that a template uses as secrets. */
export function* secretsUsedIn(text: string): Generator<string> {
  for (const [, code = ""] of text.matchAll(expression))
    for (const [, name = ""] of code.matchAll(secretUse)) yield name;
}

/** Problems with the secrets that a template uses. */
export function secretProblems(text: string): string[] {
  return [...secretsUsedIn(text)].flatMap((name) => findSecretProblem(name) ?? []);
}

function findSecretProblem(name: string): string | null {
  const value = secretValue(name);
  if (value === undefined) {
    return `secret.${name}: the environment variable ${name} is not set. Set it in ${resolve(".env")}, or for this command: ${name}=... npx whitewater ...`;
  }
  if (value.length < secretLengthMin) {
    return `secret.${name}: expected at least ${secretLengthMin} characters, got ${value.length}. Whitewater cannot reliably mask a shorter secret in logs and reports`;
  }
  addSecret(value);
  return null;
}

/** The text of a system file as stored with a run. Literal secrets are removed, and are hidden from then on. */
export function textToKeep(written: unknown): string {
  learnNames(written);
  // Collect all named secrets first, because a password may appear in a command above its definition.
  const named: unknown = JSON.parse(JSON.stringify(written, hideNamed));
  return stringify(named, (key, value) =>
    typeof value === "string" ? hideInField(String(key), value) : value,
  );
}

/** Hides secrets that are recognized by name, in `env`, `headers`, `connection`, accounts and the requests of a login. */
function hideNamed(key: unknown, value: unknown): unknown {
  if (typeof value !== "object" || value === null) return value;
  if (key === "helm") return JSON.parse(JSON.stringify(value, hideInChart));
  if (key === "accounts" && Array.isArray(value))
    return value.map((one) => (isMapping(one) ? hideTexts(one) : one));
  if (key === "auth" || key === "login" || key === "signUp")
    return Array.isArray(value) ? value.map(hideInRequest) : hideInRequest(value);
  if (key !== "env" && key !== "headers" && key !== "connection") return value;
  return hideTexts(value);
}

function hideInChart(key: string, value: unknown): unknown {
  if (typeof value !== "string" && typeof value !== "number") return value;
  const isNamed = isSecretName(key) && value !== "" && !String(value).includes("${");
  return isNamed || isSecretValue(String(value)) ? "***" : value;
}

function hideInRequest(request: unknown): unknown {
  if (!isMapping(request)) return request;
  return mapValues(request, (part, key) =>
    ["body", "form"].includes(key) && isMapping(part) ? hideTexts(part) : part,
  );
}

function hideTexts(texts: object): unknown {
  return mapValues<unknown, unknown>({ ...texts }, (text, name) => {
    const isHidden = isSecretName(name) && text !== "" && !String(text).includes("${");
    if (isHidden) addSecret(String(text));
    return isHidden ? "***" : text;
  });
}

/** Masks the variables that the run's system file uses as secrets from now on, and returns their names. */
export function hideDeclaredSecrets(runDir: string): string[] {
  const file = join(runDir, "system.yaml");
  const text = existsSync(file) ? readFileSync(file, "utf8") : "";
  const names = [...secretsUsedIn(text)];
  if (names.length > 0) learnNames(parseYamlSource(file, text).value);
  for (const name of names) addSecret(secretValue(name) ?? "");
  return names;
}
