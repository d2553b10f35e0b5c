import { spawn } from "node:child_process";
import type { LaunchProgram } from "../../interfaces/client-launcher.ts";
import { environment } from "../../interfaces/utilities/environment.ts";
import { signalGroup } from "../../interfaces/utilities/signal-group.ts";

/** How long output is read after the exit, in case a process that was left behind keeps it open. */
const lastOutputMs = 500;

/** Kills the program once nobody holds the other end of descriptor 3, that is, when this process is gone. */
const endWithParent = '(read _ <&3; kill -KILL 0) >/dev/null 2>&1 & exec 3<&-; "$@"';

/** The process groups that are running. They are killed when this process exits. */
const groups = new Set<number>();
process.on("exit", () => groups.forEach(killGroup));

/**
 * Runs client programs on this machine, in `folder`. Each has its own process group, so that Ctrl-C does not interrupt
 * its operations, and so that everything that it starts can be killed with it.
 */
export function launchLocally(folder: string): LaunchProgram {
  return ({ command, env }, listener) => {
    const child = spawn("sh", ["-c", endWithParent, "sh", "sh", "-c", command], {
      cwd: folder,
      detached: true,
      env: { ...environment(), ...env },
      stdio: ["pipe", "pipe", "pipe", "pipe"],
    });
    const { pid, stdin, stdout, stderr } = child;
    let isKilled = false;
    if (pid !== undefined) groups.add(pid);
    // The exit is reported instead.
    stdin?.on("error", () => undefined);
    stdout?.setEncoding("utf8").on("data", listener.onStdout);
    stderr?.setEncoding("utf8").on("data", listener.onStderr);
    child.on("error", ({ message }) => listener.onEnd(`could not be started: ${message}`));
    child.on("exit", (code, signal) => {
      if (isKilled) return;
      if (pid !== undefined) killGroup(pid);
      listener.onExit();
      const end = (): void => {
        clearTimeout(timer);
        listener.onEnd(signal ? `was killed by ${signal}` : `exited with code ${code}`, code);
      };
      const timer = setTimeout(end, lastOutputMs);
      child.once("close", end);
    });
    return {
      write: (text) => void stdin?.write(text),
      kill() {
        isKilled = true;
        if (pid !== undefined) killGroup(pid);
        for (const stream of child.stdio) stream?.destroy();
      },
    };
  };
}

/** Only once, because the system may give the id to another process afterwards. */
function killGroup(pid: number): void {
  if (groups.delete(pid)) signalGroup(pid, "SIGKILL");
}
