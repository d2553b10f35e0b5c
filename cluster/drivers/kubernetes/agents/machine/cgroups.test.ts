import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import t from "tap";
import {
  containersOf,
  findContainer,
  findHierarchy,
  findPod,
  isFrozen,
  processesOf,
  requestFrozen,
} from "./cgroups.ts";

const uid = "0a1b2c3d-1111-2222-3333-444455556666";
const otherUid = "0a1b2c3d-1111-2222-3333-444455556660";
const containerId = "a".repeat(64);
const otherId = "b".repeat(64);

const layouts = {
  "cgroupfs with containerd": "kubepods/besteffort/podUID/ID",
  "cgroupfs with CRI-O": "kubepods/podUID/crio-ID",
  "systemd with containerd":
    "kubepods.slice/kubepods-burstable.slice/kubepods-burstable-podUID.slice/cri-containerd-ID.scope",
  "systemd with CRI-O": "kubepods.slice/kubepods-podUID.slice/crio-ID.scope",
  kind: `system.slice/docker-${otherId}.scope/kubelet.slice/kubelet-kubepods.slice/kubelet-kubepods-podUID.slice/cri-containerd-ID.scope`,
};

for (const [name, layout] of Object.entries(layouts))
  t.test(`finds a container only in its own pod: ${name}`, async (t) => {
    const root = t.testdir();
    const create = (pod: string, id: string): string => {
      const spelled = layout.includes(".slice") ? pod.replaceAll("-", "_") : pod;
      const folder = join(root, layout.replace("UID", spelled).replace("ID", id));
      mkdirSync(folder, { recursive: true });
      return folder;
    };
    create(otherUid, otherId);
    const own = create(uid, containerId);

    t.equal(findContainer(root, { uid, containerId }), own);
    t.equal(findContainer(root, { uid, containerId: otherId }), null);
    t.equal(findContainer(root, { uid, containerId: "" }), null);
    for (const part of ["", uid.slice(0, -1)]) t.equal(findPod(root, part), null);
  });

t.test("ignores the folders inside another pod, and the monitor of CRI-O", async (t) => {
  const root = t.testdir({
    [`pod${otherUid}`]: { [`crio-conmon-${otherId}.scope`]: {}, [otherId]: { [`pod${uid}`]: {} } },
  });
  const other = join(root, `pod${otherUid}`);

  t.equal(findPod(root, uid), null);
  t.same(containersOf(other), [join(other, otherId)]);
});

t.test("lists nested processes, but none that the agent cannot see", async (t) => {
  const root = t.testdir({ "cgroup.procs": "0\n41\n", container: { "cgroup.procs": "42\n43\n" } });

  t.same(processesOf(root), [41, 42, 43]);
  t.same(processesOf(join(root, "removed")), []);
});

t.test("freezes with either version, and waits for the kernel's confirmation", async (t) => {
  const root = t.testdir({
    v1: { freezer: { "freezer.state": "THAWED\n" }, unified: { "cgroup.controllers": "" } },
    v2: { "cgroup.controllers": "", "cgroup.freeze": "0\n", "cgroup.events": "frozen 0\n" },
  });
  const [v1, v2] = [findHierarchy(join(root, "v1")), findHierarchy(join(root, "v2"))];

  for (const cgroup of [v1, v2, join(root, "removed")]) requestFrozen(cgroup, true);
  t.equal(readFileSync(join(v2, "cgroup.freeze"), "utf8"), "1\n");
  t.same([v1, v2].map(isFrozen), [true, false]);

  writeFileSync(join(v1, "freezer.state"), "FREEZING\n");
  writeFileSync(join(v2, "cgroup.events"), "populated 1\nfrozen 1\n");
  t.same([v1, v2].map(isFrozen), [false, true]);
  t.throws(() => findHierarchy(root), /neither cgroup v2 nor/);
});
