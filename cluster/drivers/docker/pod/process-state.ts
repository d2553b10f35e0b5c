import { readFile } from "node:fs/promises";
import type { Container } from "./pod-software.ts";

/**
 * Asks the kernel if the container runs on this machine as `pid`, and otherwise the engine. The kernel is independent evidence
 * of a pause, and is cheap enough to poll for many nodes.
 */
export async function processState(
  container: Container,
  pid: number | null,
): Promise<"running" | "paused" | "gone"> {
  // The process may have exited, or the cgroups may not be visible here.
  const freezer = pid === null ? null : await readFreezer(container, pid).catch(() => null);
  if (freezer !== null) return /^(FROZEN|frozen 1)$/m.test(freezer) ? "paused" : "running";
  const { Paused, Running } = (await container.inspect()).State;
  return Paused ? "paused" : Running ? "running" : "gone";
}

async function readFreezer({ id }: Container, pid: number): Promise<string | null> {
  const cgroups = await readFile(`/proc/${pid}/cgroup`, "utf8");
  const [v1, v2] = [/:freezer:(.*)/, /^0::(.*)/m].map((line) => line.exec(cgroups)?.[1]);
  const file = v1 === undefined ? `${v2}/cgroup.events` : `/freezer${v1}/freezer.state`;
  return file.includes(id) ? readFile(`/sys/fs/cgroup${file}`, "utf8") : null;
}
