import type { Path } from "../../../workloads/src/yaml/diagnostic.ts";
import { isMapping, type Mapping, mappingIn } from "../../../workloads/src/yaml/yaml-source.ts";
import type { ContainerSettings, Ulimit } from "../../interfaces/container.ts";
import type { ComposeSource } from "./compose-source.ts";

const ulimitNames = [
  ...["core", "cpu", "data", "fsize", "locks", "memlock", "msgqueue", "nice", "nofile"],
  ...["nproc", "rss", "rtprio", "rttime", "sigpending", "stack"],
];

export function refuseReplicas(source: ComposeSource, written: Mapping, path: Path): void {
  const { deploy, scale = 1 } = written;
  const { replicas = 1 } = mappingIn(deploy);
  const advice = "write a service for each node, so that `nodes` can name them";
  if (Number(scale) !== 1) source.refuse([...path, "scale"], `scale: ${advice}`);
  if (Number(replicas) !== 1) source.refuse([...path, "deploy", "replicas"], `replicas: ${advice}`);
}

/** The resource limits of a service. */
export function limitsOf(source: ComposeSource, written: Mapping, path: Path): ContainerSettings {
  const { deploy, shm_size: shared, ulimits } = written;
  const { resources } = mappingIn(deploy);
  const inDeploy = [...path, "deploy", "resources", "limits"];
  if (deploy !== undefined) {
    source.noteOtherKeys([...path, "deploy"], ["resources", "replicas", "restart_policy"]);
    source.noteOtherKeys([...path, "deploy", "resources"], ["limits"]);
    source.noteOtherKeys(inDeploy, ["cpus", "memory"]);
  }
  const limits = mappingIn(mappingIn(resources)["limits"]);
  const { cpus = written["cpus"], memory = written["mem_limit"] } = limits;
  if (cpus !== undefined && !(Number(cpus) >= 0)) {
    const place = "cpus" in limits ? inDeploy : path;
    source.refuse([...place, "cpus"], `cpus: expected a number such as 0.5, got ${cpus}`);
  }
  const ofMemory = "memory" in limits ? [...inDeploy, "memory"] : [...path, "mem_limit"];
  return {
    ...(cpus === undefined ? {} : { cpus: Number(cpus) }),
    ...(memory === undefined ? {} : { memoryBytes: source.bytes(memory, ofMemory) }),
    ...(shared === undefined
      ? {}
      : { sharedMemoryBytes: source.bytes(shared, [...path, "shm_size"]) }),
    ...(ulimits === undefined ? {} : { ulimits: ulimitsOf(source, ulimits, [...path, "ulimits"]) }),
  };
}

function ulimitsOf(source: ComposeSource, written: unknown, path: Path): Ulimit[] {
  return Object.entries(mappingIn(written)).map(([name, value]) => {
    const place = [...path, name];
    const limits = isMapping(value) ? [value["soft"], value["hard"]] : [value, value];
    const [soft = 0, hard = 0] = limits.map(Number);
    if (!ulimitNames.includes(name)) {
      source.refuse(place, `ulimits: expected one of ${ulimitNames.join(", ")}, got ${name}`);
    } else if (!limits.every((limit) => /^(-1|\d+)$/.test(String(limit)))) {
      source.refuse(
        place,
        `${name}: expected a whole number or -1, or soft and hard with one each`,
      );
    } else if (hard !== -1 && (soft === -1 || soft > hard)) {
      source.refuse(place, `${name}: the soft limit ${soft} exceeds the hard limit ${hard}`);
    }
    return { name, soft, hard, place: source.placeOf(place) };
  });
}
