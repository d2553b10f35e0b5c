import { driverTraits, selectableDrivers } from "../../reports/drivers.ts";
import type { Workload } from "../../workloads/src/workload.ts";
import type { ImageChoice } from "../drivers/docker/engine/node-image.ts";
import type { Driver, DriverName, MachineNeed } from "../interfaces/control.ts";
import { hostedOf } from "../interfaces/deployment.ts";
import { ClusterError, InputError } from "../interfaces/errors.ts";
import { trialNeeds } from "../interfaces/exploration.ts";
import type { KubernetesAccess } from "../interfaces/kubernetes.ts";
import type { RunningCluster } from "../interfaces/running.ts";
import type { System } from "../interfaces/system.ts";
import { nodeNames } from "../interfaces/topology.ts";
import type { Registries } from "../run/planning/plan-run.ts";
import { capabilitiesOf } from "../run/planning/supported-faults.ts";
import type { RunWatcher, Testbed } from "../run/prepare/prepare-run.ts";
import type { AnyDriver } from "../run/run-request.ts";
import { loadRegistries } from "../simulation/registry/registry.ts";
import { realTimeDriver, simDriver } from "../simulation/simulator/driver/driver.ts";
import { type AccessFlags, agentAdvice, refuseAccess, requireAccess } from "./kubernetes-access.ts";

export const driverNames: readonly string[] = ["auto", ...selectableDrivers];
export const workerDriverDefault = "docker";

export type DriverFlags = ImageChoice & AccessFlags & { readonly driver: string };

export const driverFlag = [
  "--driver <name>",
  "docker, process, sim, or auto, which uses Docker if it is available and local processes otherwise",
] as const;

/** For the commands that take only a system file, which the simulator cannot run. */
export const systemDriverFlag = [
  "--driver <name>",
  "docker, process (only for a local application), or auto, which uses what the system file needs",
] as const;

/**
 * Chooses the driver. `auto` uses Docker if it is available and otherwise local processes, and prints the choice and the
 * reason. Throws a `ClusterError` if the requested driver cannot work here.
 */
export async function chooseDriver(
  choice: string,
  options: ImageChoice,
  note: (line: string) => void,
): Promise<AnyDriver> {
  checkDriverName(choice, options);
  const { isDeterministic, usesDocker } = driverTraits(choice);
  if (isDeterministic) return simDriver();
  if (choice !== "auto" && !usesDocker) return requireProcessDriver();
  const docker = await loadDockerDriver(options);
  const reason = await docker.unavailable();
  if (reason === null) {
    if (choice === "auto") note("using the docker driver, because Docker is available");
    return docker;
  }
  if (usesDocker) {
    const message = `--driver docker needs Docker: ${reason}. Start Docker, or use --driver process.`;
    throw new ClusterError("E_DOCKER_UNAVAILABLE", message);
  }
  if (hasImage(options)) throw new InputError(`--image and --base need Docker, but ${reason}`);
  const driver = await requireProcessDriver(reason);
  note(
    `using the process driver: ${reason}. Nodes run as local processes, and proxies inject the network faults.`,
  );
  return driver;
}

/** What `cluster/run` needs to prepare runs on this machine. */
export async function openTestbed(
  watcher: RunWatcher,
  granted: AccessFlags = {},
): Promise<Testbed> {
  const { drainSignal: signal, onProgress, onNote } = watcher;
  const { context, allow, agentImage } = granted;
  let onKubernetes: Driver | undefined;
  const driverFor: Testbed["driverFor"] = async (workload, registries, settings) => {
    const system = registries.systems.get(workload.subject);
    const deployment = system?.deployment;
    const check = { ...registries, signal, onProgress };
    if (deployment?.kind === "kubernetes") {
      const flags = { ...settings, context, allow, agentImage };
      onKubernetes ??= await driverOfKubernetes(workload.subject, flags, onNote);
      return onThisMachine(onKubernetes, [workload], check);
    }
    refuseAccess(workload.subject, granted);
    if (system && hostedOf(system)) return driverOfHosted(system, settings, onProgress);
    if (deployment?.kind === "external")
      return driverOfRunning(workload.subject, deployment, settings);
    if (deployment?.kind === "local") return driverOfLocal(workload.subject, settings);
    const name =
      settings.driver === "auto" && isSimulatedSearch(workload) ? "sim" : settings.driver;
    // For a system file, `--image` names the system's image, in which built-in nodes could not run.
    const { image: _, ...others } = settings;
    const images = deployment?.kind === "containers" ? others : settings;
    const driver = await chooseDriver(name, images, onNote);
    return onThisMachine(driver, [workload], check);
  };
  return { ...watcher, registries: await loadRegistries(), driverFor };
}

/** The search of a built-in system runs in the simulator, unless the user names another driver. */
export function isSimulatedSearch({ search, episodeCount }: Workload): boolean {
  return search !== undefined && episodeCount === undefined;
}

/**
 * The driver for a hosted system, which is a user's program such as a Maelstrom node. It builds the program, because that decides
 * between virtual and real time. Throws an `InputError`.
 */
export async function driverOfHosted(
  system: System,
  flags: DriverFlags,
  onProgress: (line: string) => void,
): Promise<AnyDriver> {
  onProgress(`preparing ${system.name}`);
  const { isRealTime } = (await hostedOf(system)?.prepare()) ?? {};
  const driver = isRealTime ? realTimeDriver() : simDriver();
  checkDriverName(driver.name, flags);
  if (flags.driver === "auto" || flags.driver === driver.name) return driver;
  throw new InputError(
    isRealTime
      ? `${system.name} runs as real processes, which the ${flags.driver} driver cannot start. Use \`run\` or \`campaign\` without --driver`
      : `${system.name} runs in the simulator. Remove --driver, and set \`realTime: true\` in its system file if you want real processes`,
  );
}

function hasImage({ image, base }: ImageChoice): boolean {
  return image !== undefined || base !== undefined;
}

/** `noDocker` is the reason why Docker was not chosen. Throws where local processes cannot be nodes. */
async function requireProcessDriver(noDocker?: string): Promise<Driver> {
  const driver = await loadProcessDriver();
  const reason = await driver.unavailable();
  if (reason === null) return driver;
  const problems = [noDocker ?? [], `nodes cannot run as local processes (${reason})`].flat();
  throw new ClusterError(
    "E_DOCKER_UNAVAILABLE",
    `${problems.join(", and ")}. Run Whitewater in WSL 2, or use --driver docker or --driver sim.`,
  );
}

/** Throws an `InputError` for driver options that are invalid on any machine. */
export function checkDriverName(choice: string, options: ImageChoice): void {
  if (!driverNames.includes(choice)) {
    throw new InputError(`--driver takes ${driverNames.join(", ")}, got ${choice}`);
  }
  if (hasImage(options) && choice !== "auto" && !driverTraits(choice).hasImages) {
    throw new InputError("--image and --base are for --driver docker only");
  }
}

/** The driver for an existing cluster, which its system file locates. Throws an `InputError` for flags about booting. */
export async function driverOfRunning(
  name: string,
  running: RunningCluster,
  flags: DriverFlags,
): Promise<Driver> {
  if (flags.driver !== "auto" || hasImage(flags)) {
    throw new InputError(`${name} is an existing cluster. Remove --driver, --image and --base.`);
  }
  return (await import("../drivers/external/external-driver.ts")).runningDriver(running);
}

/** The driver for an application in `local`. Only stores from Compose need Docker. */
export async function driverOfLocal(name: string, flags: DriverFlags): Promise<Driver> {
  const { localDriver } = await import("../applications/local-driver/local-driver.ts");
  const driver = localDriver(loadDockerDriver);
  if (!["auto", driver.name].includes(flags.driver) || hasImage(flags))
    throw new InputError(`${name} runs on this machine. Remove --driver, --image and --base.`);
  const reason = await driver.unavailable();
  if (reason === null) return driver;
  throw new ClusterError("E_UNSUPPORTED", `\`local\` needs sh. Run Whitewater in WSL 2`);
}

/** Throws an `InputError` without a context, and a `ClusterError` if the cluster cannot be reached. */
export async function driverOfKubernetes(
  name: string,
  flags: DriverFlags,
  note: (line: string) => void,
): Promise<Driver> {
  if (flags.driver !== "auto" || flags.base !== undefined)
    throw new InputError(`${name} runs on Kubernetes. Remove --driver and --base.`);
  const access = requireAccess(name, flags);
  const driver = await loadKubernetesDriver(access);
  const reason = await driver.unavailable();
  if (reason !== null)
    throw new ClusterError("E_KUBERNETES", `cannot use the context ${access.context}: ${reason}`);
  if (!access.allow.includes("agent"))
    note(
      `without the agent, a run uses only the faults of the Kubernetes API and lost client messages. ${agentAdvice}`,
    );
  return driver;
}

/** A driver for planning runs that other machines execute, whether or not it works on this machine. */
export async function remoteDriver(name: DriverName): Promise<Driver> {
  const {
    capabilities,
    supports,
    isSimulated = false,
    hasContainers = false,
  } = await loadDriver(name);
  return {
    name,
    capabilities,
    supports,
    isSimulated,
    hasContainers,
    unavailable: async () => null,
    boot: () => Promise.reject(new Error("other machines execute the runs of this campaign")),
  };
}

// Drivers are loaded lazily, because with their dependencies they are a third of the code that a run loads.

/** One of the drivers that `--driver` selects, whether or not it works on this machine. */
async function loadDriver(name: DriverName): Promise<AnyDriver> {
  const { isDeterministic, usesDocker } = driverTraits(name);
  if (isDeterministic) return simDriver();
  return usesDocker ? loadDockerDriver() : loadProcessDriver();
}

export async function loadKubernetesDriver(access: KubernetesAccess): Promise<Driver> {
  const { kubernetesDriver } = await import("../drivers/kubernetes/kubernetes-driver.ts");
  return { ...kubernetesDriver(access), access };
}

async function loadProcessDriver(): Promise<Driver> {
  return (await import("../drivers/process/process-driver.ts")).processDriver();
}

async function loadDockerDriver(options: ImageChoice = {}): Promise<Driver> {
  return (await import("../drivers/docker/docker-driver.ts")).dockerDriver(options);
}

const ofBuiltInSearch = [
  "clock",
  "shape-links",
  "disk",
  "disk-io",
  "power-loss",
  "torn-writes",
] as const;

/**
 * Removes from the driver the workloads' faults that do not work on this machine. Only machine-dependent faults are tested,
 * and only the first time.
 */
export async function onThisMachine(
  driver: AnyDriver,
  workloads: readonly Pick<Workload, "nemesis" | "subject" | "search" | "trials">[],
  options: Pick<Registries, "faults" | "systems"> &
    Parameters<NonNullable<Driver["onThisMachine"]>>[1],
): Promise<AnyDriver> {
  if (!("onThisMachine" in driver)) return driver;
  const { faults, systems } = options;
  const needs = [...new Set(workloads)].flatMap(
    ({ nemesis, subject, search, trials }): MachineNeed[] => {
      const own = capabilitiesOf(nemesis, { driver, faults });
      for (const need of trialNeeds(trials)) own.add(need);
      const system = systems.get(subject);
      // The workload of a built-in system's search is an example for the simulator.
      if (search && system?.search) for (const need of ofBuiltInSearch) own.add(need);
      if (system?.topology(nodeNames(system.nodesDefault), {}).zoneLatencyMs)
        own.add("shape-links");
      // Planning adds needs for searches and applications, so the agent's admission is always checked.
      if (system?.deployment.kind === "kubernetes") own.add("kill");
      // The nodes of a system file get their clock faults by another mechanism, which needs its own test.
      const isForeign = system?.deployment.kind === "containers";
      return [...own, ...(isForeign && own.has("clock") ? (["foreign-clock"] as const) : [])];
    },
  );
  return { ...(await driver.onThisMachine(new Set(needs), options)), access: driver.access };
}
