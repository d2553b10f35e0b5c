import t from "tap";
import { requireDocker } from "../../drivers/docker/testing/require-docker.ts";
import { runCli } from "../../tools/testing/cli.ts";

t.test(
  "doctor injects every disk and resource fault in Docker",
  await requireDocker(),
  async (t) => {
    const { code, stdout, stderr } = await runCli("doctor");
    t.equal(code, 0, stdout + stderr);
    const disks = ["power loss", "full disk", "disk stall, file damage", "wipe"];
    const devices = ["slow disk, I/O errors", "flush errors", "torn sectors"];
    for (const name of [
      ...disks,
      ...devices,
      "CPU throttling",
      "memory limit",
      "clock of a system file",
    ])
      t.match(stdout, `  ${name}: took effect and was healed\n`);
  },
);
