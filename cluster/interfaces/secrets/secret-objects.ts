// Learns the values of Kubernetes Secrets, so that output and stored files mask them.
import type { KubernetesObject } from "../kubernetes.ts";
import { addToken } from "./mask-data.ts";
import { fieldNames, mayBeSecretName } from "./secret-names.ts";
import {
  addWeakSecret,
  isName,
  isSwitch,
  learnSecret,
  secretForms,
  urlPasswords,
} from "./secrets.ts";

/** Secrets also hold the public parts of a connection. */
const publicKey = /(^|[-_.])(user(name)?|host(name)?|port|db(name)?|database|name(space)?)$/i;
const passwordInFile = new RegExp(
  String.raw`(?:${fieldNames}|pass|pwd|key|auth)["']?[ \t]*[ :=][ \t]*["']?([^\s"',;]+)`,
  "gi",
);
/** Such as `CONFIRMED` or `eu-west-1`. A custom check may compare a response with it, so it stays in the raw history. */
const settingValue = /^([A-Z_]+|[A-Z]?[a-z._-]+)\d?$/;
/** A shorter line of a configuration file, such as `enabled: true`, also occurs in other files. */
const lineLengthMin = 24;

/** The whole values, including those that are too common to be masked everywhere. */
const values = new Set<string>();

export function isSecretValue(text: string): boolean {
  return values.has(text.trim()) && !isName(text.trim());
}

/** Masks each value of a Secret that is a whole string or line in a chart's file. The file need not be valid YAML. */
export function hideSecretValues(text: string): string {
  return text
    .replace(/(?<=["'])[^"'\n]+(?=["'])/g, (found) => (isSecretValue(found) ? "***" : found))
    .replace(/(?<=^|: )\S+(?= *$| +#)/gm, (found) => (isSecretValue(found) ? '"***"' : found));
}

/** Masks the values of a Secret from now on, and ignores other objects. A word or a name is masked only where it is written as a password. */
export function learnSecretObject({ kind, data, stringData }: KubernetesObject): void {
  if (kind !== "Secret") return;
  for (const [key, value] of Object.entries(stringData ?? {})) learnValue(key, String(value ?? ""));
  for (const [key, value] of Object.entries(data ?? {})) {
    const encoded = String(value ?? "");
    addToken(encoded);
    if (encoded !== "") values.add(encoded);
    learnValue(key, Buffer.from(encoded, "base64").toString());
  }
}

function learnValue(key: string, whole: string): void {
  // `echo password | base64` adds a newline.
  const value = whole.trim();
  const isNamed = mayBeSecretName(key.replaceAll(/[-.]/g, "_"));
  if (!isNamed && publicKey.test(key) && /^([\d.]+|(?!(.*\d){5})[\w.-]+)$/.test(value)) {
    addWeakSecret(value);
    return;
  }
  if (value.length > 2 && !isSwitch.test(value)) values.add(value);
  urlPasswords(value).forEach(learnPassword);
  for (const [, password = ""] of value.matchAll(passwordInFile)) learnPassword(password);
  if (value.includes("\n")) {
    for (const line of value.split("\n").map((one) => one.trim()))
      if (line.length >= lineLengthMin || /^(?=.*\d)[\w+/:-]{8,}=*$/.test(line)) addToken(line);
  } else if (settingValue.test(value) && !isNamed) learnSecret(value);
  else learnPassword(value);
}

/** Unlike other secrets, the values of Secrets stay out of the raw history too. */
function learnPassword(value: string): void {
  learnSecret(value);
  if (secretForms.has(value)) addToken(value);
}
