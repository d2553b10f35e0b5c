import { driverTraits } from "../../reports/drivers.ts";
import type { Campaign } from "../../workloads/src/reader/load-campaign.ts";
import { cellsOf } from "../campaign/campaign-records.ts";
import { type JobPacer, jobPacer } from "../campaign/job-pacer.ts";
import {
  type CampaignRunOptions,
  type Drivers,
  driverOf,
  isBoot,
} from "../campaign/plan-campaign.ts";
import { type Capacity, machineCapacity } from "../drivers/machine-capacity.ts";
import type { BootOptions, Driver } from "../interfaces/control.ts";
import { containersOf, hostedOf } from "../interfaces/deployment.ts";
import { InputError } from "../interfaces/errors.ts";
import { measureUsage } from "../interfaces/utilities/machine-usage.ts";
import type { Registries } from "../run/planning/plan-run.ts";
import type { AnyDriver } from "../run/run-request.ts";
import {
  chooseDriver,
  type DriverFlags,
  driverOfHosted,
  driverOfKubernetes,
  driverOfRunning,
  isSimulatedSearch,
  onThisMachine,
} from "./choose-driver.ts";
import { refuseAccess } from "./kubernetes-access.ts";
import { parseJobs } from "./terminal/inputs.ts";

type CampaignFlags = DriverFlags & {
  readonly jobs?: string;
  readonly shard?: string;
};

/** Parses `--jobs` for runs on this machine. */
export function parseLocalJobs(text: string | undefined, driver: string): number | undefined {
  const jobs = parseJobs(text);
  if ((jobs ?? 1) === 1 || !driverTraits(driver).sharesPorts) return jobs;
  throw new InputError(
    `--jobs must be 1 with the process driver, got ${text}: a run could take the port of another run's stopped node`,
  );
}

/** Docker has addresses for about 30 networks by default, and each run needs one. */
export function jobsMax({ cores, source, freeBytes }: Capacity): number {
  // The use of another machine cannot be measured from here, so each run gets several of its cores.
  const jobs = source === "engine" ? Math.min(cores / 4, freeBytes / 2 ** 32) : 4 * cores;
  return Math.min(Math.floor(jobs), 20);
}

/**
 * The number of parallel runs. In Docker, the default is a pacer, which starts with one job and adds more while the machine has
 * room.
 */
export async function chooseJobs(
  flag: string | undefined,
  { runs }: Campaign,
  means: Drivers & Pick<CampaignRunOptions, "registries">,
): Promise<{ readonly jobs: number; readonly pacer?: JobPacer }> {
  const { existing, registries } = means;
  // The driver that allows the fewest jobs decides.
  const used = [...new Set(runs.map((cell) => driverOf(cell, means)))];
  const driver =
    used.find(({ name }) => driverTraits(name).sharesPorts) ??
    used.find(({ isSimulated }) => !isSimulated) ??
    used[0] ??
    means.driver;
  const given = parseLocalJobs(flag, driver.name);
  if (given !== undefined || existing?.size) return { jobs: given ?? 1 };
  const machine = await machineCapacity(driverTraits(driver.name));
  const { cores } = machine;
  if (driver.isSimulated) return { jobs: cores };
  // Two networks cannot have the same subnet.
  const hasSubnet = [...registries.systems.values()].some(
    (one) => containersOf(one)?.topology?.subnet,
  );
  const jobs = jobsMax(machine);
  if (!driver.hasContainers || hasSubnet || jobs < 2) return { jobs: 1 };
  // The share of the CPU that the runs may use. A search gets more than all of it, because the measured use per boot includes the
  // campaign's own, and so overstates what one more costs. Other runs may measure the system's speed, and have no limit on their
  // rate.
  const cpuShare = runs.every((cell) => isBoot(cell, means)) ? 1.15 : 0.5;
  return { jobs: 1, pacer: jobPacer({ jobs, cores, cpuShare }, measureUsage(cores)) };
}

/**
 * The driver that starts a campaign's clusters, and one for each existing or Kubernetes cluster. An explicit
 * `--driver` never reaches an existing cluster: `--driver sim` must not inject faults into someone's staging system.
 */
export async function campaignDrivers(
  campaign: Campaign,
  { systems }: CampaignRunOptions["registries"],
  flags: CampaignFlags,
  onNote: (line: string) => void,
): Promise<Drivers> {
  const named = await driversOfEntries(campaign, systems, flags, onNote);
  const all = cellsOf(campaign).filter(({ own }) => own?.driver === undefined);
  const [any] = [...named.values()].sort((a, b) => Number(a.isSimulated) - Number(b.isSimulated));
  if (all.length === 0 && any) return { driver: any, named };
  const names = new Set(all.map(({ workload }) => workload.subject));
  const clusters = [...names].flatMap((name) => {
    const deployment = systems.get(name)?.deployment;
    return deployment?.kind === "external" ? [{ name, deployment }] : [];
  });
  const deployed = systemsOnKubernetes(campaign, systems);
  const startsNone = clusters.length + deployed.length === names.size;
  const existing = new Map<string, Driver>();
  if (deployed[0] === undefined) refuseAccess(campaign.name, flags);
  else if (startsNone || flags.driver === "auto") {
    const driver = await driverOfKubernetes(deployed[0], flags, onNote);
    for (const name of deployed) existing.set(name, driver);
  }
  for (const cluster of startsNone || flags.driver === "auto" ? clusters : []) {
    if (flags.shard !== undefined || Number(flags.jobs ?? 1) > 1) {
      throw new InputError(
        `${cluster.name} is an existing cluster, and concurrent runs would disturb each other: remove --jobs and --shard`,
      );
    }
    const own = startsNone ? flags : { driver: "auto" };
    existing.set(cluster.name, await driverOfRunning(cluster.name, cluster.deployment, own));
  }
  // A campaign has one driver, so all of its programs must agree with the first.
  let hosted: CampaignRunOptions["driver"] | undefined;
  const used = [...names].flatMap((name) => systems.get(name) ?? []);
  for (const system of used.filter(hostedOf))
    hosted = await driverOfHosted(
      system,
      { ...flags, driver: hosted?.name ?? flags.driver },
      onNote,
    );
  const other = used.find((one) => !hostedOf(one) && one.deployment.kind === "program");
  // This driver would simulate a built-in system, and call that a run with processes.
  if (hosted && !driverTraits(hosted.name).isDeterministic && other !== undefined) {
    throw new InputError(
      `${other.name} cannot share a campaign with a program that runs as real processes. Write a campaign for each`,
    );
  }
  if (hosted !== undefined) return { driver: hosted, existing, named };
  const [first] = existing.values();
  const isSearch = all.every(({ workload }) => isSimulatedSearch(workload));
  const name = flags.driver === "auto" && isSearch ? "sim" : flags.driver;
  const driver = startsNone && first ? first : await chooseDriver(name, flags, onNote);
  return { driver, existing, named };
}

/** Only a built-in system runs on several drivers. Any other has a file that decides. */
async function driversOfEntries(
  campaign: Campaign,
  systems: Registries["systems"],
  flags: CampaignFlags,
  onNote: (line: string) => void,
): Promise<Map<string, AnyDriver>> {
  const named = new Map<string, AnyDriver>();
  for (const { own, workload } of cellsOf(campaign)) {
    if (own?.driver === undefined) continue;
    const system = systems.get(workload.subject);
    const isInDocker =
      system?.deployment.kind === "containers" && driverTraits(own.driver).usesDocker;
    if (system?.source && !isInDocker)
      throw new InputError(
        `workloads: ${own.file} has \`driver: ${own.driver}\`, but the system file of ${system.name} decides how it runs. Remove \`driver\`, or exclude that system`,
      );
    const images = driverTraits(own.driver).hasImages ? flags : {};
    named.set(
      own.driver,
      named.get(own.driver) ?? (await chooseDriver(own.driver, images, onNote)),
    );
  }
  return named;
}

/** Whether the campaign tests a system whose file names its image. */
export function hasOwnImages(campaign: Campaign, systems: Registries["systems"]): boolean {
  const kinds = cellsOf(campaign).map(
    (cell) => systems.get(cell.workload.subject)?.deployment.kind,
  );
  return kinds.includes("containers") || kinds.includes("kubernetes");
}

export function systemsOnKubernetes(
  campaign: Campaign,
  systems: CampaignRunOptions["registries"]["systems"],
): string[] {
  const names = new Set(cellsOf(campaign).map(({ workload }) => workload.subject));
  return [...names].filter((name) => systems.get(name)?.deployment.kind === "kubernetes");
}

/** Removes from each driver the faults of its runs that do not work here. */
export async function checkDrivers(
  { runs }: Campaign,
  means: CampaignRunOptions,
  progress: Pick<BootOptions, "signal" | "onProgress">,
): Promise<Drivers> {
  const [existing, named] = [new Map(means.existing), new Map(means.named)];
  const checked = { driver: means.driver, existing, named };
  for (const one of new Set([means.driver, ...existing.values(), ...named.values()])) {
    const workloads = runs.filter((run) => driverOf(run, means) === one).map((run) => run.workload);
    const here = await onThisMachine(one, workloads, { ...means.registries, ...progress });
    if (one === means.driver) checked.driver = here;
    for (const drivers of [existing, named])
      for (const [name, own] of drivers) if (own === one) drivers.set(name, here);
  }
  return checked;
}
