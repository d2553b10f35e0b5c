import type Docker from "dockerode";
import type { Ulimit } from "../../../interfaces/container.ts";
import type { Engine } from "../engine/engine.ts";
import { engineError, reasonOf } from "../engine/engine-error.ts";
import type { PodPlan } from "./pod.ts";

type Plan = Pick<PodPlan, "image" | "labels" | "onLeftOut">;

/** Each limit is tried, and reported, once per boot. */
const trialsOfBoot = new WeakMap<Plan, Map<string, Promise<boolean>>>();

/**
 * The limits that the engine can grant. It accepts any limit when it creates a container and fails only at the start,
 * so each limit is tried in a throwaway container first.
 */
export async function grantUlimits(
  engine: Engine,
  plan: Plan,
  ulimits: readonly Ulimit[],
): Promise<Docker.Ulimit[]> {
  const trials = trialsOfBoot.get(plan) ?? new Map<string, Promise<boolean>>();
  trialsOfBoot.set(plan, trials);
  const granted: Docker.Ulimit[] = [];
  for (const ulimit of ulimits) {
    const key = describe(ulimit);
    const trial = trials.get(key) ?? tryUlimit(engine, plan, ulimit);
    trials.set(key, trial);
    if (await trial) granted.push(optionOf(ulimit));
  }
  return granted;
}

async function tryUlimit(engine: Engine, plan: Plan, ulimit: Ulimit): Promise<boolean> {
  const container = await engine.createContainer({
    Image: plan.image,
    Labels: plan.labels,
    Entrypoint: ["true"],
    Cmd: [],
    HostConfig: { NetworkMode: "none", CapDrop: ["ALL"], Ulimits: [optionOf(ulimit)] },
  });
  try {
    await container.start();
    await container.wait();
    return true;
  } catch (error) {
    // runc and crun have no error code for this, but both name the system call.
    if (!/rlimit/i.test(reasonOf(error))) {
      throw engineError(`cannot test the ulimit ${describe(ulimit)}`, error);
    }
    plan.onLeftOut(
      `${ulimit.place}: ulimits: ${describe(ulimit)} is ignored, because Docker cannot grant it on this machine. ` +
        "If the system needs it, raise that limit for the Docker daemon",
    );
    return false;
  } finally {
    await container.remove({ force: true });
  }
}

function describe({ name, soft, hard }: Ulimit): string {
  return `${name}=${soft}:${hard}`;
}

function optionOf({ name, soft, hard }: Ulimit): Docker.Ulimit {
  return { Name: name, Soft: soft, Hard: hard };
}
