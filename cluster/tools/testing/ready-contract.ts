import { EventEmitter, once } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";
import { models } from "porcupine-ts";
import type { Test } from "tap";
import { settled } from "../../drivers/docker/testing/boot-echo.ts";
import type { Cluster, Driver } from "../../interfaces/control.ts";
import { readSystem } from "../../systems/read-system.ts";

/**
 * Checks that `Control.isReady` follows the current start of a node. `file` describes the gated store with a probe,
 * and `setGate` creates or removes the store's gate.
 */
export async function readyContract(
  t: Test,
  driver: Driver,
  file: string,
  setGate: (isOpen: boolean, cluster: Cluster) => Promise<void>,
): Promise<void> {
  const { deployment, ready } = readSystem(file, new Map(Object.entries(models)));
  const output = new EventEmitter();
  let listening = once(output, "n1 | listening");
  const cluster = await driver.boot({
    run: `ready-test-${process.pid}`,
    systemName: "gated",
    nodes: ["n1"],
    seed: 1,
    originNs: 0,
    deployment,
    ...(ready !== null && { ready }),
    needs: new Set(["kill"]),
    onProgress: () => undefined,
    onDetail: (line) => output.emit(line),
    signal: new AbortController().signal,
  });
  t.teardown(() => cluster.down());
  const { control } = cluster;
  const isReady = (): Promise<boolean> =>
    new Promise((resolve) => control.isReady?.("n1", resolve));

  for (const start of ["first start", "restart"]) {
    await listening;
    t.notOk(await isReady(), `${start}: listening is not enough`);
    await setGate(true, cluster);
    while (!(await isReady())) await sleep(20);
    await setGate(false, cluster);
    await settled((done) => control.kill("n1", done));
    t.notOk(await isReady(), `${start}: a killed node is not ready`);
    listening = once(output, "n1 | listening");
    await settled((done) => control.start("n1", done));
  }
}
