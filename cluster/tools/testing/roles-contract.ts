import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { models } from "porcupine-ts";
import type { Test } from "tap";
import { settled } from "../../drivers/docker/testing/boot-echo.ts";
import type { Driver } from "../../interfaces/control.ts";
import type { StatusProbe } from "../../interfaces/system.ts";
import { readSystem } from "../../systems/read-system.ts";
import { checkSystem } from "../../systems/system-from-file.ts";
import { gatedStore } from "../../systems/testing/gated-store.ts";
import { bootSystem } from "./boot-system.ts";

/** Checks three roles on a driver: one with a leader, one for the clients, and one without a port. */
export async function rolesContract(t: Test, driver: Driver): Promise<void> {
  const run = driver.hasContainers ? "command" : "local";
  const text = `system: roles
image: { packages: [etcd-server] }
${driver.hasContainers ? "files: { /store.cjs: store.cjs }" : ""}
${run}: node ${driver.hasContainers ? "/" : ""}store.cjs \${address}
roles:
  meta: { nodes: 1, port: 9333, leader: { http: GET /, isLeader: "\${role === 'meta'}" } }
  worker: { nodes: 1, ${run}: sh -c "echo working; exec sleep 600", ready: { log: working } }
  gateway: { nodes: 1, port: 8888, ready: { http: GET / } }
entry: gateway
model: register
operations:
  read: { http: "GET /\${key}", value: "\${body === '' ? null : body}" }
  write: { http: "PUT /\${key}", body: "\${value}" }
`;
  const folder = t.testdir({ "store.cjs": gatedStore, "system.yaml": text });
  const systemFile = readSystem(join(folder, "system.yaml"), new Map(Object.entries(models)));
  const { cluster, system, env, down } = await bootSystem(systemFile, driver);
  t.teardown(down);
  const { control } = cluster;
  const status = (node: string) =>
    new Promise<StatusProbe>((resolve) => system.status(env, node, 20_000, resolve));

  t.same(await status("n1"), { kind: "answers", status: { role: "leader", group: "meta" } });
  t.same(await status("n3"), { kind: "answers", status: {} });
  const asked = new Set<string>();
  const { signal } = new AbortController();
  await checkSystem({
    system: systemFile,
    env,
    signal,
    nodes: control.nodes,
    onStep: (_, node) => asked.add(node),
  });
  t.same([...asked], ["n3"], "the preflight check uses only the entry node");

  const steps = [
    ["pause", "silent"],
    ["resume", "answers"],
    ["kill", "refused"],
    ["start", "answers"],
  ] as const;
  for (const [action, kind] of steps) {
    await settled((done) => control[action]("n2", done));
    // A signal takes effect when the process is next scheduled.
    for (let tries = 0; tries < 200 && (await status("n2")).kind !== kind; tries++) await sleep(20);
    t.has(await status("n2"), { kind }, `the node without a port after ${action}`);
  }
}
