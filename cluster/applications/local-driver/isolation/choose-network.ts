import type { Creation } from "../../../drivers/real-cluster.ts";
import type { BootOptions } from "../../../interfaces/control.ts";
import { ClusterError } from "../../../interfaces/errors.ts";
import type { LocalApplication } from "../../../interfaces/local-application.ts";
import { environment } from "../../../interfaces/utilities/environment.ts";
import { createNamespace, type Network, openNetwork } from "./namespace.ts";

const permission = "WHITEWATER_ALLOW_UNISOLATED";

/** Isolates the application unless its file opens the network. Where that is impossible, only the user can let it start. */
export async function chooseNetwork(
  application: LocalApplication,
  { workspace, onProgress }: Pick<BootOptions, "onProgress"> & { readonly workspace: string },
  creation: Creation,
): Promise<Network> {
  if (application.hasOpenNetwork) return openNetwork;
  const network = await createNamespace(application, workspace, creation);
  if (typeof network !== "string") return network;
  const found = [...new Set(application.inheritedAddresses().map(({ text }) => `  ${text}`))];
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
