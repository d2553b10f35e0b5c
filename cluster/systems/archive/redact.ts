import { isDeepStrictEqual } from "node:util";
import { decodeText } from "porcupine-ts/internal";
import {
  isAlias,
  isMap,
  isPair,
  isScalar,
  isSeq,
  parseAllDocuments,
  parseDocument,
  type Scalar,
  visit,
} from "yaml";
import {
  anywhere,
  inUrl,
  isCode,
  outsidePrograms,
} from "../../interfaces/secrets/guess-secrets.ts";
import { isSecretField, isSecretName } from "../../interfaces/secrets/secret-names.ts";
import { isSecretValue } from "../../interfaces/secrets/secret-objects.ts";
import { isPath } from "../../interfaces/secrets/secret-variables.ts";
import {
  hideInField,
  hideSecrets,
  isName,
  isSwitch,
  learnSecret,
  type Mask,
  type SecretFilter,
  secretLengthMin,
  stars,
} from "../../interfaces/secrets/secrets.ts";
import { envLine } from "../compose/read-env-file.ts";
import { hasOnlyExamples, isDependency, isProgram } from "./file-kinds.ts";

// A run must stay repeatable, so it masks only known secrets and named variables (`hideByName`). In a file that gets published,
// all text that looks like a secret is masked too (`redactFile`).

const withDefault = /\$\{(\w+)(:?-)[^${}]+\}/g;
/** With every scalar a string, `0755` and large integers are written back as they were. */
const failsafe = { schema: "failsafe" } as const;

const helmExpression = /^\{\{.*\}\}/;
/** In a chart's values, these keys have the name of a Secret. */
const secretReference = /^(existing\w*|\w*[pP]ull|tls)Secret$|^existing\w*Key$/;

/** The name of a field or a message about it, as in `ACCESS_TOKEN = "access_token"` and `password: "Password is required"`. */
const isLabel =
  /^((access|refresh|csrf|x)[_-]?)?(password|token|api[_-]?key)$|^(?=.*\b(password|token)\b)[a-z]+( [a-z]+)+[.!:]?$/i;
/** Programs also call the words of a lexer, and the names of headers and settings, tokens and keys. */
const beforeToken = /[\w-]*(token|key)["']?[ \t]*(:|:?=)[ \t]*["']$/i;
const literalOrComment =
  /"""[\s\S]*?"""|"(?:\\.|[^"\\\n])*"|'(?:\\.|[^'\\\n])*'|`[^`]*`|\/\*[\s\S]*?\*\/|(?:\/\/|#|-- ).*/g;

/**
 * Where a known secret is masked in a source file. One that is also a word or a number is masked only in the strings and
 * comments of a program, because elsewhere it is a part of the code. In a dependency, it is a coincidence.
 */
export function secretPlaces(name: string): SecretFilter {
  return (form, at, text) => {
    const isCommon =
      /^([A-Za-z_]{1,15}|\d+)$/.test(form) || form.length < secretLengthMin || isName(form);
    if (!isCommon) return true;
    if (isDependency(name)) return false;
    if (!isProgram(name, text)) return true;
    if (/\w/.test(text.charAt(at + form.length))) return false;
    for (const { index, 0: literal } of text.matchAll(literalOrComment))
      if (at < index + literal.length) return at > index;
    return false;
  };
}

/** Masks the secrets in a system file, Compose file, Kubernetes file or env file. Returns the same bytes if there are none. */
export function hideByName(bytes: Buffer, holds: "yaml" | "kubernetes" | "variables"): Buffer {
  const text = holds !== "variables" ? decodeText(bytes) : bytes.toString();
  const inScalar = (key: string, value: string): string => {
    const [before = "", name = key] = (key === "" && /^([\w.-]+)=/.exec(value)) || [];
    return (
      before + (name.startsWith("--") ? hideInField : hideValue)(name, value.slice(before.length))
    );
  };
  // A value that the chart does not render in this run is not a known secret.
  const inValues = (key: string, value: string): string =>
    inScalar(key, value).replace(inUrl, "$1***");
  const change = holds === "kubernetes" ? inValues : inScalar;
  const hidden = hideSecrets(
    holds === "variables" ? hideInVariables(text) : mapScalars(text, change),
  );
  return hidden === text ? bytes : Buffer.from(hidden);
}

export function isSecret(name: string, value: string): boolean {
  return (isSecretName(name) && !isSwitch.test(value)) || hideSecrets(value) !== value;
}

/** Masks the passwords in URLs, whatever the names of their variables. */
export function hideInUrls(bytes: Buffer): Buffer {
  return Buffer.from(bytes.toString("latin1").replace(inUrl, "$1***"), "latin1");
}

/** If the value comes from a variable, only its default needs hiding. */
function hideValue(name: string, value: string): string {
  const isNamed = isSecretName(name) && !isSwitch.test(value);
  if (isNamed && !/^\$[A-Z_][A-Z\d_]*$|^\$\(\w+\)$|\$\{/.test(value)) return "***";
  return hideInField(name, value).replaceAll(
    withDefault,
    (whole, variable: string, sign: string) =>
      isNamed || isSecretName(variable) ? `\${${variable}${sign}***}` : whole,
  );
}

function hideInVariables(text: string): string {
  return text.replaceAll(envLine, (whole, ...found) => {
    const { name, single, double, plain = "" } = found.at(-1);
    const value: string = single ?? double ?? plain.trim();
    const hidden = hideValue(name, value);
    return hidden === value ? whole : `${name}="${hidden}"`;
  });
}

/** From now on, masks the secrets that a file reveals by their names, because they may appear without a name elsewhere. */
export function learnFile(name: string, text: string): void {
  redactFile(name, text, (secret) => {
    if (!isPath(secret)) learnSecret(secret);
    return stars();
  });
}

/** Like `learnFile`, for a file of a running system. A program or a sample is left alone, so that the run stays repeatable. */
export function learnConfiguration(name: string, bytes: Buffer): void {
  if (bytes.length > 2 ** 20 || bytes.includes(0) || hasOnlyExamples(name)) return;
  const text = bytes.toString();
  if (name.endsWith(".sql") || !isProgram(name, text)) learnFile(name, text);
}

/** Replaces secrets with `***`, and keeps JSON and YAML valid. `maskFound` replaces those that a pattern found. */
export function redactFile(name: string, text: string, maskFound: Mask = stars): string {
  const [isSource, places] = [isProgram(name, text), secretPlaces(name)];
  const mask = (whole: string, before: string, secret: string, at = 0, all = ""): string => {
    // A switch may end a call, as in `update(must_change_password: false)`.
    const word = secret.replace(/\b[)\]}]+[,;]?$/, "");
    if (isSwitch.test(word) || /^none$/i.test(word) || isCode.test(secret)) return whole;
    // A number after "token" is a fencing token.
    if (/^\d+\W*$/.test(secret) && /token/i.test(before)) return whole;
    if ((isSource || name.endsWith(".json")) && isLabel.test(secret)) return whole;
    if (isSource && isPlainToken(all.slice(Math.max(0, at - 80), at) + before, secret))
      return whole;
    return before + maskFound(secret);
  };
  const patterns = isSource ? anywhere : [...anywhere, ...outsidePrograms];
  const inText = (part: string): string => {
    const masked = patterns.reduce((rest, pattern) => rest.replace(pattern, mask), part);
    return hideSecrets(masked, places);
  };
  // A key that is just `token` belongs to a lock operation, or holds an expression.
  const inValue = (key: string, part: string): string =>
    isSecretField(key) && key !== "token" && /^[^$]+$/.test(part) && !part.includes("***")
      ? hideInField(key, mask(part, "", part))
      : hideInField(key, inText(part));

  const redacted = inText(text);
  if (
    /\.ya?ml$/.test(name) &&
    parseAllDocuments(text, failsafe).every(({ errors }) => errors.length === 0)
  )
    return mapScalars(text, inValue).replace(/#.*/g, inText);
  if (redacted === text || !/\.jsonl?$/.test(name)) return redacted;
  const revive = (key: string, part: unknown) =>
    typeof part === "string" ? inValue(key, part) : part;
  const [revived, inPlace] = [parseJson(text, revive), parseJson(redacted)];
  if (revived === undefined || isDeepStrictEqual(revived, inPlace)) return redacted;
  return JSON.stringify(revived, null, name.endsWith(".json") ? 2 : 0);
}

/** Whether `value` is only words, and follows a name such as `token`. A random string has digits, or cannot be pronounced. */
function isPlainToken(before: string, value: string): boolean {
  const [name] = beforeToken.exec(before) ?? [];
  if (name === undefined || /pass|pwd|secret|private|\b[sr]k[_-]/i.test(`${name} ${value}`))
    return false;
  return value
    .split(/[-_.: ]|(?<=[a-z]{2})(?=[A-Z][a-z]{2})/)
    .every((word) => /^([A-Z]?[a-z]{0,14}|[A-Z]{1,14})$/.test(word) && !/[^aeiouy]{5}/i.test(word));
}

function parseJson(...input: Parameters<typeof JSON.parse>): unknown {
  try {
    return JSON.parse(...input);
  } catch {
    return undefined; // not JSON
  }
}

/** The key of a scalar, the flag before it in a list, or the `name` next to its `value`. Empty if there is none. */
function keyOf(value: string, place: unknown, path: readonly unknown[]): string {
  const [owner, parent] = [path.at(-2), path.at(-1)];
  if (isPair(parent)) {
    const key = String(parent.key);
    if (key === "value" && isMap(owner)) return String(owner.get("name") ?? key);
    return secretReference.test(key) ? "" : key;
  }
  const before = isSeq(parent) ? String(parent.items[Number(place) - 1]) : "";
  return /^--[\w-]+$/.test(before) && !value.startsWith("-") ? before : "";
}

/** Whether a scalar with these ancestors is a value of a Kubernetes Secret, or the copy of them that `kubectl apply` adds. */
function isSecretData(path: readonly unknown[]): boolean {
  const at = path.findLastIndex((node) => isMap(node) && node.get("kind") === "Secret");
  const keys = path
    .slice(at)
    .filter(isPair)
    .map(({ key }) => String(key));
  return at >= 0 && /^(data|stringData) \S+$|last-applied-configuration$/.test(keys.join(" "));
}

/** A kustomization has the values of its Secrets as `KEY=VALUE`. */
function isGeneratedSecret(path: readonly unknown[]): boolean {
  return String(path.filter(isPair).map(({ key }) => key)) === "secretGenerator,literals";
}

/** Changes each scalar of a YAML file, and no other text. The values of Kubernetes Secrets are always masked. */
function mapScalars(text: string, change: (key: string, value: string) => string): string {
  const changes = new Set<Scalar>();
  for (const document of parseAllDocuments(text, failsafe))
    visit(document, (place, node, path) => {
      const scalar = isAlias(node) ? node.resolve(document) : node;
      if (!isScalar(scalar)) return;
      const value = String(scalar.value);
      const isLiteral = place !== "key" && !helmExpression.test(value);
      const isWhole =
        isLiteral && !isSwitch.test(value) && (isSecretValue(value) || isSecretData(path));
      const rest = isGeneratedSecret(path) ? value.replace(/=.*/s, "=***") : value;
      const changed = isWhole ? "***" : change(isLiteral ? keyOf(value, place, path) : "", rest);
      if (changed !== value) changes.add(Object.assign(scalar, { value: changed }));
    });
  const lastFirst = [...changes].sort((a, b) => (b.range?.[0] ?? 0) - (a.range?.[0] ?? 0));
  return lastFirst.reduce((rest, { range, value }) => {
    const [from = 0, to = 0] = range ?? [];
    // The scalar keeps its style, unless the mask would then be an alias.
    const styled = change("", rest.slice(from, to));
    const { contents } = parseDocument(styled, failsafe);
    const quoted = JSON.stringify(value) + (/\s*$/.exec(styled)?.[0] ?? "");
    const isSame = isScalar(contents) && contents.value === value;
    return rest.slice(0, from) + (isSame ? styled : quoted) + rest.slice(to);
  }, text);
}
