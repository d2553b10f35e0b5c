import { randomInt, randomUUID } from "node:crypto";
import type Docker from "dockerode";
import type { Labels } from "../../run-labels.ts";
import type { Engine } from "../engine/engine.ts";
import { createDiskAgent, type DiskAgent } from "./disk-agent.ts";
import { diskLabels } from "./disk-labels.ts";
import { type DeviceCalls, type DiskId, imagesFolder, type MountCalls } from "./disk-protocol.ts";
import { numberTaken } from "./kernel-scripts.ts";
import { deviceOf, diskMount, loopControl } from "./release-disks.ts";

// Gives a node its own disk for disk faults and power loss. The `device` container provides the loop device, with a FUSE layer
// for I/O errors and torn writes. The `mount` container keeps the disk mounted while the node is down, and acts on its files.

export type DiskPlan = {
  readonly node: string;
  /** The start of the names of the disk's containers and volumes. */
  readonly name: string;
  /** The node image. */
  readonly image: string;
  readonly labels: Labels;
  readonly bytes: number;
  readonly hasFuse: boolean;
  /** The user id that owns the data directory; null if it is unknown. */
  readonly owner: number | null;
  /** Receives the functions that disconnect from the disk's containers. */
  readonly detachers: (() => unknown)[];
};

/** An ext4 file system on a loop device. Everything in it has the plan's labels, so `removeBoot` removes it. */
export type DiskParts = {
  readonly id: DiskId;
  readonly device: DiskAgent<DeviceCalls>;
  readonly mount: DiskAgent<MountCalls>;
  /** The volume with the whole file system. */
  readonly volume: string;
  /** The volume for the node, which has only the data directory. It can be mounted only while `mount` is running. */
  readonly dataVolume: string;
  /** How long the kernel keeps unsynced data in memory. */
  readonly writebackMs: number;
};

export async function createDisk(engine: Engine, plan: DiskPlan): Promise<DiskParts> {
  const { name, labels, hasFuse, owner } = plan;
  const { id, device } = await createDevice(engine, plan);
  const volume = `${name}-fs`;
  const createVolume = (Name: string, DriverOpts: Record<string, string>): Promise<unknown> =>
    engine.createVolume({ Name, Labels: labels, Driver: "local", DriverOpts });
  // A plain loop device never loses a completed write, so flushes would only wait for the host's disk.
  const o = hasFuse ? "noinit_itable" : "noinit_itable,nobarrier";
  await createVolume(volume, { type: "ext4", device: `/dev/loop${id.number}`, o });
  // The first capability is for the ioctls, and the others for the store's files.
  const CapAdd = ["SYS_ADMIN", "DAC_OVERRIDE", "CHOWN", "FOWNER"];
  const host = { ...diskMount(volume), CapAdd };
  const mount = await createDiskAgent<MountCalls>(engine, { ...plan, role: "mount", host });
  plan.detachers.push(mount.close);
  await mount.start();
  const { writebackMs } = await mount.ask("open", { ...id, owner });
  const { Mountpoint: mountPoint } = await engine.getVolume(volume).inspect();
  const dataVolume = `${name}-data`;
  await createVolume(dataVolume, { type: "none", o: "bind", device: `${mountPoint}/data` });
  return { id, device, mount, volume, dataVolume, writebackMs };
}

async function createDevice(
  engine: Engine,
  plan: DiskPlan,
): Promise<Pick<DiskParts, "id" | "device">> {
  const { name, image, labels, bytes, hasFuse } = plan;
  // With a low number, a leftover volume could later name another program's device.
  const id = { number: randomInt(100_000, 1_000_000), uuid: randomUUID() };
  const images = `${name}-image`;
  // The cleanup finds the device through this volume, so it is created first.
  await engine.createVolume({
    Name: images,
    Labels: { ...labels, ...diskLabels({ ...id, image }) },
  });
  const host: Docker.HostConfig = {
    Binds: [`${images}:${imagesFolder}`],
    DeviceCgroupRules: [`b 7:${id.number} rwm`],
    CapAdd: hasFuse ? ["MKNOD", "SYS_ADMIN"] : ["MKNOD"],
    Devices: hasFuse ? [loopControl, deviceOf("/dev/fuse")] : [loopControl],
    // Docker's AppArmor profile forbids every mount.
    ...(hasFuse && { SecurityOpt: ["no-new-privileges", "apparmor=unconfined"] }),
  };
  const device = await createDiskAgent<DeviceCalls>(engine, { ...plan, role: "device", host });
  plan.detachers.push(device.close);
  try {
    await device.start();
    await device.ask("create", { ...id, bytes, hasFuse });
    return { id, device };
  } catch (error) {
    if (!(error instanceof Error && error.message.includes(numberTaken))) throw error;
  }
  // The cleanup must not remove the other device.
  await device.container.remove({ force: true });
  await engine.getVolume(images).remove();
  return createDevice(engine, plan);
}
