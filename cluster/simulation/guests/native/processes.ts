import type { Steps } from "../../../interfaces/pace.ts";
import type { DataDirectory } from "../data-directory.ts";
import type { Guest, Guests, Host } from "../guest.ts";
import { Lines } from "../lines.ts";
import type { ProcessReport } from "./orders.ts";
import { ProcessThread } from "./process-thread.ts";
import { RealClock } from "./real-clock.ts";

/** A run notices Ctrl-C only after an event. */
const heartbeatMs = 200;

/** Runs real processes in a simulated world, whose time then follows the real clock. */
export function openProcesses(file: string): Guests {
  const thread = new ProcessThread(file);
  const listeners = new Map<number, (report: ProcessReport) => void>();
  const folders: DataDirectory[] = [];
  const clock = new RealClock();
  let lastId = 0;

  function start(host: Host): Guest {
    const id = ++lastId;
    if (!folders.includes(host.data)) folders.push(host.data);
    const folder = folders.indexOf(host.data);
    thread.send({ kind: "start", id, folder, args: host.args });
    listeners.set(
      id,
      follow(host, () => listeners.has(id)),
    );
    const signal = (signal: NodeJS.Signals): void => thread.send({ kind: "signal", id, signal });
    return {
      input: (line) => thread.write(id, line),
      setPaused: (isPaused) => signal(isPaused ? "SIGSTOP" : "SIGCONT"),
      kill: () => {
        if (listeners.delete(id)) signal("SIGKILL");
      },
    };
  }

  function pace(steps: Steps): void {
    for (;;) {
      const nowNs = clock.waitUntil(steps.dueNs(), (ms) => thread.wait(ms));
      steps.skipTo(nowNs);
      for (const report of thread.receive()) {
        if (report.kind === "failed") throw thread.failure(report.message);
        if ("id" in report) listeners.get(report.id)?.(report);
      }
      while (steps.dueNs() <= nowNs) if (!steps.next()) return;
    }
  }

  return { start, pace, hasLagged: () => clock.hasLagged, close: () => thread.close() };
}

/** Turns the reports of a process into events of its node, so that they respect pauses and kills. */
function follow(host: Host, isAlive: () => boolean): (report: ProcessReport) => void {
  const lines = {
    stdout: new Lines((line) => isAlive() && host.stdout(line)),
    stderr: new Lines((line) => isAlive() && host.stderr(line)),
  };
  const beat = (): unknown => isAlive() && host.clock.setTimer(heartbeatMs, beat);
  beat();
  return (report) =>
    host.clock.setTimer(0, () => {
      if (report.kind !== "ended") return lines[report.kind].write(report.text);
      lines.stderr.flush();
      lines.stdout.flush();
      if (isAlive()) host.ended(report.ending);
    });
}
