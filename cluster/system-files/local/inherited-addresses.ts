import { relative } from "node:path";
import { environment } from "../../interfaces/utilities/environment.ts";
import { envFilesNear, variablesInEnvFile } from "../surrounding-secrets.ts";

/**
 * Lists the servers that the shell and the `.env` files name to an application in `folder`. The system file replaces the
 * shell's values of `overridden`, but an application may prefer those of its own file.
 */
export function inheritedAddresses(folder: string, overridden: readonly string[]): string[] {
  const shell = Object.entries(environment()).filter(([name]) => !overridden.includes(name));
  const files = envFilesNear(folder).map(
    (file) => [relative(folder, file), variablesInEnvFile(file)] as const,
  );
  const lines = [["the environment", shell] as const, ...files].flatMap(([source, variables]) =>
    variables.flatMap(([name, value = ""]) => {
      const address = addressIn(name, value);
      return address ? [`${name} in ${source}: ${address}`] : [];
    }),
  );
  return [...new Set(lines)];
}

/** Only the host and the port, because the rest of a value may be a secret. */
function addressIn(name: string, value: string): string | undefined {
  const [, scheme, server] = /(\w+:\/\/)(?:.*@)?([^/?;\s]*)/.exec(value) ?? [];
  if (scheme) return scheme + server;
  const inText = /\b(?:host|server|data source)=([^;\s]+)|tcp\((.+?)\)|^([\w.-]+:\d{2,5})(?:,|$)/i;
  const isHost = /(HOSTS?|_(ADDR|ADDRESS|SERVER|ENDPOINT|HOSTNAME))$/i.test(name);
  return inText.exec(value)?.slice(1).find(Boolean) ?? (isHost ? value : undefined);
}
