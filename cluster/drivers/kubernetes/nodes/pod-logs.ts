import { createInterface } from "node:readline";
import { clipNotice, logBytesMax } from "../../../interfaces/utilities/clip-log.ts";
import { quotable } from "../../../interfaces/utilities/plain-text.ts";
import type { Creation } from "../../real-cluster.ts";
import type { ContainerStatus, Pod } from "../api/objects.ts";
import { containerOf, statusesOf } from "../api/pod-status.ts";
import { relayName } from "../relay/relay-objects.ts";
import type { Run } from "../run.ts";

type Log = { readonly lines: string[]; chars: number; gap?: string };

const retryMs = 2000;
const dayMs = 86_400_000;
const stampedLine = /^(\d{4}-\d\d-\d\dT\S+) (.*)$/s;

/** Follows the output of every container in the namespace, because the kubelet discards that of a replaced container. */
export class PodLogs {
  readonly #run: Run;
  readonly #creation: Pick<Creation, "sources" | "watchOutput">;
  readonly #logs = new Map<string, Log>();

  constructor(run: Run, creation: Pick<Creation, "sources" | "watchOutput">) {
    this.#run = run;
    this.#creation = creation;
    const followed = new Set<string>();
    run.view.on("pods", (pod) => {
      for (const { name } of pod.metadata.name === relayName ? [] : statusesOf(pod)) {
        const key = `${pod.metadata.uid}/${name}`;
        // It rejects when the view is closed.
        if (!followed.has(key)) this.#follow(pod, name).catch(() => {});
        followed.add(key);
      }
    });
  }

  /** A role's container logs under the name of its node. Every other container adds its own name. */
  nameOf(pod: Pod, container: string): string {
    const { pods } = this.#run;
    const node = pods.nodeOf(pod.metadata.uid);
    const isMain = node && containerOf(pod, pods.roleOf(node).container)?.name === container;
    return isMain ? node : `${node ?? pod.metadata.name}.${container}`;
  }

  lastLines(name: string, count: number): string {
    const lines = this.#logs.get(name)?.lines.slice(-count) ?? [];
    return quotable(lines.join("")).trim();
  }

  #open(name: string): Log {
    const log: Log = this.#logs.get(name) ?? { lines: [], chars: 0 };
    this.#logs.set(name, log);
    const text = (): string => `${log.gap ? clipNotice(log.gap) : ""}${log.lines.join("")}`;
    this.#creation.sources.set(name, {
      read: async (file) => Buffer.from(file === "log" ? text() : ""),
    });
    return log;
  }

  /** Reads each container of this name in turn, until the pod is gone. */
  async #follow(pod: Pod, container: string): Promise<void> {
    const { view } = this.#run;
    const status = (): ContainerStatus | undefined =>
      view
        .all("pods")
        .flatMap((one) => (one.metadata.uid === pod.metadata.uid ? statusesOf(one) : []))
        .find(({ name }) => name === container);
    let [id, stamp]: (string | undefined)[] = [];
    for (;;) {
      await view.until(() => !status() || status()?.containerID !== id, dayMs);
      if (status() === undefined) return;
      id = status()?.containerID;
      const name = this.nameOf(pod, container);
      const [log, sink] = [this.#open(name), this.#creation.watchOutput?.(name)];
      const hasEnded = (): boolean => status()?.containerID !== id || !status()?.state?.running;
      do {
        const end = await this.#read(pod, container, stamp, (line) => {
          append(log, line);
          sink?.write(Buffer.from(line));
        });
        stamp = end.stamp;
        if (/Forbidden/.test(end.errors)) log.gap = "the cluster does not allow reading it";
      } while (!(await view.until(hasEnded, retryMs)));
      sink?.end();
    }
  }

  /** Passes on the lines after the timestamp `after`, until the container or the connection ends. */
  async #read(
    pod: Pod,
    container: string,
    after: string | undefined,
    onLine: (line: string) => void,
  ) {
    const { kubectl, view } = this.#run;
    view.closed.throwIfAborted();
    const flags = ["--follow", "--timestamps", ...(after ? [`--since-time=${after}`] : [])];
    const { stdout, close, ended } = kubectl.open(["logs", pod.metadata.name, container, ...flags]);
    view.closed.addEventListener("abort", close);
    let stamp = after;
    for await (const line of createInterface({ input: stdout })) {
      // After a carriage return, a line has no timestamp of its own.
      const [, own = stamp ?? "", text = line] = stampedLine.exec(line) ?? [];
      if (own <= (after ?? "")) continue;
      stamp = own;
      onLine(`${text}\n`);
    }
    view.closed.removeEventListener("abort", close);
    return { stamp, errors: await ended };
  }
}

/** More than `logBytesMax` always remains, so that the saved log says that it is clipped. */
function append(log: Log, line: string): void {
  log.lines.push(line);
  log.chars += line.length;
  if (log.chars < 2 * logBytesMax) return;
  let dropped = 0;
  for (const { length } of log.lines) {
    if (log.chars - length <= logBytesMax) break;
    log.chars -= length;
    dropped += 1;
  }
  log.lines.splice(0, dropped);
}
