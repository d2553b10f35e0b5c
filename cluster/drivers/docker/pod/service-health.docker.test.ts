import t from "tap";
import { bootLabel, ownerLabels, runLabel } from "../../run-labels.ts";
import { currentOwner } from "../../run-owner.ts";
import { requireEngine } from "../engine/engine.ts";
import { ensureNodeImage } from "../engine/node-image.ts";
import { removeBoot } from "../engine/remove-leftovers.ts";
import { runScript } from "../engine/run-script.ts";
import { requireDocker } from "../testing/require-docker.ts";
import type { Pod } from "./pod.ts";
import { createHealthCheck } from "./service-health.ts";

const run = `health-test-${process.pid}`;

t.test("a store that only has a socket is still starting", await requireDocker(), async (t) => {
  const engine = await requireEngine();
  const progress = { signal: new AbortController().signal, onProgress: () => undefined };
  const { name: Image } = await ensureNodeImage(engine, {}, progress);
  t.teardown(() => removeBoot(engine, run));
  const container = await engine.createContainer({
    Image,
    Labels: { [runLabel]: run, [bootLabel]: run, ...ownerLabels(currentOwner()) },
    Cmd: ["node", "-e", "net.createServer().listen('/tmp/store.sock')"],
    HostConfig: { NetworkMode: "none" },
  });
  await container.start();
  await runScript(container, "until [ -S /tmp/store.sock ]; do sleep 0.05; done");
  const checks = [false, true].map((sharesVolume) =>
    createHealthCheck({ container, service: { isKnownStore: true, sharesVolume } } as Pod),
  );
  for (const check of checks) await check();

  const now = performance.now.bind(performance);
  const { restore } = t.capture(performance, "now", () => now() + 3_600_000);
  const results = await Promise.all(checks.map((check) => check())).finally(restore);

  t.same(results, ["it listens on no port", null], "only a shared socket may be all that it has");
});
