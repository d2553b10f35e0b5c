import { readFileSync } from "node:fs";
import { randomWord } from "../interfaces/secrets/guess-secrets.ts";
import { isPublicName, mayBeSecretName } from "../interfaces/secrets/secret-names.ts";
import { hideSecrets } from "../interfaces/secrets/secrets.ts";
import type { UsedEnvironment } from "../interfaces/system.ts";
import { environment } from "../interfaces/utilities/environment.ts";
import { isSecret, redactFile } from "./archive/redact.ts";
import type { SystemFile } from "./system-file.ts";
import { secretsUsedIn } from "./system-secrets.ts";

// Commands end up in CI logs and chats, and a value that is withheld only has to be exported. So this file withholds more
// than a run's stored files do.

const switchOrVersion = /^(|yes|no|true|false|v?\d{1,3}(\.\d{1,3}){0,2})$/;
/** The user and password of a URL, or of a DSN such as `me:pw@tcp(db)/shop`. */
const login = /(?<=:\/\/)\S+(?=@(?!sha256:))|^[^\s:/]+:(?!\/\/)\S+(?=@(?!sha256:))/g;

/** The variables that a system's files took from the shell, in the form in which a command may print them. */
export function environmentOf({ variables, text, parts }: SystemFile): UsedEnvironment {
  const settings = parts.filter(({ holds }) => holds === "yaml" || holds === "variables");
  const shown = (name: string, value: string): string | null => {
    if (switchOrVersion.test(value)) return isSecret(name, value) ? null : value;
    const isPassword = settings.some(({ path }) => usesAsPassword(path, name));
    return isPassword || mayBeSecretName(name) ? null : masked(name, value);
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
    ([, key = "", used, at]) => used === name && (at !== undefined || mayBeSecretName(key)),
  );
}

function masked(name: string, value: string): string | null {
  const rest = redactFile("", hideSecrets(value).replace(login, "***")).replace(
    /\b(\w+)=[^\s&;]+/g,
    (pair, key: string) => (mayBeSecretName(key) ? `${key}=***` : pair),
  );
  const shown = isPublicName(name) ? rest : rest.replace(randomWord, "***");
  // Not every shell can quote a line break in a command of one line.
  return shown === "***" || /\p{Cc}/u.test(shown) ? null : shown;
}
