import { setTimeout as delay } from "node:timers/promises";
import type { Pod } from "../api/objects.ts";
import { containerOf } from "../api/pod-status.ts";
import type { Run } from "../run.ts";

export function graceMsOf({ spec }: Pod): number {
  return (spec.terminationGracePeriodSeconds ?? 30) * 1000;
}

/** A system may save its data in this hook. Like the kubelet, this ignores a failure. */
export async function runPreStop(
  { kubectl, boot }: Run,
  pod: Pod,
  name: string | null,
): Promise<void> {
  const container = containerOf(pod, name);
  const { exec, httpGet, sleep } = container?.lifecycle?.preStop ?? {};
  const options = { withinMs: graceMsOf(pod), signal: boot.signal };
  if (container === undefined || options.withinMs === 0) return;
  if (sleep)
    await delay(Math.min(sleep.seconds * 1000, options.withinMs), null, options).catch(() => {});
  if (exec)
    await kubectl.attempt(
      ["exec", pod.metadata.name, `--container=${container.name}`, "--", ...exec.command],
      options,
    );
  if (httpGet === undefined) return;
  const { scheme = "http", port, path = "/" } = httpGet;
  const number = container.ports?.find((one) => one.name === port)?.containerPort ?? port;
  // The path must not lead out of the pod's proxy.
  const { pathname, search } = new URL(path.replace(/%2f/gi, "/"), "http://pod");
  const proxy = `/api/v1/namespaces/${kubectl.namespace}/pods/${scheme.toLowerCase()}:${pod.metadata.name}:${number}/proxy`;
  await kubectl.attempt(["get", `--raw=${proxy}${pathname}${search}`], options);
}
