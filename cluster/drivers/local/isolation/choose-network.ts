import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { parseEnv } from "node:util";
import type { BootOptions } from "../../../interfaces/control.ts";
import { ClusterError } from "../../../interfaces/errors.ts";
import type { LocalApplication } from "../../../interfaces/local-application.ts";
import { environment } from "../../../interfaces/utilities/environment.ts";
import type { Creation } from "../../real-cluster.ts";
import { createNamespace, type Network, openNetwork } from "./namespace.ts";

const permission = "WHITEWATER_ALLOW_UNISOLATED";

/** Isolates the application unless its file opens the network. Where that is impossible, only the user can let it start. */
export async function chooseNetwork(
  application: LocalApplication,
  { workspace, onProgress }: Pick<BootOptions, "onProgress"> & { readonly workspace: string },
  creation: Creation,
): Promise<Network> {
  if (application.hasOpenNetwork) return openNetwork;
  const network = await createNamespace(Object.values(application.stores), workspace, creation);
  if (typeof network !== "string") return network;
  const found = inheritedAddresses(application);
  const lines = [
    `this machine cannot isolate the application (${network.replace(/\s+/g, " ").trim()}).`,
    "The application and its setup can reach every server that their settings name.",
    ...(found[0] ? ["Your environment and .env files have these addresses:", ...found] : []),
  ];
  if (environment()[permission] === "1") {
    onProgress(`warning: ${lines.join("\n  ")}`);
    return openNetwork;
  }
  const advice = `Nothing was started. If no setting names a server with real data, set ${permission}=1`;
  throw new ClusterError("E_UNSUPPORTED", [...lines, advice].join("\n  "));
}

/** Prints only hosts and ports, because the rest of a value may be a secret. */
function inheritedAddresses({ folder, variables }: LocalApplication): string[] {
  const files = readdirSync(folder, { withFileTypes: true })
    .filter((entry) => /^\.env(\.|$)/.test(entry.name) && !entry.isDirectory())
    .map(({ name }) => [name, parseEnv(readFileSync(join(folder, name), "utf8"))] as const);
  return [["the environment", environment()] as const, ...files].flatMap(([source, values]) =>
    Object.entries(values).flatMap(([name, value = ""]) => {
      // The system file replaces the shell's value, but an application may prefer that of its own file.
      if (source === "the environment" && variables.includes(name)) return [];
      const address = addressIn(name, value);
      return address ? [`  ${name} in ${source}: ${address}`] : [];
    }),
  );
}

function addressIn(name: string, value: string): string | undefined {
  const [, scheme, server] = /(\w+:\/\/)(?:.*@)?([^/?\s]*)/.exec(value) ?? [];
  if (scheme) return scheme + server;
  const inText = /\b(?:host|server|data source)=([^;\s]+)|tcp\((.+?)\)|^([\w.-]+:\d{2,5})(?:,|$)/i;
  const isHost = /(HOSTS?|_(ADDR|ADDRESS|SERVER|ENDPOINT|HOSTNAME))$/i.test(name);
  return inText.exec(value)?.slice(1).find(Boolean) ?? (isHost ? value : undefined);
}
