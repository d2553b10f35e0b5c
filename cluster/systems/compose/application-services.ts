// Decides what each Compose service of an application is: its replicas, and whether it is a one-shot job or a data store.
import { isDeepStrictEqual } from "node:util";
import { nodesMax } from "../../../workloads/src/reader/registries.ts";
import { mappingIn } from "../../../workloads/src/yaml/yaml-source.ts";
import type { Disk, ServiceSettings } from "../../interfaces/container.ts";
import type { NodeName } from "../../interfaces/node-env.ts";
import { reservedNames } from "../../interfaces/selector-words.ts";
import { mapValues } from "../../interfaces/utilities/callbacks.ts";
import type { ComposeSource } from "./compose-source.ts";
import type { Service } from "./convert-service.ts";
import { storeName, storeOf } from "./known-stores.ts";
import { dependenciesOf } from "./starts-after.ts";
import { readDuration } from "./units.ts";

/** `api`, or `api-1`, `api-2` and so on. A node is never called like a selector. */
export function replicaNames(name: string, count: number): NodeName[] {
  if (count === 1 && !reservedNames.includes(name)) return [name];
  return Array.from({ length: count }, (_, at) => `${name}-${at + 1}`);
}

export function replicasOf(source: ComposeSource, { name, written }: Service): NodeName[] {
  const { scale, deploy } = written;
  const text = String(scale ?? mappingIn(deploy)["replicas"] ?? 1);
  if (/^\d+$/.test(text) && Number(text) <= nodesMax) return replicaNames(name, Number(text));
  const path = ["services", name, ...(scale === undefined ? ["deploy", "replicas"] : ["scale"])];
  source.refuse(path, `${path.at(-1)}: expected a number from 0 to ${nodesMax}, got ${text}`);
  return [name];
}

const jobName = /(^|[-_])(migrat(e|or|ions?)|seed(er)?|init|setup|bootstrap|flyway)([-_]?db)?$/;
const jobCommand = /[ ,:](migrate([ ,](up|deploy|--no-?input))?|upgrade[ ,]head)["']?$/;

/** Whether a service runs once. Compose has no key for that, so the name and the command decide if no other service waits for the exit. */
export function isJob(source: ComposeSource, service: Service, all: readonly Service[]): boolean {
  const { name, restart, written } = service;
  const waits = all.flatMap(dependenciesOf).filter((wait) => wait.name === name);
  if (waits.some(({ condition }) => condition === "service_completed_successfully")) return true;
  const seemsJob = jobName.test(name) || jobCommand.test(String(written["command"]).trim());
  if (!seemsJob || restart.when === "always" || "healthcheck" in written) return false;
  const advice = `If it keeps running, set services.${name}.job to false in the system file`;
  source.note(["services", name], `${name} is treated as a one-shot job. ${advice}`);
  return true;
}

/** A known data store counts. So does a service that writes to a named volume, unless it has the image of an entry service. */
export function isStore(service: Service, entries: readonly Service[]): boolean {
  const { name, written, image, container } = service;
  if (storeOf(name, written) !== null || storeName.test(name)) return true;
  if (entries.some((entry) => isDeepStrictEqual(entry.image, image))) return false;
  const disks = Object.values(container.disks ?? {});
  return disks.some((disk) => disk.name.startsWith("volume ") && !disk.isReadOnly);
}

/** Replicas share named volumes and folders, but not anonymous volumes. */
export function replicaDisks({ container }: Service, node: NodeName): Record<string, Disk> {
  return mapValues(container.disks ?? {}, (disk) =>
    /^(volume|folder) /.test(disk.name) ? disk : { ...disk, name: `${disk.name} ${node}` },
  );
}

export function settingsOf(
  source: ComposeSource,
  service: Service,
  all: readonly Service[],
): ServiceSettings {
  const { name, written, restart } = service;
  const { stop_signal: signal, stop_grace_period: grace } = written;
  const stopWithinMs = grace === undefined ? null : readDuration(grace);
  if (grace !== undefined && stopWithinMs === null) {
    const message = `stop_grace_period: expected a duration such as 10s, got ${grace}`;
    source.refuse(["services", name, "stop_grace_period"], message);
  }
  return {
    name,
    restarts: restart.when,
    restartsMax: restart.attemptsMax ?? null,
    stopSignal: signal === undefined ? null : String(signal),
    stopWithinMs,
    isKnownStore: storeOf(name, written) !== null,
    sharesVolume: all.some(
      (other) =>
        other !== service && volumesOf(other).some((one) => volumesOf(service).includes(one)),
    ),
  };
}

function volumesOf({ container }: Service): string[] {
  const names = Object.values(container.disks ?? {}).map(({ name }) => name);
  return names.filter((name) => name.startsWith("volume "));
}
