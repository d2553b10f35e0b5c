import type { EarlyControl } from "../../../interfaces/control.ts";
import type { NodeName } from "../../../interfaces/node-env.ts";
import type { Creation, Sidecar } from "../../real-cluster.ts";
import { finish, memberOf } from "../../real-control.ts";
import { nodeLabel } from "../../run-labels.ts";
import { summarizeLog } from "../engine/container-log.ts";
import type { Engine } from "../engine/engine.ts";
import type { SystemImages } from "../engine/system-image.ts";
import { withAssertions } from "./assertion-volume.ts";
import { createDescribed } from "./create-described.ts";
import { followContainer } from "./follow-container.ts";
import type { NodeContainer } from "./node-container.ts";
import type { Holder, Pod, PodPlan } from "./pod.ts";
import type { PodProxies } from "./pod-proxies.ts";
import { readLogs } from "./read-logs.ts";
import { type Startable, type StartLimits, startInOrder, untilReached } from "./start-in-order.ts";

// A side container (sidecar) is a Compose service that is not a node. A holder is the container that owns another's network.
// `early` lets a test kill services and fail their calls while the system is still starting.

type Early = { readonly proxies: PodProxies; beforeStart(early: EarlyControl): Promise<void> };

/** Starts the nodes and the side containers in dependency order. Returns the side containers. */
export async function startContainers(
  engine: Engine,
  plan: PodPlan,
  {
    pods,
    sideHolders,
    nodes,
    images,
    limits,
    creation,
    early,
  }: {
    readonly pods: readonly Pod[];
    readonly sideHolders: ReadonlyMap<string, Holder>;
    readonly nodes: ReadonlyMap<NodeName, NodeContainer>;
    readonly images: SystemImages;
    readonly limits: StartLimits;
    readonly creation: Creation;
    readonly early?: Early | undefined;
  },
): Promise<ReadonlyMap<string, Sidecar>> {
  const others = await createSidecars(engine, plan, sideHolders, images, creation, early?.proxies);
  const own = pods.map(({ node, container }) => {
    const { start, hasCrashed, whyUnhealthy } = memberOf(nodes, node);
    return [node, { container, start, hasCrashed, whyUnhealthy }] as const;
  });
  const all = new Map<string, Startable>([...own, ...others]);
  const sidecars = [...others].map(([name, { container }]) => {
    const read = async (file: string): Promise<Buffer> =>
      file === "log" ? readLogs(container, []) : Buffer.alloc(0);
    return [name, { read, findFailure: () => findFailure(container) }] as const;
  });
  for (const [name, source] of [...nodes, ...sidecars]) creation.sources.set(name, source);
  let hasKilled = false;
  const patience = { ...limits, onLeftOut: plan.onLeftOut, isInterrupted: () => hasKilled };
  await early?.beforeStart({
    proxy: early.proxies.control,
    kill(name, done) {
      hasKilled = true;
      finish(nodes.get(name)?.kill() ?? killJob(memberOf(others, name)), done);
    },
    start: (name, done) => finish(memberOf(all, name).start(), done),
  });
  await startInOrder(all, plan.topology.startsAfter, patience);
  // The side services of an application are jobs, such as a migration.
  for (const [name, job] of plan.topology.services ? others : []) {
    const waits = Object.values(plan.topology.startsAfter).flat();
    // A job that a service requires has succeeded by now.
    const isOptional = waits.some((wait) => wait.name === name && wait.until === "ended");
    if (isOptional && !hasKilled) continue;
    await untilReached(job, { ...patience, name, isOptional, until: "ended", waiting: "the run" });
  }
  return new Map(sidecars);
}

/** The engine does not apply a restart policy after its own kill. */
async function killJob({ container }: Startable): Promise<void> {
  await container.kill().catch(async (error: unknown) => {
    if ((await container.inspect()).State.Running) throw error;
  });
  await container.wait();
}

async function findFailure(container: Startable["container"]): Promise<string | null> {
  const { State: state, RestartCount: restarts, Created, HostConfig } = await container.inspect();
  // A container that sleeps and then fails is running most of the time, but never for long.
  const startedMs = Date.parse(state.StartedAt);
  const isYoung = Date.now() - startedMs < startedMs - Date.parse(Created);
  const isLooping =
    state.Running && isYoung && restarts > 1 && HostConfig.RestartPolicy?.Name === "on-failure";
  if (state.ExitCode === 0 && !isLooping) return null;
  const log = await summarizeLog(container);
  return `keeps failing${log === "" ? "" : ` (${log})`}`;
}

/**
 * Creates the side containers in the nodes' network, by name, without starting them. No fault targets them, so the engine
 * itself restarts them: a step that forms the cluster fails until the nodes respond.
 */
async function createSidecars(
  engine: Engine,
  plan: PodPlan,
  holders: ReadonlyMap<string, Holder>,
  images: SystemImages,
  { watchOutput, detachers }: Creation,
  proxies: PodProxies | undefined,
): Promise<ReadonlyMap<string, Startable>> {
  const created = plan.topology.sidecars.map(async ({ name, container: described, restarts }) => {
    const holder = memberOf(holders, name);
    await proxies?.add(holder);
    const container = await createDescribed(engine, plan, {
      name: `beside-${name}`,
      // The label has it removed before its holder.
      labels: { [nodeLabel]: "" },
      image: memberOf(images, name).id,
      platform: memberOf(images, name).platform,
      described: withAssertions(plan, name, described),
      network: {
        HostConfig: {
          NetworkMode: `container:${holder.containerId}`,
          RestartPolicy: { Name: restarts },
        },
      },
    });
    const start = async (): Promise<void> => {
      if (watchOutput !== null) detachers.push(await followContainer(container, watchOutput(name)));
      await container.start();
    };
    return [name, { container, start }] as const;
  });
  // The cleanup would miss containers that are still being created.
  await Promise.allSettled(created);
  return new Map(await Promise.all(created));
}
