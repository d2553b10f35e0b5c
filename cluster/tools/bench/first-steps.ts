import { randomUUID } from "node:crypto";
import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { execa } from "execa";

export const firstSteps: Readonly<Record<string, (root: string) => [string, string[]]>> = {
  ci: () => ["npm", ["ci"]],
  demo: (root) => ["node", [join(root, "cluster/cli/whitewater.mjs"), "demo"]],
  start: () => ["npm", ["start", "--", "--driver", "docker", "--seed", "1"]],
};

/** Times the steps in milliseconds, in a fresh clone of the checkout's last commit. The demo alone uses the checkout's build. */
export async function timeFirstSteps(
  checkout: string,
  rows: readonly string[],
  signal: AbortSignal,
): Promise<Record<string, number>> {
  const isFresh = rows.some((row) => row !== "demo");
  const cwd = await mkdtemp(join(tmpdir(), "whitewater-start-"));
  const prefix = `bench-${randomUUID()}`;
  const tookMs: Record<string, number> = {};
  try {
    if (isFresh) await cloneWithoutImages(checkout, cwd, prefix);
    for (const [row, commandIn] of Object.entries(firstSteps)) {
      if (row === "ci" ? !isFresh : !rows.includes(row)) continue;
      signal.throwIfAborted();
      const { durationMs } = await execa(...commandIn(isFresh ? cwd : checkout), { cwd });
      tookMs[row] = Math.round(durationMs);
    }
    return tookMs;
  } finally {
    await rm(cwd, { recursive: true, force: true });
    if (rows.includes("start")) await removeImages(prefix);
  }
}

/** Other names hide the machine's images and cached build steps from the clone, so that none has to be deleted. */
async function cloneWithoutImages(checkout: string, clone: string, prefix: string): Promise<void> {
  await execa("git", ["clone", checkout, clone]);
  for (const kind of ["base", "node"]) {
    const file = join(clone, `cluster/drivers/docker/engine/${kind}-image.ts`);
    const text = (await readFile(file, "utf8")).replace(`whitewater-${kind}:`, `${prefix}-$&`);
    if (!text.includes(prefix)) throw new Error(`${file} does not name the ${kind} image`);
    await writeFile(file, text.replace(/^RUN /m, `RUN : ${prefix}; `));
  }
}

async function removeImages(prefix: string): Promise<void> {
  const list = ["images", "--format={{.Repository}}:{{.Tag}}", `${prefix}-*`];
  const { stdout: names } = await execa("docker", list, { lines: true });
  if (names.length > 0) await execa("docker", ["rmi", ...names]);
}
