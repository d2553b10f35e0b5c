import { existsSync } from "node:fs";
import { environment } from "../utilities/environment.ts";
import { learnGuesses, randomWord } from "./guess-secrets.ts";
import { isPublicName, isSecretField, isSecretName, mayBeSecretName } from "./secret-names.ts";
import { addWeakSecret, learnSecret, urlPasswords } from "./secrets.ts";

/** Such as the value of `SORT_KEY`. */
const isIdentifier = /^[a-z]+([_.:-][a-z]*|[A-Z][a-z]+)*$/;
/** Has letters and a digit, and is no URL, duration or mode. */
const isPhrase = /^(?=.*\d)(?=.*[a-z]{3})[^/]{8,}$/i;

/**
 * Masks the secrets in a variable from now on. In a variable of the project, a random word counts under any name. The shell has
 * many such words that are harmless, such as the name of the host.
 */
export function learnVariable(name: string, value: string, isOfProject = false): void {
  urlPasswords(value).forEach(learnSecret);
  learnGuesses(value);
  if (isPath(value)) return;
  if (isSecretName(name)) {
    (isSecretField(name) || !isIdentifier.test(value) ? learnSecret : addWeakSecret)(value);
    return;
  }
  const isDoubtful = mayBeSecretName(name);
  if (!isDoubtful && (!isOfProject || isPublicName(name))) return;
  const words = value.match(randomWord) ?? [];
  // Of a URL or a list of flags, only the random words are secret.
  const isWhole = words[0] ? /^[\w+/=.-]+$/.test(value) : isDoubtful && isPhrase.test(value);
  (isWhole ? [value] : words).forEach(learnSecret);
}

/** The place of a key is no secret. A key in base64 can start with a slash too. */
export function isPath(value: string): boolean {
  return (
    /^[.~]*(\/[\w.-]+)+\/?$/.test(value) && (value.search(randomWord) < 0 || existsSync(value))
  );
}

/** Call this before a user's program inherits the environment. */
export function learnEnvironment(): void {
  for (const [name, value = ""] of Object.entries(environment())) learnVariable(name, value);
}
