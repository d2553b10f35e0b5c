import { statfs } from "node:fs/promises";
import type { Command } from "commander";
import { driverTraits } from "../../../reports/drivers.ts";
import { supportedArchitectures } from "../../drivers/agent/processors.ts";
import { dockerDriver } from "../../drivers/docker/docker-driver.ts";
import { openEngine } from "../../drivers/docker/engine/engine.ts";
import { type Capacity, machineCapacity } from "../../drivers/machine-capacity.ts";
import type { Driver, MachineNeed } from "../../interfaces/control.ts";
import { ClusterError } from "../../interfaces/errors.ts";
import { siblingModule } from "../../interfaces/utilities/project.ts";
import { timestamp } from "../../run/planning/run-id.ts";
import { checkKubernetes, type Finding } from "../doctor/check-kubernetes.ts";
import { type Tried, tryFaults } from "../doctor/try-faults.ts";
import { type AccessFlags, addAccessFlags, parseAccess } from "../kubernetes-access.ts";
import { exitCodes, exitsWith } from "../terminal/exit-code.ts";
import { watchInterrupts } from "../terminal/interrupt.ts";
import { createOutput, type Output, type OutputFlags } from "../terminal/output.ts";

type Progress = Parameters<typeof checkKubernetes>[1];

const gib = 2 ** 30;
/** The memory for five nodes and their clients, and the disk space for images and several runs. */
const memoryMin = gib;
const diskMin = 2 * gib;

const clockAdvice = "To run without clock faults, use `run --skip-unsupported`.";
const loopAdvice =
  "Use a Docker engine that runs as root on Linux 5.8 or later, with loop devices and ext4.";
const fuseAdvice =
  "Use a Docker engine that runs as root, on a host with loop devices and /dev/fuse.";

/** Each fault's display name, and advice for when it does not work. */
const faults: Readonly<Partial<Record<MachineNeed, readonly [name: string, advice: string]>>> = {
  kill: ["kill", "Check that `docker kill` works."],
  pause: ["pause", "Docker needs the cgroup freezer. Check that `docker pause` works."],
  cut: ["cut links", "The Docker host's kernel needs iptables or nftables."],
  "shape-links": ["slow, lossy links", "The Docker host's kernel needs iptables with NFQUEUE."],
  "named-calls": ["named calls", "The Docker host's kernel needs iptables with NFQUEUE and DNAT."],
  clock: ["clock", clockAdvice],
  "foreign-clock": ["clock of a system file", clockAdvice],
  "lose-messages": [
    "lost messages",
    "Check for a firewall between this machine and the Docker host.",
  ],
  "power-loss": ["power loss", loopAdvice],
  disk: ["full disk", loopAdvice],
  "file-system": ["disk stall, file damage", loopAdvice],
  wipe: ["wipe", loopAdvice],
  "disk-io": ["slow disk, I/O errors", fuseAdvice],
  "block-device": ["flush errors", fuseAdvice],
  "torn-writes": ["torn sectors", fuseAdvice],
  "throttle-cpu": [
    "CPU throttling",
    "Docker needs the cgroup cpu controller. Check that `docker run --cpus 0.5` works.",
  ],
  "limit-memory": [
    "memory limit",
    "Docker needs the cgroup memory controller. Check that `docker run --memory 64m` works.",
  ],
};

export function declareDoctor(command: Command): void {
  command
    .option("--json", "print the result as JSON")
    .addHelpText(
      "after",
      `
Checks Docker, memory and disk space. Then injects each fault into a temporary two-node cluster.
With --context, checks kubectl, Helm and that Kubernetes cluster instead, and injects no fault.
Exits with code 69 if a check fails.

Example:
  whitewater doctor`,
    )
    .action(exitsWith(doctorCommand));
  addAccessFlags(command);
}

async function doctorCommand(flags: AccessFlags & OutputFlags): Promise<number> {
  const output = createOutput(flags);
  const access = parseAccess(flags);
  using interrupt = watchInterrupts(output.warn, {
    first: "interrupted: removing the nodes",
    second: "still removing the nodes",
    further: "still removing the nodes",
  });
  const progress = { onProgress: output.progress, signal: interrupt.drainSignal };
  const { driver, findings } = access
    ? { driver: "kubernetes", findings: await checkKubernetes(access, progress) }
    : await checkMachine(output, progress);
  for (const { name, works, found, advice } of findings) {
    output.say(`${works ? "ok     " : "missing"}  ${name}: ${found}`);
    if (advice !== null) output.say(`         ${advice}`);
  }
  const works = findings.every((finding) => finding.works || finding.isOptional);
  output.json({ works, driver, findings });
  return works ? exitCodes.valid : exitCodes.environment;
}

async function checkMachine(
  output: Output,
  progress: Progress,
): Promise<{ driver: string; findings: Finding[] }> {
  const docker = dockerDriver();
  const reason = await docker.unavailable();
  const engine = {
    name: "engine",
    works: reason === null,
    found: reason ?? "Docker is available",
    advice:
      reason === null
        ? null
        : "Start Docker, or set DOCKER_HOST. Without Docker, nodes run as local processes, system files that need containers cannot run, and there are no disk or resource faults.",
  };
  const driver =
    reason === null
      ? docker
      : (await import("../../drivers/process/process-driver.ts")).processDriver();
  const findings = [
    engine,
    checkMemory(await machineCapacity(driverTraits(driver.name))),
    await checkDisk(),
  ];
  findings.push(...(await checkFaults(driver, output, progress)));
  return { driver: driver.name, findings };
}

function checkMemory({ freeBytes, source }: Capacity): Finding {
  const works = freeBytes >= memoryMin;
  const where = { free: "free", total: "in total", engine: "in total on the Docker host" };
  const remedy = source === "engine" ? "Give Docker more memory" : "Close other programs";
  const advice = works ? null : `${remedy}, or run fewer nodes with --nodes 3.`;
  return { name: "memory", works, found: `${inGib(freeBytes)} ${where[source]}`, advice };
}

async function checkDisk(): Promise<Finding> {
  const { bavail, bsize } = await statfs(".");
  const works = bavail * bsize >= diskMin;
  const advice = works ? null : "Free some disk space, or write runs to another disk with --out.";
  return { name: "disk", works, found: `${inGib(bavail * bsize)} free in this folder`, advice };
}

function inGib(bytes: number): string {
  return `${(bytes / gib).toFixed(1)} GiB`;
}

async function checkFaults(driver: Driver, output: Output, progress: Progress): Promise<Finding[]> {
  try {
    // The cluster below is a built-in system, whose clock faults use another mechanism.
    const retest = "foreign-clock";
    const needs = new Set<MachineNeed>(driver.capabilities);
    if (driver.hasContainers) {
      // The user cannot fix the processor, so it does not fail the check.
      const { Arch: processor } = await openEngine().version();
      if (supportedArchitectures.includes(processor)) needs.add(retest);
      else output.warn(`warning: clock faults for system files do not work on ${processor}`);
    }
    const here = (await driver.onThisMachine?.(needs, { ...progress, retest })) ?? driver;
    const checked = [...needs]
      .map((fault) => ({ fault, problem: here.missing?.get(fault) ?? null }))
      .filter(({ fault, problem }) => problem !== null || fault === retest);
    const cluster = await here.boot({
      run: `doctor-${timestamp(new Date())}`,
      systemName: "doctor",
      deployment: {
        kind: "program",
        programFile: siblingModule(import.meta.url, "../doctor/clock-program"),
      },
      options: {},
      nodes: ["n1", "n2"],
      needs: here.capabilities,
      originNs: Number(process.hrtime.bigint()),
      seed: 1,
      ...progress,
    });
    try {
      output.progress("testing each fault");
      const order = Object.keys(faults);
      return [...(await tryFaults(cluster)), ...checked]
        .sort((one, other) => order.indexOf(one.fault) - order.indexOf(other.fault))
        .map(describe);
    } finally {
      await cluster.down();
    }
  } catch (error) {
    if (!(error instanceof ClusterError) || error.code === "E_INTERRUPTED") throw error;
    return [{ name: "nodes", works: false, found: error.message, advice: null }];
  }
}

function describe({ fault, problem }: Tried): Finding {
  const [name, advice] = faults[fault] ?? [fault, null];
  const works = problem === null;
  return {
    name,
    works,
    found: problem ?? "took effect and was healed",
    advice: works ? null : advice,
  };
}
