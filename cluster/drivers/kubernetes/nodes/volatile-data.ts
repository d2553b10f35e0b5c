import { posix } from "node:path";
import type { PodRole } from "../../../interfaces/kubernetes.ts";
import type { Container, Pod } from "../api/objects.ts";
import { containerOf } from "../api/pod-status.ts";

/** These volumes do not follow a pod to its replacement. */
const volatileKinds = { emptyDir: "emptyDir", ephemeral: "ephemeral volume", hostPath: "hostPath" };
const scratchFolder = /^\/(dev\/shm|(var\/)?run(\/.*)?)\/?$/;
const dataWord =
  /data|stor(e|age)|persist|journal|(bin|commit|txn?|x)-?log|(\b|_)(db|wal|raft|state)\b|^\/var\/lib\//i;
const copyWord = /backup|dump|archive|export|audit|cache|\blogs?\b/i;
const setupWord = /\b(etc|conf|config|certs?|tls|init|scripts|plugins|sockets?|scratch)\b/i;
/** A volume below `/tmp` is there for a reason, as `/tmp/kafka-logs` is. */
const sideFolder = /\/(te?mp|logs|cache|\.\w+|home\/\w+)\/?$|\/var\/(log|cache)\b/;
/** These folders of popular charts only sound like data. */
const knownFolders = ["/opt/bitnami/rabbitmq/var/lib/rabbitmq", "/qdrant/snapshots"];

type Mount = NonNullable<Container["volumeMounts"]>[number];

/**
 * Describes a volume whose data a replacement of the pod would lose, or returns null. Unless the role's `data` or a persistent
 * volume claim says where the data is, any such volume may hold it.
 */
export function volatileData(
  pod: Pod,
  { data, container }: Pick<PodRole, "data" | "container">,
): string | null {
  if (data === false) return null;
  const containers = data === null ? pod.spec.containers : [containerOf(pod, container)];
  const mounts = writableMounts(containers);
  const depths = mounts.map(({ mountPath }) =>
    data && isWithin(data, mountPath) ? mountPath.length : 0,
  );
  const claims = (containerOf(pod, container)?.volumeMounts ?? []).filter((one) =>
    isDataClaim(pod, one),
  );
  const holdsData = (mount: Mount): boolean => {
    const path = mount.mountPath;
    if (data !== null)
      return isWithin(path, data) || (isWithin(data, path) && path.length === Math.max(...depths));
    if (scratchFolder.test(path)) return false;
    const isInClaim = claims.some(({ mountPath }) => isWithin(path, mountPath));
    return claims.length === 0 || isInClaim || !suggestsScratch(mount);
  };
  for (const { name, mountPath } of mounts.filter(holdsData)) {
    const kind = volatileKind(pod, name);
    if (kind !== undefined) return `the ${kind} at ${mountPath}`;
  }
  return null;
}

/** The paths of the temporary volumes that count as scratch space only because of their names. */
export function presumedScratch(pod: Pod, role: Pick<PodRole, "data" | "container">): string[] {
  if (role.data !== null || volatileData(pod, role) !== null) return [];
  const mounts = writableMounts(pod.spec.containers).filter(({ name }) => volatileKind(pod, name));
  return [...new Set(mounts.map(({ mountPath }) => mountPath))];
}

function writableMounts(containers: readonly (Container | undefined)[]): Mount[] {
  return containers.flatMap((one) => one?.volumeMounts ?? []).filter(({ readOnly }) => !readOnly);
}

function volatileKind(pod: Pod, name: string): string | undefined {
  return Object.entries(volatileKinds).find(([key]) => key in volumeOf(pod, name))?.[1];
}

/** A volume of unknown purpose counts as data, because its loss would be a false alarm. */
function suggestsScratch(mount: Mount): boolean {
  const path = mount.mountPath;
  if (isCalled(dataWord, mount)) return false;
  return isCalled(setupWord, mount) || sideFolder.test(path) || knownFolders.includes(path);
}

function isDataClaim(pod: Pod, mount: Mount): boolean {
  const isClaim = "persistentVolumeClaim" in volumeOf(pod, mount.name) && !mount.readOnly;
  return isClaim && isCalled(dataWord, mount) && !isCalled(copyWord, mount);
}

function isCalled(word: RegExp, { name, mountPath }: Mount): boolean {
  return word.test(name) || word.test(mountPath);
}

function volumeOf({ spec }: Pod, name: string): object {
  return spec.volumes?.find((one) => one.name === name) ?? {};
}

function isWithin(path: string, folder: string): boolean {
  return !posix.relative(folder, path).startsWith("..");
}
