import { createHash } from "node:crypto";
import type { ContainerPlan, NodeContainer } from "../../../interfaces/container.ts";
import type { BootOptions } from "../../../interfaces/control.ts";
import type { NodeName } from "../../../interfaces/node-env.ts";
import { theNodes, theVersion } from "../../../interfaces/utilities/planned-images.ts";
import { initialVersion } from "../../../interfaces/versions.ts";
import { bundleModule } from "../../bundle-program.ts";
import { memberOf } from "../../real-control.ts";
import { nodeLabel } from "../../run-labels.ts";
import type { Engine } from "../engine/engine.ts";
import type { SystemImage, SystemImages } from "../engine/system-image.ts";
import { withAssertions } from "./assertion-volume.ts";
import { createDescribed } from "./create-described.ts";
import { chooseDataPath, readVolumes } from "./data-path.ts";
import {
  createIfMissing,
  isEmptyDirectory,
  makeWritable,
  withKeptData,
  withNewVolumes,
  withoutKeptFiles,
} from "./kept-data.ts";
import { filesLabel, versionLabel } from "./node-versions.ts";
import type { Holder, PodPlan } from "./pod.ts";
import type { Container, PodSoftware } from "./pod-software.ts";
import { withStopSignals } from "./stop-signals.ts";

// A node is described by its system file or Compose service. Its containers join the network namespace of its holder, a
// container that keeps the node's address while they are replaced.

type Boot = BootOptions & { readonly deployment: ContainerPlan };

/** What all containers of one node have in common. */
type Lineage = {
  readonly plan: PodPlan;
  readonly holder: Holder;
  readonly dataVolume: string | null;
  readonly versions: Map<string, NodeContainer>;
  count: number;
};

/** Creates the containers of third-party nodes: the first one, and one more for each change of version and each `joinCommand`. */
export function describedNodes(
  engine: Engine,
  boot: Boot,
  images: SystemImages,
): Pick<PodSoftware, "create" | "recreate"> {
  const lineages = new Map<NodeName, Lineage>();

  async function create(
    lineage: Lineage,
    version: string,
    previous?: NodeContainer,
  ): Promise<Container> {
    const { plan, holder, dataVolume } = lineage;
    const described = memberOf(lineage.versions, version);
    const { id, platform } = imageOf(images, holder.node, version);
    const files = createHash("sha256");
    for (const [path, bytes] of Object.entries(described.files)) files.update(path).update(bytes);
    const changed = previous === undefined ? described : withoutKeptFiles(described, previous);
    // A node that shares its holder's processes has the holder's init.
    const getsInit = !plan.sharesProcesses && (await takesInit(engine, id, described));
    lineage.count += 1;
    return createDescribed(engine, plan, {
      name: lineage.count === 1 ? holder.node : `${holder.node}-${lineage.count}`,
      labels: {
        [nodeLabel]: holder.node,
        [versionLabel]: version,
        [filesLabel]: files.digest("hex").slice(0, 8),
      },
      image: id,
      platform,
      described: withAssertions(plan, holder.node, withStopSignals(changed, getsInit)),
      dataVolume,
      network: {
        HostConfig: {
          NetworkMode: `container:${holder.containerId}`,
          ...(getsInit && { Init: true }),
          ...(plan.sharesProcesses && { PidMode: `container:${holder.containerId}` }),
        },
      },
    });
  }

  async function createEmpty(lineage: Lineage, version: string): Promise<Container> {
    const { versions, dataVolume } = lineage;
    const container = await create(lineage, version);
    const { dataPath, disks = {} } = memberOf(versions, version);
    if (dataVolume !== null || dataPath === undefined) return container;
    if (!(dataPath in disks)) await createIfMissing(container, dataPath);
    else if (versions.size > 1) await makeWritable(container, dataPath);
    return container;
  }

  return {
    async create(plan, { holder, dataVolume }) {
      const versions = await describeVersions(engine, boot, images, holder, dataVolume !== null);
      const lineage = { plan, holder, dataVolume, versions, count: 0 };
      lineages.set(holder.node, lineage);
      return createEmpty(lineage, initialVersion);
    },
    async recreate({ node, version: from = initialVersion, joinCommand: command }, version) {
      const lineage = memberOf(lineages, node);
      if (command) {
        for (const [name, one] of lineage.versions)
          lineage.versions.set(name, withNewVolumes(name === version ? { ...one, command } : one));
        return createEmpty(lineage, version);
      }
      const previous = memberOf(lineage.versions, from);
      const container = await create(lineage, version, previous);
      const { dataPath } = previous;
      const isFirst = lineage.count === 2 && dataPath !== undefined;
      if (isFirst && (await isEmptyDirectory(container, dataPath).catch(() => true))) {
        lineage.plan.onLeftOut(
          `the data directory ${dataPath} is empty, so an upgraded node starts without data. Check \`data\` in the system file`,
        );
      }
      return container;
    },
  };
}

export function imageOf(
  images: SystemImages,
  node: NodeName,
  version: string = initialVersion,
): SystemImage {
  return images.get(theVersion(version)) ?? images.get(node) ?? memberOf(images, theNodes);
}

async function withBundle(container: NodeContainer): Promise<NodeContainer> {
  const { bundled, files } = container;
  if (bundled === undefined) return container;
  const { code } = await bundleModule(`../${bundled.module}`);
  return { ...container, files: { ...files, [bundled.to]: code } };
}

/** Describes every version before anything starts, so that a mistake in one does not end the run halfway. */
async function describeVersions(
  engine: Engine,
  { nodes, deployment: containers, needs }: Boot,
  images: SystemImages,
  { node, address: ip }: Holder,
  hasOwnDisk: boolean,
): Promise<Map<string, NodeContainer>> {
  const place = { node, nodes, ip };
  const initial = await withBundle(containers.containerOf(place));
  if (!needs.has("upgrade")) return new Map([[initialVersion, initial]]);
  const volumes = await readVolumes(engine, imageOf(images, node).id);
  // A later image may declare other volumes, but the data stays where it is.
  const data = hasOwnDisk ? { dataPath: chooseDataPath(initial, volumes) } : {};
  const all = { [initialVersion]: containers, ...containers.versions };
  const described = Object.entries(all).map(async ([name, { containerOf }]) => {
    const own = await readVolumes(engine, imageOf(images, node, name).id);
    const container = { ...containerOf(place), ...data };
    // The initial image alone decides whether the node has data to keep.
    const kept = withKeptData(node, withKeptData(node, container, volumes), [...volumes, ...own]);
    if (hasOwnDisk) chooseDataPath(kept, own);
    return [name, kept] as const;
  });
  return new Map(await Promise.all(described));
}

/** PID 1 ignores the signals that it sends to itself, so a store that aborts could hang instead of exiting. */
async function takesInit(
  engine: Engine,
  image: string,
  { prefersInit, command }: NodeContainer,
): Promise<boolean> {
  if (!prefersInit || command === null) return false;
  return (
    "script" in command || !(await engine.getImage(image).inspect()).Config?.Entrypoint?.length
  );
}
