import type { Campaign } from "../../workloads/reader/load-campaign.ts";
import type { Driver } from "../interfaces/control.ts";
import { InputError } from "../interfaces/errors.ts";
import type { CampaignMeans } from "../run/campaign/plan-campaign.ts";
import { chooseDriver, driverOfRunning } from "./choose-driver.ts";

type DriverFlags = Parameters<typeof driverOfRunning>[1] & {
  readonly jobs?: string;
  readonly shard?: string;
};

/**
 * The driver that starts a campaign's clusters, and one for each existing cluster that it targets. An explicit
 * `--driver` never reaches an existing cluster: `--driver sim` must not inject faults into someone's staging system.
 */
export async function campaignDrivers(
  { runs, canaries }: Campaign,
  { subjects }: CampaignMeans["registries"],
  flags: DriverFlags,
  onNote: (line: string) => void,
): Promise<Pick<CampaignMeans, "driver" | "existing">> {
  const all = [...runs, ...canaries.flatMap((canary) => canary.runs)];
  const names = new Set(all.map(({ workload }) => workload.subject));
  const clusters = [...names].flatMap((name) => {
    const subject = subjects.get(name);
    return subject !== undefined && "running" in subject ? [subject] : [];
  });
  const startsNone = clusters.length === names.size;
  const existing = new Map<string, Driver>();
  for (const cluster of startsNone || flags.driver === "auto" ? clusters : []) {
    if (flags.shard !== undefined || Number(flags.jobs ?? 1) > 1) {
      throw new InputError(
        `${cluster.name} is an existing cluster, and concurrent runs would disturb each other: remove --jobs and --shard`,
      );
    }
    const own = startsNone ? flags : { driver: "auto" };
    existing.set(cluster.name, await driverOfRunning(cluster, own));
  }
  const [first] = existing.values();
  const driver = startsNone && first ? first : await chooseDriver(flags.driver, flags, onNote);
  return { driver, existing };
}
