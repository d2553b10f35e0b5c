import { text } from "node:stream/consumers";
import type { Container } from "./pod-software.ts";

export type Owner = { readonly uid: number; readonly gid: number };

/** The ids of the user as which a container runs. It need not have started. */
export async function userOf(container: Container): Promise<Owner> {
  const [user = ""] = ((await container.inspect()).Config.User || "0").split(":");
  // A tar archive of one file has that file's text unchanged, between null bytes.
  const archive = await container.getArchive({ path: "/etc/passwd" }).then(text, () => "");
  const entries = archive.split(/[\n\0]/).map((line) => line.split(":"));
  const [, , uid = user, gid = 0] = entries.find(([name, , id]) => [name, id].includes(user)) ?? [];
  return { uid: Number(uid) || 0, gid: Number(gid) };
}
