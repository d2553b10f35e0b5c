import { join } from "node:path";
import t from "tap";
import { bootLabel, ownerLabels, runLabel } from "../../run-labels.ts";
import { currentOwner } from "../../run-owner.ts";
import { requireEngine } from "../engine/engine.ts";
import { ensureNodeImage } from "../engine/node-image.ts";
import { removeBoot } from "../engine/remove-leftovers.ts";
import { requireDocker } from "../testing/require-docker.ts";
import { tryDisk } from "./try-disk.ts";

t.test("the disk test mounts the volume that nodes use", await requireDocker(), async (t) => {
  const folder = t.testdir();
  const progress = { signal: new AbortController().signal, onProgress: () => undefined };

  /** `device` replaces the path of each bind volume, as on Docker Desktop. */
  async function tryWith(device: string | null): Promise<string | null> {
    const engine = await requireEngine();
    const { id: image } = await ensureNodeImage(engine, {}, progress);
    const create = engine.createVolume.bind(engine);
    t.capture(engine, "createVolume", (options: { DriverOpts?: Record<string, string> }) => {
      const { DriverOpts: own } = options;
      const isRewritten = device !== null && own?.["o"] === "bind";
      return create(isRewritten ? { ...options, DriverOpts: { ...own, device } } : options);
    });
    const name = `whitewater-try-disk-${process.pid}`;
    const labels = { [runLabel]: name, [bootLabel]: name, ...ownerLabels(currentOwner()) };
    return tryDisk(engine, { name, image, labels, hasFuse: false }).finally(() =>
      removeBoot(engine, name),
    );
  }

  t.equal(await tryWith(null), null);
  t.match(await tryWith(join(folder, "missing")), /no such file or directory/);
  t.equal(await tryWith(folder), "a node's writes do not reach its disk");
});
