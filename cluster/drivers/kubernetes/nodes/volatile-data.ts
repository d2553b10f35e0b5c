import { posix } from "node:path";
import type { PodRole } from "../../../interfaces/kubernetes.ts";
import type { Pod } from "../api/objects.ts";
import { containerOf } from "../api/pod-status.ts";

/** These volumes do not follow a pod to its replacement. */
const volatileKinds = { emptyDir: "emptyDir", ephemeral: "ephemeral volume", hostPath: "hostPath" };
const scratchFolder = /^\/(dev\/shm|(var\/)?run(\/.*)?)\/?$/;

/** See `PodState.volatileData`. Unless the role says where its data is, any such volume may hold it. */
export function volatileData(
  pod: Pod,
  { data, container }: Pick<PodRole, "data" | "container">,
): string | null {
  if (data === false) return null;
  const containers = data === null ? pod.spec.containers : [containerOf(pod, container)];
  const mounts = containers
    .flatMap((one) => one?.volumeMounts ?? [])
    .filter(({ readOnly }) => !readOnly);
  const depths = mounts.map(({ mountPath }) =>
    data && isWithin(data, mountPath) ? mountPath.length : 0,
  );
  const holdsData = (path: string): boolean =>
    data === null
      ? !scratchFolder.test(path)
      : isWithin(path, data) || (isWithin(data, path) && path.length === Math.max(...depths));
  for (const { name, mountPath } of mounts.filter(({ mountPath }) => holdsData(mountPath))) {
    const volume = pod.spec.volumes?.find((one) => one.name === name) ?? {};
    const [, kind] = Object.entries(volatileKinds).find(([key]) => key in volume) ?? [];
    if (kind !== undefined) return `the ${kind} at ${mountPath}`;
  }
  return null;
}

function isWithin(path: string, folder: string): boolean {
  return !posix.relative(folder, path).startsWith("..");
}
