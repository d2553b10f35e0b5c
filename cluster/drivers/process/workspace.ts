import { existsSync } from "node:fs";
import { mkdtemp, readdir, readFile, rename, rm, writeFile } from "node:fs/promises";
import { connect } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Leftover } from "../leftover.ts";
import { currentOwner, judgeOwner, type Owner, processStartTime } from "../run-owner.ts";

const prefix = "whitewater-process-";
const ownerFile = "owner.json";

/** Creates a temporary folder that records its owner, so that a later start can identify abandoned folders. */
export async function createWorkspace(run: string): Promise<string> {
  const unnamed = await mkdtemp(join(tmpdir(), "whitewater-new-"));
  await writeFile(join(unnamed, ownerFile), JSON.stringify({ ...currentOwner(), run }));
  // Rename it only once the owner is recorded, so that no other start sees a folder without an owner.
  const workspace = unnamed.replace("whitewater-new-", prefix);
  await rename(unnamed, workspace);
  return workspace;
}

/** The socket for stopping nodes that outlive their run. It exists only if nodes were kept. */
export function keptSocket(workspace: string): string {
  return join(workspace, "kept");
}

/** Removes the folders of orchestrators that have ended; never one whose nodes are alive. */
export async function removeDeadWorkspaces(): Promise<void> {
  for (const { state, remove } of await findWorkspaces()) {
    if (state === "gone") await remove();
  }
}

/** The folders of all runs that are in progress, were killed, or have left their nodes running. */
export async function findWorkspaces(): Promise<Leftover[]> {
  const self = currentOwner();
  const found: Leftover[] = [];
  for (const name of await readdir(tmpdir())) {
    if (!name.startsWith(prefix)) continue;
    const folder = join(tmpdir(), name);
    // Skip a folder that was removed meanwhile or is unreadable.
    const owner: (Owner & { run?: string }) | null = await readFile(join(folder, ownerFile), "utf8")
      .then(JSON.parse)
      .catch(() => null);
    if (owner === null) continue;
    const fate = judgeOwner(owner, self, processStartTime);
    found.push({
      run: owner.run ?? "",
      // Check this last: an orchestrator that is gone by now has already marked any nodes that it keeps.
      state: existsSync(keptSocket(folder)) ? "kept" : fate,
      pid: owner.pid,
      remove: () => removeWorkspace(folder),
    });
  }
  return found;
}

async function removeWorkspace(folder: string): Promise<unknown[]> {
  await endKept(keptSocket(folder));
  // Nodes that are exiting may still write.
  const removed = rm(folder, { recursive: true, force: true, maxRetries: 5 });
  return removed.then(
    () => [],
    (error: unknown) => [error],
  );
}

/** Stops the kept nodes, and resolves when nothing listens on the socket. */
function endKept(socket: string): Promise<void> {
  return new Promise((resolve) => {
    const connection = connect(socket, () => connection.write("end"));
    connection.on("error", () => connection.destroy()); // no listener; "close" follows
    connection.on("close", () => resolve());
  });
}
