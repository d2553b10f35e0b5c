import type { KubernetesObject } from "./kubernetes.ts";
import { addSecret, addWeakSecret, learnSecret, learnUrlPasswords } from "./secrets.ts";

/** Secrets also hold the public parts of a connection. */
const publicKey = /(^|[-_.])(user(name)?|host(name)?|port|db(name)?|database|name(space)?)$/i;
const passwordInFile =
  /(?:pass(?:word|wd|phrase)?|pwd|secret|token|key|auth)["']?[ \t]*[ :=][ \t]*["']?([^\s"',;]+)/gi;
/** A shorter line of a configuration file, such as `enabled: true`, also occurs in other files. */
const lineLengthMin = 24;

/** Masks the values of a Secret from now on, and ignores other objects. A word or a name is masked only where it is written as a password. */
export function learnSecretObject({ kind, data, stringData }: KubernetesObject): void {
  if (kind !== "Secret") return;
  for (const [key, value] of Object.entries(stringData ?? {})) learnValue(key, String(value ?? ""));
  for (const [key, value] of Object.entries(data ?? {})) {
    const encoded = String(value ?? "");
    addSecret(encoded);
    learnValue(key, Buffer.from(encoded, "base64").toString());
  }
}

function learnValue(key: string, whole: string): void {
  // `echo password | base64` adds a newline.
  const value = whole.trim();
  learnUrlPasswords(value);
  for (const [, password = ""] of value.matchAll(passwordInFile)) learnSecret(password);
  if (value.includes("\n")) {
    for (const line of value.split("\n").map((one) => one.trim()))
      if (line.length >= lineLengthMin || /^(?=.*\d)[\w+/:-]{8,}=*$/.test(line)) addSecret(line);
  } else if (publicKey.test(key) && /^([\d.]+|(?!(.*\d){5})[\w.-]+)$/.test(value))
    addWeakSecret(value);
  else learnSecret(value);
}
