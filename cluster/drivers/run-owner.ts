import { spawnSync } from "node:child_process";
import { readFileSync, readlinkSync } from "node:fs";
import { hostname } from "node:os";
import { scaled } from "../interfaces/utilities/timeout-scale.ts";

/** The process that owns a run's resources. A field is empty if the platform does not provide it. */
export type Owner = {
  /** Identifies the installation, and survives a reboot. */
  readonly machine: string;
  readonly bootId: string;
  readonly pidNamespace: string;
  readonly pid: number;
  /** When it started, in a form that depends on the platform. Distinguishes it from a later process with its pid. */
  readonly startTime: string;
};

/**
 * Whether the owner is still running, as far as the live process `self` can determine.
 *
 * `startTimeOf` returns the start time of a process in `self`'s pid namespace, null if there is no such process, and an empty
 * string if it cannot be read.
 */
export function judgeOwner(
  owner: Owner,
  self: Owner,
  startTimeOf: (pid: number) => string | null,
): "alive" | "gone" | "undecidable" {
  const isKnown = owner.bootId !== "" && owner.startTime !== "" && owner.pid > 0;
  if (!isKnown || self.bootId === "") return "undecidable";
  if (owner.bootId !== self.bootId) {
    // A reboot ends every process, but a different boot id may also belong to another machine.
    const isSameMachine = owner.machine !== "" && owner.machine === self.machine;
    return isSameMachine ? "gone" : "undecidable";
  }
  if (owner.pidNamespace === "" || owner.pidNamespace !== self.pidNamespace) return "undecidable";
  const startTime = startTimeOf(owner.pid);
  if (startTime === "") return "undecidable";
  return startTime === owner.startTime ? "alive" : "gone";
}

/** This process as an owner. */
export function currentOwner(): Owner {
  const { machineId, ...boot } = process.platform === "darwin" ? identifyMac() : identifyLinux();
  return {
    // Container images may copy one machine id to many hosts, so the host name distinguishes them.
    machine: machineId === "" ? "" : `${machineId}/${hostname()}`,
    ...boot,
    pid: process.pid,
    startTime: processStartTime(process.pid) ?? "",
  };
}

type Identity = Pick<Owner, "bootId" | "pidNamespace"> & { readonly machineId: string };

function identifyLinux(): Identity {
  return {
    machineId: readText("/etc/machine-id"),
    bootId: readText("/proc/sys/kernel/random/boot_id"),
    pidNamespace: readText("/proc/self/ns/pid", readlinkSync),
  };
}

function identifyMac(): Identity {
  const hardware = outputOf("/usr/sbin/ioreg", "-rd1", "-c", "IOPlatformExpertDevice");
  return {
    machineId: /"IOPlatformUUID" = "([^"]+)"/.exec(hardware)?.[1] ?? "",
    bootId: outputOf("/usr/sbin/sysctl", "-n", "kern.bootsessionuuid"),
    pidNamespace: "darwin", // macOS has only one.
  };
}

/** Null when there is no such process, or only its entry in the process table is left (a zombie). */
export function processStartTime(pid: number): string | null {
  if (process.platform === "darwin") return startTimeFromPs(pid);
  const stat = readText(`/proc/${pid}/stat`);
  // The command's name, in parentheses, may itself hold spaces and parentheses.
  const fields = stat.slice(stat.lastIndexOf(")") + 2).split(" ");
  const [state] = fields;
  if (state === undefined || state === "" || state === "Z" || state === "X") return null;
  return fields[19] ?? null;
}

function startTimeFromPs(pid: number): string | null {
  const line = outputOf("/bin/ps", "-o", "stat=", "-o", "lstart=", "-p", String(pid));
  const [state = "", ...startTime] = line.split(/\s+/);
  if (state !== "") return state.startsWith("Z") ? null : startTime.join(" ");
  // A failed `ps` must not make a live run look abandoned, so the kernel has to confirm.
  try {
    process.kill(pid, 0);
    return "";
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === "ESRCH" ? null : "";
  }
}

/** Empty when the program fails. The fixed locale and time zone make dates comparable between runs. */
function outputOf(program: string, ...args: string[]): string {
  const env = { LC_ALL: "C", TZ: "UTC0" };
  const { status, stdout } = spawnSync(program, args, {
    env,
    encoding: "utf8",
    timeout: scaled(5000),
  });
  return status === 0 ? stdout.trim() : "";
}

function readText(
  file: string,
  read: (file: string, encoding: "utf8") => string = readFileSync,
): string {
  try {
    return read(file, "utf8").trim();
  } catch {
    return ""; // no /proc outside Linux, no such process
  }
}
