import { scaled } from "../../../interfaces/utilities/timeout-scale.ts";
import { type Kubectl, kubernetesError } from "./kubectl.ts";
import type { Pod } from "./objects.ts";
import { isHopeless, isLeaving, whyNotReady } from "./pod-status.ts";
import { watch } from "./watch.ts";

/** Includes the first pull of the image. */
const startWithinMs = scaled(180_000);

/** Waits until one of Whitewater's own pods runs. Rejects with the cluster's reason. */
export async function awaitPod(kubectl: Kubectl, name: string, signal: AbortSignal): Promise<void> {
  const over = new AbortController();
  const timer = setTimeout(() => over.abort(), startWithinMs);
  let problem: string | null = `the pod ${name} does not exist`;
  await watch<Pod>(kubectl, `/api/v1/namespaces/${kubectl.namespace}/pods`, {
    signal: AbortSignal.any([signal, over.signal]),
    all: new Map(),
    onChange(pod) {
      if (pod.metadata.name !== name) return;
      problem = whyNotReady(pod);
      if (problem === null || isHopeless(pod) || isLeaving(pod)) over.abort();
    },
  }).finally(() => clearTimeout(timer));
  signal.throwIfAborted();
  if (problem === null) return;
  const advice =
    "Whitewater's own pods need an image with Node.js. --agent-image names another one.";
  throw kubernetesError(`${problem}\n  ${advice}`);
}
