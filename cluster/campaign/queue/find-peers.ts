import type { Redis as Client } from "ioredis";
import { projectVersion } from "../../interfaces/utilities/project.ts";
import { queueError, type Redis } from "./open-redis.ts";
import { type Kind, prefix } from "./queued-run.ts";

export type Peers = { readonly workers: readonly Kind[]; readonly campaigns: readonly Kind[] };

/**
 * Lists the connected peers by their BullMQ connection names, so a killed peer disappears at once. Null if Redis does not list
 * its clients, as on some managed services.
 */
export async function findPeers(client: Client): Promise<Peers | null> {
  const list = await client.client("LIST").catch((error: Error) => {
    if (error.name === "ReplyError") return null;
    throw error;
  });
  return typeof list === "string" ? readPeers(list, client.options.db ?? 0) : null;
}

function readPeers(list: string, database: number): Peers {
  const workers: Kind[] = [];
  const campaigns: Kind[] = [];
  for (const line of list.split("\n")) {
    const [, name = ""] = / name=(\S*)/.exec(line) ?? [];
    const [own, queue = "", role] = name.split(":");
    if (own !== prefix || !line.includes(` db=${database} `)) continue;
    const decoded = Buffer.from(queue, "base64").toString();
    const at = decoded.lastIndexOf("-");
    const kind = { version: decoded.slice(0, at), driver: decoded.slice(at + 1) };
    if (role === "w") workers.push(kind);
    else if (role === "qe") campaigns.push(kind);
  }
  return { workers, campaigns };
}

/** Throws if all `others` have another version, because both sides would wait forever. */
export function rejectOtherVersions(
  { address }: Redis,
  peers: Peers | null,
  others: keyof Peers,
): void {
  const versions = otherVersions(peers?.[others] ?? []);
  if (versions === null) return;
  throw queueError(
    `the ${others} at ${address.shown} use Whitewater ${versions}, but this machine has ${projectVersion}. Install the same version on all machines`,
  );
}

/** The versions of `peers` if none matches this version. Null if one matches or there are no peers. */
export function otherVersions(peers: readonly Kind[]): string | null {
  const versions = new Set(peers.map(({ version }) => version));
  return versions.size === 0 || versions.has(projectVersion) ? null : [...versions].join(", ");
}
