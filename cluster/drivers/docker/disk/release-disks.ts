import type Docker from "dockerode";
import type { Labels } from "../../run-labels.ts";
import type { Engine } from "../engine/engine.ts";
import { statusOf } from "../engine/engine-error.ts";
import { runOnce } from "../engine/run-once.ts";
import type { DiskRecord } from "./disk-labels.ts";
import { diskFolder } from "./disk-protocol.ts";
import { fileSystemScript, removeDevicesScript } from "./kernel-scripts.ts";

export const loopControl: Docker.DeviceMapping = deviceOf("/dev/loop-control");

export function deviceOf(path: string): Docker.DeviceMapping {
  return { PathOnHost: path, PathInContainer: path, CgroupPermissions: "rw" };
}

/** Mounts a disk's whole file system. */
export function diskMount(volume: string): Docker.HostConfig {
  return { Binds: [`${volume}:${diskFolder}:nocopy`] };
}

/**
 * Thaws the disks that may be frozen. This must precede the removal of their containers, because a process that writes to a
 * frozen disk cannot be killed. Errors are ignored: a disk that cannot be mounted, as after a reboot, is not frozen.
 */
export async function thawDisks(
  engine: Engine,
  disks: readonly DiskRecord[],
  labels: Labels,
): Promise<void> {
  const thawed = disks.map(async ({ frozenVolume, image, ...id }) => {
    if (frozenVolume === undefined) return;
    const host = { ...diskMount(frozenVolume), CapAdd: ["SYS_ADMIN"] };
    await runOnce(engine, {
      image,
      labels,
      host,
      command: ["perl", ...fileSystemScript("thaw", id)],
    });
  });
  await Promise.allSettled(thawed);
}

/** Removes the loop devices of disks whose containers are gone. */
export async function removeDevices(
  engine: Engine,
  disks: readonly DiskRecord[],
  labels: Labels,
): Promise<void> {
  const image = disks[0]?.image;
  if (image === undefined) return;
  const command = ["perl", ...removeDevicesScript([...new Set(disks.map(({ number }) => number))])];
  const problem = await runOnce(engine, {
    image,
    labels,
    command,
    host: { Devices: [loopControl] },
  }).catch((error: unknown) => {
    // The engine lacks loop devices or Perl, so none was created. Or the image is gone, and an unused device is harmless.
    if (statusOf(error) !== null) return null;
    throw error;
  });
  if (problem !== null) throw new Error(problem);
}
