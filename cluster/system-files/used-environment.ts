import { readFileSync } from "node:fs";
import { hideSecrets } from "../interfaces/secrets/secrets.ts";
import type { UsedEnvironment } from "../interfaces/subject.ts";
import { environment } from "../interfaces/utilities/environment.ts";
import { isSecret, redactFile } from "./archive/redact.ts";
import type { System } from "./system.ts";
import { isSecretName, secretsUsedIn } from "./system-secrets.ts";

// Commands end up in CI logs and chats, and a value that is withheld only has to be exported. So this file withholds more
// than a run's stored files do.

const sensitiveName =
  /passw|secret|token|credential|(^|_)(pass|pwd?)_|(api|access|private)_?key|(pass|pwd?|pin|keys?|auth|salt|sig|signature|cookie|webhook)\d*$/i;
const switchOrVersion = /^(|yes|no|true|false|v?\d{1,3}(\.\d{1,3}){0,2})$/;
/** The user and password of a URL, or of a DSN such as `me:pw@tcp(db)/shop`. */
const login = /(?<=:\/\/)\S+(?=@(?!sha256:))|^[^\s:/]+:(?!\/\/)\S+(?=@(?!sha256:))/g;
const randomWord = /\b(?=[a-z_]*\d)\w{20,}|\b[\da-f]{8}(-[\da-f]{4}){4}[\da-f]{8}\b/gi;
/** The random words in these variables are hashes. */
const versionName = /(^|_)(TAG|IMAGE|VERSION|COMMIT|SHA)(_|$)/i;

/** The variables that a system's files took from the shell, in the form in which a command may print them. */
export function environmentOf({ variables, text, parts }: System): UsedEnvironment {
  const settings = parts.filter(({ holds }) => holds === "yaml" || holds === "variables");
  const shown = (name: string, value: string): string | null => {
    if (switchOrVersion.test(value)) return isSecret(name, value) ? null : value;
    const isPassword = settings.some(({ path }) => usesAsPassword(path, name));
    return isPassword || isSecretName(name) || sensitiveName.test(name)
      ? null
      : masked(name, value);
  };
  const declared = new Set(secretsUsedIn(text));
  return Object.fromEntries(
    [...variables.keys(), ...declared]
      .filter((name) => environment()[name] !== undefined)
      .map((name) => [name, declared.has(name) ? null : shown(name, variables.get(name) ?? "")]),
  );
}

/** Finds uses such as `PASSWORD: ${NAME}`, `--requirepass $NAME` and `me:${NAME}@db`, whose values may be too short to be masked. */
function usesAsPassword(file: string, name: string): boolean {
  const uses = /\b(\w+)[\s"',:=-]+\$\{?(\w+)(?:[^\s@$}]*\})?(@(?!sha256:))?/g;
  return [...readFileSync(file, "utf8").matchAll(uses)].some(
    ([, key = "", used, at]) => used === name && (at !== undefined || sensitiveName.test(key)),
  );
}

function masked(name: string, value: string): string | null {
  const rest = redactFile("", hideSecrets(value).replace(login, "***")).replace(
    /\b(\w+)=[^\s&;]+/g,
    (pair, key: string) => (sensitiveName.test(key) ? `${key}=***` : pair),
  );
  const shown = versionName.test(name) ? rest : rest.replace(randomWord, "***");
  // Not every shell can quote a line break in a command of one line.
  return shown === "***" || /\p{Cc}/u.test(shown) ? null : shown;
}
