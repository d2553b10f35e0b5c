import { createRng } from "../../../interfaces/utilities/rng.ts";
import type { Engine } from "../engine/engine.ts";
import { runOnce } from "../engine/run-once.ts";
import { createDisk, type DiskPlan } from "./create-disk.ts";
import { NodeDisk } from "./node-disk.ts";

/** Creates a small disk, writes to it as a node does, and cuts its power. Returns why that failed, or null. The caller removes what has `labels`. */
export async function tryDisk(
  engine: Engine,
  options: Pick<DiskPlan, "name" | "image" | "labels" | "hasFuse">,
): Promise<string | null> {
  const { SecurityOptions: security } = await engine.info();
  const isRootless = (security as string[] | null)?.some((name) =>
    /name=(rootless|userns)/.test(name),
  );
  if (isRootless === true) return "the engine is rootless or remaps user ids";
  const detachers: DiskPlan["detachers"] = [];
  const plan = { ...options, node: "the test", bytes: 32 * 2 ** 20, owner: null, detachers };
  const noNode = { kill: async () => undefined, allowExit: () => undefined };
  try {
    const parts = await createDisk(engine, plan);
    const disk = new NodeDisk(engine, plan, parts, noNode, createRng(0));
    // Docker Desktop may rewrite the path that this volume binds.
    const host = { Binds: [`${parts.dataVolume}:/data`] };
    const problem = await runOnce(engine, { ...options, host, command: ["touch", "/data/test"] });
    if (problem !== null) return `a node cannot write to its disk: ${problem}`;
    if (!(await disk.sync())) return "a node's writes do not reach its disk";
    // A `sync` elsewhere on the machine can save the write at the last moment.
    for (let attempts = 0; attempts < 3; attempts++) {
      await disk.losePower("none");
      if ((await disk.counters()).powerLosses === 1) return null;
    }
    return "an unsynced write survived a power loss";
  } catch (error) {
    return error instanceof Error ? error.message : String(error);
  } finally {
    for (const detach of detachers) detach();
  }
}
