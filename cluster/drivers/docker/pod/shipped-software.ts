import { setTimeout as sleep } from "node:timers/promises";
import type { ContainerPlan, SetupStep } from "../../../interfaces/container.ts";
import type { BootOptions } from "../../../interfaces/control.ts";
import { ClusterError } from "../../../interfaces/errors.ts";
import { imageFact, theNodes } from "../../../interfaces/planned-images.ts";
import { raiseTimeout } from "../../../interfaces/timeouts.ts";
import { commandError, commandWithinMs } from "../../command-end.ts";
import { memberOf } from "../../real-control.ts";
import { readContainerLog } from "../engine/container-log.ts";
import type { Engine } from "../engine/engine.ts";
import { engineError } from "../engine/engine-error.ts";
import type { Progress } from "../engine/node-image.ts";
import { runScript } from "../engine/run-script.ts";
import type { SystemImages } from "../engine/system-image.ts";
import { nodeLabel } from "../run-labels.ts";
import { createDescribed } from "./create-described.ts";
import type { Holder, Pod } from "./pod.ts";
import type { PodSoftware } from "./pod-software.ts";

const setupPauseMs = 250;
const linesTold = 5;
/** What the engine says of an image that has none; no repetition helps. */
const noShell = 'exec: "sh": executable file not found';

/** Nodes as their makers ship them: their own image, user and file system, which outlive kills. */
export function shippedSoftware(
  engine: Engine,
  { nodes, containers, signal, onProgress }: BootOptions & { readonly containers: ContainerPlan },
  images: SystemImages,
): PodSoftware {
  const { port, version, isRestarted, surroundings } = containers;
  const imageOf = (node: string) => images.get(node) ?? memberOf(images, theNodes);
  const told = nodes.map(imageOf).map(({ name, id }) => `${name} ${id}`);
  const digests = [...images].map(([user, { digest }]) => [imageFact(user), digest]);
  // A user knows them by other names than a run.
  const names = nodes.map((node) => `${node} is ${surroundings?.places[node]?.aliases[0] ?? node}`);
  const placeOf = ({ node, address: ip }: Holder) => ({ node, nodes, ip });
  return {
    port,
    code: null,
    logs: containers.logs,
    provenance: {
      system: [...new Set(told)].join(", "),
      ...Object.fromEntries(digests),
      ...(surroundings === undefined ? {} : { nodes: names.join(", ") }),
    },
    create: (plan, { holder }) =>
      createDescribed(engine, plan, {
        name: holder.node,
        labels: { [nodeLabel]: holder.node },
        image: imageOf(holder.node).id,
        described: containers.containerOf(placeOf(holder)),
        network: {
          HostConfig: {
            NetworkMode: `container:${holder.containerId}`,
            ...(plan.turnsClocks && { PidMode: `container:${holder.containerId}` }),
          },
        },
      }),
    async runOrder(pod, name) {
      const order = containers.orders?.[name];
      if (order === undefined) throw new RangeError(`no order ${name}`);
      const script = order.script(placeOf(pod));
      const end = await runScript(pod.container, script, { withinMs: commandWithinMs });
      const error = commandError({ place: order.place, name, node: pod.node }, end);
      if (error !== null) throw error;
    },
    async settle([first]) {
      if (first === undefined) return {};
      for (const step of containers.setup(placeOf(first))) {
        const isDone = await repeat(first, step, { signal, onProgress, isRestarted });
        // Whoever waits for its health tells how it ended.
        if (!isDone) return {};
      }
      if (version === null) return {};
      const { code, said } = await runScript(first.container, version);
      return { version: code === 0 ? said : `not told: ${said}` };
    },
  };
}

/**
 * Each step may come before the nodes have found each other: it is repeated until it ends with 0. False when the node
 * has ended for good.
 */
async function repeat(
  { node, container }: Pod,
  { place, script, withinMs }: SetupStep,
  { signal, onProgress, isRestarted }: Progress & { readonly isRestarted: boolean },
): Promise<boolean> {
  const untilMs = performance.now() + withinMs;
  onProgress(`setting up: ${script.trim()}`);
  for (;;) {
    signal.throwIfAborted();
    const { code, said, isStopped } = await runScript(container, script, { withinMs });
    if (code === 0) return true;
    if (code === null && !isStopped && !isRestarted) return false;
    if (said.includes(noShell)) throw engineError(`setup: \`${script.trim()}\``, said);
    if (performance.now() > untilMs) {
      const log = (await readContainerLog(container, { tail: linesTold })).toString().trim();
      const message = [
        `${place}: setup: \`${script.trim()}\` in ${node} did not end with 0 within ${withinMs / 1000} s; the last time ${isStopped ? "it had not ended and was stopped" : `with ${code}`}: ${said}`,
        ...(log === "" ? [] : [`the last lines of the log of ${node}:`, ...log.split("\n")]),
        `If the command needs longer, ${raiseTimeout("setup", withinMs)}.`,
      ].join("\n  ");
      throw new ClusterError("E_NODE_UNHEALTHY", message, { node });
    }
    await sleep(setupPauseMs);
  }
}
