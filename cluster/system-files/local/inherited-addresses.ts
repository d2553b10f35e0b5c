import { relative } from "node:path";
import type { InheritedAddress } from "../../interfaces/local-application.ts";
import { environment } from "../../interfaces/utilities/environment.ts";
import { envFilesNear, variablesInEnvFile } from "../surrounding-secrets.ts";

const databaseUrl =
  /\b(postgres|mysql|mariadb|redis|mongodb)[\w+]*:\/\/(?:.*@)?\[?([^/?]+?)\]?(?::(\d+))?(?:(\/[\w-]+)|\/?(?:\?|$))/;
const usualPorts = { postgres: 5432, mysql: 3306, mariadb: 3306, redis: 6379, mongodb: 27017 };

/** The servers that the shell and the `.env` files name to an application in `folder`, unless the system file's `env` replaces them. */
export function inheritedAddresses(
  folder: string,
  env: Readonly<Record<string, unknown>>,
): InheritedAddress[] {
  const files = envFilesNear(folder).map(
    (file) => [relative(folder, file), variablesInEnvFile(file)] as const,
  );
  const sources = [["the environment", Object.entries(environment())] as const, ...files];
  const own = Object.values(env).map((value) => /[^/](\/[\w-]+)/.exec(String(value))?.[1]);
  // A URL without a path means the server's default database.
  const avoidsDefault = (kind: unknown) =>
    Object.values(env).some((value) => {
      const [, ownKind, , , path = "/0"] = databaseUrl.exec(String(value)) ?? [];
      return ownKind === kind && path !== "/0";
    });
  return sources.flatMap(([source, variables]) =>
    variables.flatMap(([name, value = ""]) => {
      const address = addressIn(name, value);
      if (!address || name in env) return [];
      const [, kind, host, port, path] = databaseUrl.exec(value) ?? [];
      const otherDatabase =
        host && (path ? !own.includes(path) : avoidsDefault(kind))
          ? { host, port: Number(port ?? usualPorts[kind as keyof typeof usualPorts]) }
          : null;
      return { text: `${name} in ${source}: ${address}`, otherDatabase };
    }),
  );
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
