import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";
import { execaNode } from "execa";
import { openKubectl } from "../../../drivers/kubernetes/api/kubectl.ts";
import type { Cluster, Control, Done } from "../../../interfaces/control.ts";
import { plainLink } from "../../../interfaces/link-shape.ts";
import { runCli } from "../../testing/cli.ts";
import type { TestAccess } from "../../testing/kubernetes/test-cluster.ts";
import {
  areCalm,
  bootWitnesses,
  listenTo,
  startBystanders,
} from "../../testing/kubernetes/witnesses.ts";
import { check } from "./requirements.ts";

type Toggle = (isOn: boolean, done: Done) => void;

/** More than two of a witness's windows. */
const holdMs = 7000;

/** Every kind of action, with what its target must notice. */
function actionsOf(control: Control): [name: string, noticed: string, toggle: Toggle][] {
  const { pods, calls } = control;
  assert(pods?.api && calls);
  const { api } = pods;
  const links = [{ from: "n1", to: "n2" }];
  const stop =
    (how: Control["kill"]): Toggle =>
    (isOn, done) =>
      (isOn ? how : control.start)("n1", done);
  const trap =
    (side: "requests" | "responses"): Toggle =>
    (isOn, done) =>
      calls.setTrap(links, { side, action: "reset", passMax: 0 }, isOn, done);
  return [
    ["kill", "start", stop(control.kill)],
    ["graceful stop", "start", stop(control.terminate)],
    ["deletion", "start", stop((node, done) => pods.remove(node, "delete", done))],
    ["eviction", "start", stop((node, done) => pods.remove(node, "evict", done))],
    ["pause", "pause", (isOn, done) => (isOn ? control.pause : control.resume)("n1", done)],
    [
      "clock skew",
      "clock",
      (isOn, done) => control.setClock("n1", { offsetMs: isOn ? 5000 : 0, rate: 1 }, done),
    ],
    ["partition", "calls", (isOn, done) => (isOn ? control.cut : control.join)(links, done)],
    [
      "slow link",
      "delay",
      (isOn, done) =>
        control.shapeLinks(
          links,
          isOn ? { ...plainLink, delayMinMs: 200, delayMaxMs: 200 } : null,
          done,
        ),
    ],
    [
      "lossy link",
      "loss",
      (isOn, done) =>
        control.shapeLinks(links, isOn ? { ...plainLink, lossPermille: 300 } : null, done),
    ],
    ["refused requests", "calls", trap("requests")],
    ["lost responses", "calls", trap("responses")],
    ["API cut", "api", (isOn, done) => api.setCut("n1", isOn, done)],
  ];
}

/** The same pods run in two runs and in a third namespace. Only those of the first run may notice its faults. */
export async function checkIsolation(access: TestAccess): Promise<void> {
  const kubectlOf = ({ provenance }: Cluster) =>
    openKubectl(access.context, provenance["namespace"] ?? "");
  const bystanders = await startBystanders(access);
  const [target, other] = await Promise.all([bootWitnesses(access), bootWitnesses(access)]);
  try {
    const spared = [kubectlOf(other), bystanders.kubectl];
    const listeners = await Promise.all(spared.map(listenTo));
    for (const [name, expected, toggle] of actionsOf(target.control)) {
      const noticed = await listenTo(kubectlOf(target));
      await promisify(toggle)(true);
      await sleep(holdMs);
      await promisify(toggle)(false);
      check(`${name}: the target recovers`, await areCalm(kubectlOf(target), 90_000));
      check(`${name}: the target notices it`, (await noticed()).includes(expected));
    }
    for (const [at, kubectl] of spared.entries()) {
      const noticed = (await listeners[at]?.())?.join(", ");
      check(
        `${kubectl.namespace} noticed ${noticed || "nothing"}`,
        noticed === "" && (await areCalm(kubectl, 10_000)),
      );
    }
  } finally {
    await Promise.all([target.down(), other.down(), bystanders.remove()]);
  }
}

export async function checkKilledRun(access: TestAccess): Promise<void> {
  const main = new URL("../../testing/kubernetes/abandon-main.ts", import.meta.url);
  const { stdout, stderr, signal } = await execaNode(main, [JSON.stringify(access)], {
    reject: false,
  });
  assert.equal(signal, "SIGKILL", stderr);
  const kubectl = openKubectl(access.context, stdout);
  // The last report before the faults must not count.
  await sleep(5000);
  check("no fault outlasts the lease", await areCalm(kubectl, 25_000));
  await runCli("clean", "--context", access.context);
  check(
    "`clean` removes both namespaces",
    !(await kubectl.run(["get", "namespaces"])).includes(stdout),
  );
}
