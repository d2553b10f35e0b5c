import type { Campaign } from "../../workloads/src/reader/load-campaign.ts";
import type { Driver } from "../interfaces/control.ts";
import { containersOf } from "../interfaces/deployment.ts";
import { ClusterError } from "../interfaces/errors.ts";
import { withImage } from "../run/planning/with-image.ts";
import { type CampaignRunOptions, type Drivers, driverOf, registriesOf } from "./plan-campaign.ts";

/**
 * Fetches or builds the images of a campaign's systems before the first run. Throws a `ClusterError` if a compared image is
 * missing, or if all images are missing and the campaign tests nothing else.
 */
export async function getImages(
  { runs }: Pick<Campaign, "runs">,
  { registries, ...drivers }: Drivers & Pick<CampaignRunOptions, "registries">,
  progress: Parameters<NonNullable<Driver["getImages"]>>[1],
): Promise<void> {
  const keyOf = ({ workload, image, variant }: Campaign["runs"][number]): string =>
    JSON.stringify([workload.subject, image?.source, variant]);
  const tested = new Map(runs.map((run) => [keyOf(run), run]));
  const missing: ClusterError[] = [];
  // Most systems share their base images, and each would report them again.
  const printed = new Set<string>();
  const onProgress = (line: string): void => {
    if (!printed.has(line)) progress.onProgress(line);
    printed.add(line);
  };
  for (const run of tested.values()) {
    const { workload, image } = run;
    const system = registriesOf(run, registries).systems.get(workload.subject);
    const containers = system && containersOf(withImage(system, image?.source));
    const driver = driverOf(run, drivers);
    if (containers === undefined || !("boot" in driver)) continue;
    try {
      await driver.getImages?.(containers, { ...progress, onProgress });
    } catch (error) {
      if (!(error instanceof ClusterError) || image !== undefined) throw error;
      missing.push(error);
    }
  }
  const [first] = missing;
  if (first !== undefined && missing.length === tested.size) throw first;
}
