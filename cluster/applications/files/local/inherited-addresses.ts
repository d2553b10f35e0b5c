// A local application inherits the user's shell and `.env` files, which may name servers with real data. This file finds them.
// `otherDatabase` is the server of a variable that names another database than the system file's `env` does.
import { readFileSync } from "node:fs";
import { relative } from "node:path";
import type { InheritedAddress } from "../../../interfaces/local-application.ts";
import type { Address } from "../../../interfaces/node-env.ts";
import { environment } from "../../../interfaces/utilities/environment.ts";
import { envFilesNear, variablesInEnvFile } from "../../../systems/surrounding-secrets.ts";

type Env = Readonly<Record<string, unknown>>;

const databaseUrl =
  /\b(postgres|mysql|mariadb|redis|mongodb)[\w+]*:\/\/(?:.*@)?\[?([^/?]+?)\]?(?::(\d+))?(?:(\/[\w-]+)|\/?(?:\?|$))/;
const usualPorts = { postgres: 5432, mysql: 3306, mariadb: 3306, redis: 6379, mongodb: 27017 };

/** The servers that the shell and the `.env` files name to an application in `folder`, unless the system file's `env` replaces them. */
export function inheritedAddresses(folder: string, env: Env): InheritedAddress[] {
  const files = envFilesNear(folder).map(
    (file) => [relative(folder, file), variablesInEnvFile(file)] as const,
  );
  const sources = [["the environment", Object.entries(environment())] as const, ...files];
  const own = Object.values(env).map(String);
  return sources.flatMap(([source, variables]) => {
    const inherited = new Map(variables.filter(([name]) => !(name in env)));
    return [...inherited].flatMap(([name, value = ""]) => {
      const otherDatabase = otherInUrl(value, own) ?? otherInParts(name, inherited, own);
      const address = addressIn(name, value) ?? (otherDatabase && value);
      return address ? { text: `${name} in ${source}: ${address}`, otherDatabase } : [];
    });
  });
}

/** The `.env` files without the variables that `env` replaces, by path. Some loaders prefer their file to the environment. */
export function editedEnvFiles(folder: string, env: Env): Record<string, string> {
  const edited = envFilesNear(folder).flatMap((file) => {
    const replaced = variablesInEnvFile(file).flatMap(([name, value]) =>
      name in env && !value.includes("\n") ? name : [],
    );
    if (replaced.length === 0) return [];
    const isKept = (line: string) =>
      !replaced.includes(/^\s*(?:export\s+)?([\w.-]+)/.exec(line)?.[1] ?? "");
    return [[file, readFileSync(file, "utf8").split("\n").filter(isKept).join("\n")] as const];
  });
  return Object.fromEntries(edited);
}

/** `own` has the values of the system file's `env`. */
function otherInUrl(url: string, own: readonly string[]): Address | null {
  const [, kind, host, port, path] = databaseUrl.exec(url) ?? [];
  const namesPath = (value: string) => /[^/](\/[\w-]+)/.exec(value)?.[1] === path;
  // A URL without a path means the server's default database.
  const avoidsDefault = (value: string) => {
    const [, ownKind, , , ownPath = "/0"] = databaseUrl.exec(value) ?? [];
    return ownKind === kind && ownPath !== "/0";
  };
  if (!host || (path ? own.some(namesPath) : !own.some(avoidsDefault))) return null;
  return { host, port: Number(port ?? usualPorts[kind as keyof typeof usualPorts]) };
}

/** For a group of variables such as `DB_HOST`, `DB_PORT` and `DB_NAME`. */
function otherInParts(
  name: string,
  variables: ReadonlyMap<string, string | undefined>,
  own: readonly string[],
): Address | null {
  const [, prefix] = /^(.*)(?:NAME|DATABASE|DB)$/.exec(name) ?? [];
  const part = (end: string) => variables.get(`${prefix}${end}`);
  const isOwn = own.some((value) => value.split(/[/?]/).includes(variables.get(name) ?? ""));
  if (!part("PORT") || /USER_?NAME$/.test(name) || isOwn) return null;
  return { host: part("HOST") ?? "localhost", port: Number(part("PORT")) };
}

/** Only the host and the port, because the rest of a value may be a secret. */
function addressIn(name: string, value: string): string | undefined {
  const [, scheme, server] = /(\w+:\/\/)(?:.*@)?([^/?;\s]*)/.exec(value) ?? [];
  if (scheme) return scheme + server;
  const inText = /\b(?:host|server|data source)=([^;\s]+)|tcp\((.+?)\)|^([\w.-]+:\d{2,5})(?:,|$)/i;
  const isHost = /(HOSTS?|_(ADDR|ADDRESS|SERVER|ENDPOINT|HOSTNAME))$/i.test(name);
  return (
    inText.exec(value)?.slice(1).find(Boolean) ?? (isHost ? value.replace(/.*@/, "") : undefined)
  );
}
