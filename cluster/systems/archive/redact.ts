import { isPair, isScalar, parseDocument, visit } from "yaml";
import { addSecret, hideSecrets } from "../../interfaces/secrets.ts";

// A run masks the secrets that it knows by value. Files that get published are also searched for text that looks like one.

const names =
  "(?:pass(?:word|wd|phrase)|[_-]pass|[_-]pwd|secret|(?<!cluster[_-])token|(?:api|access|private|secret)[_-]?key|authorization|cookie)";
const secretKey = new RegExp(`${names}$`, "i");
const scheme = "(?:(?:Basic|Bearer|Token) )?";
/** Does not start like a variable, an expression or the rest of a string concatenation. */
const start = String.raw`[^\s"'\`\\$%{}()[\]<|>+,;:.=*-]`;
const value = String.raw`(${start}[^\s"'\`\\]*)`;
/** It is escaped in JSON that a log line quotes. */
const quote = String.raw`\\?["']`;

/** In each pattern, the first group stays and the second is the secret. */
const anywhere = [
  /(:\/\/[^\s:/@]*:)([^\s/@${%][^\s/@]*)(?=@)/g,
  /(https?:\/\/)([\w-]{16,})(?=@)/g,
  /(\b(?:Basic|Bearer) )(?![a-z]+\b)([\w.~+/=-]{8,})/g,
  /()\b(gh[pousr]_\w{20,}|AKIA[A-Z\d]{16}|xox[abp]-[\w-]{10,}|eyJ[\w-]{8,}\.[\w-]{8,}\.[\w-]+)/g,
  /()(-----BEGIN [A-Z ]*PRIVATE KEY-----[^-]*(?:-----END [A-Z ]*-----)?)/g,
  new RegExp(String.raw`([?&][\w-]{0,30}${names}=)(\w[^\s"'&#\\]*)`, "gi"),
  new RegExp(
    String.raw`((?:${names}(?:${quote})?[ \t]*(?::|:?=)|password |identified by)[ \t]*${quote}${scheme})(?!Basic |Bearer |Token )(${start}[^"'\n\\]*)(?=${quote})`,
    "gi",
  ),
  new RegExp(
    String.raw`((?:--[\w-]{0,30}${names}[ =]|requirepass |masterauth |auth-pass \S+ )["']?)${value}`,
    "gi",
  ),
];
/** In a program, these would match variables. */
const outsidePrograms = [
  new RegExp(
    String.raw`(${names}[ \t]*[:=][ \t]*${scheme})(?!Basic |Bearer |Token )${value}`,
    "gi",
  ),
  new RegExp(String.raw`(_KEY=["']?|\bENV \w*(?:PASSWORD|SECRET|TOKEN|_KEY) +)${value}`, "g"),
];
const programName =
  /\.(py|[cm]?[jt]sx?|go|rb|php|lua|java|kt|scala|exs?|erl|clj|rs|c|cc|cpp|h|cs)$/;

/** Masks `secret` everywhere from now on, unless it is a word such as `postgres`, which files also use for other things. */
export function learnSecret(secret: string): void {
  if (!/^[a-z]{1,10}$/.test(secret)) addSecret(secret);
}

/** Replaces secrets with `***`, and keeps JSON and YAML valid. `onFound` receives each secret that a pattern found. */
export function redactFile(name: string, text: string, onFound?: (secret: string) => void): string {
  const mask = (whole: string, before: string, secret: string): string => {
    // A number after "token" is a fencing token.
    if (/^(yes|no|true|false|null|none|[01])$/i.test(secret)) return whole;
    if (/^\d+\W*$/.test(secret) && /token/i.test(before)) return whole;
    onFound?.(secret);
    return `${before}***`;
  };
  const patterns = programName.test(name) ? anywhere : [...anywhere, ...outsidePrograms];
  const inText = (part: string): string =>
    hideSecrets(patterns.reduce((rest, pattern) => rest.replace(pattern, mask), part));
  // A key that is just `token` belongs to a lock operation, or holds an expression.
  const inValue = (key: string, part: string): string =>
    secretKey.test(key) && key !== "token" && /^[^$]+$/.test(part) && !part.includes("***")
      ? mask(part, "", part)
      : inText(part);

  const redacted = inText(text);
  if (/\.ya?ml$/.test(name)) return inYaml(text, inValue, inText) ?? redacted;
  if (redacted === text || !/\.jsonl?$/.test(name)) return redacted;
  try {
    const revive = (key: string, part: unknown) =>
      typeof part === "string" ? inValue(key, part) : part;
    return JSON.stringify(JSON.parse(text, revive), null, name.endsWith(".json") ? 2 : 0);
  } catch {
    return redacted;
  }
}

/** Null if the text is not one YAML document. */
function inYaml(
  text: string,
  inValue: (key: string, value: string) => string,
  inComment: (text: string) => string,
): string | null {
  // With every scalar a string, numbers are written back as they were.
  const document = parseDocument(text, { schema: "failsafe" });
  if (document.errors.length > 0) return null;
  let isChanged = false;
  visit(document, {
    Scalar: (place, scalar, path) => {
      const pair = path.at(-1);
      const key = place === "value" && isPair(pair) && isScalar(pair.key) ? pair.key.value : "";
      const redacted = inValue(String(key), String(scalar.value));
      isChanged ||= redacted !== scalar.value;
      scalar.value = redacted;
    },
  });
  return (isChanged ? document.toString({ lineWidth: 0 }) : text).replace(/#.*/g, inComment);
}
