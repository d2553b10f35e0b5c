import { join } from "node:path";
import { messageOf } from "porcupine-ts/internal";
import { pinnedNodes } from "../../../workloads/src/groups-and-phases.ts";
import type { BootOptions, Cluster, Driver } from "../../interfaces/control.ts";
import { ClusterError } from "../../interfaces/errors.ts";
import type { ClientEnv } from "../../interfaces/node-env.ts";
import { nodeNames } from "../../interfaces/topology.ts";
import { followsLogs } from "../planning/triggers.ts";
import type { RunRequest } from "../run-request.ts";
import type { ClassifiedExit } from "../verdict/exits/classify-exit.ts";
import { clientEnvOf } from "./client-env.ts";
import { appendFiles } from "./saved/append-files.ts";
import { saveStarts } from "./saved/saved-starts.ts";
import { untilHealthy } from "./stages/await-health.ts";
import { whileAllLive } from "./stages/ended-early.ts";

/** One start of the system with fresh data. */
export type Boot = { readonly cluster: Cluster; readonly env: ClientEnv };

/** The clusters of a run, one at a time. Only an exploration boots more than once. All their clocks count from the first boot. */
export class Boots {
  readonly originNs: number = Number(process.hrtime.bigint());
  /** Undefined while no cluster exists. */
  current: Boot | undefined;
  count = 0;
  /** Whether the call proxy has failed a connection that needs untouched TLS. */
  hasFailedTls = false;
  /** Whether later boots let TLS connections through the call proxy untouched. `with-cluster.ts` sets it after such a failure. */
  passesTls = false;
  readonly #request: RunRequest;
  readonly #driver: Driver;
  readonly #problems = new Set<string>();

  constructor(request: RunRequest, driver: Driver) {
    this.#request = request;
    this.#driver = driver;
  }

  /** Replaces the current cluster by one with empty data. */
  async boot(changes: Partial<BootOptions> = {}): Promise<Boot> {
    const [request, { originNs }] = [this.#request, this];
    const { system, workload } = request;
    await this.collect({ isQuiet: true });
    await this.#remove();
    this.count += 1;
    const cluster = await this.#savingFiles((runDir) =>
      this.#driver.boot({
        run: request.run,
        systemName: system.name,
        nodes: nodeNames(workload.nodes, system),
        deployment: system.deployment,
        timeouts: system.timeouts,
        ready: system.ready,
        options: workload.options,
        // Client bugs are planted where the client is opened.
        ...(request.bug?.openClient === null && { bug: request.bug }),
        runDir,
        needs: request.needs,
        tls: {
          passes: this.passesTls,
          onFailure: () => Object.assign(this, { hasFailedTls: true }),
        },
        zoning: request.terms.topology,
        followsLogs: followsLogs(request),
        originNs,
        seed: request.seed,
        onProgress: this.#onProgress,
        signal: request.drainSignal,
        ...changes,
      }),
    ).catch((error: unknown) => {
      if (this.count === 1 || !(error instanceof AggregateError)) throw error;
      // The boot and its cleanup both failed. The run must still report its earlier trials.
      this.#problems.add(messageOf(error.errors.at(-1)));
      throw new ClusterError("E_DOCKER", messageOf(error.errors[0]));
    });
    this.current = { cluster, env: clientEnvOf(cluster, originNs, request.runDir) };
    return this.current;
  }

  /** Waits for health, runs the preflight check and starts the clients. Resolves with the crashes of a built-in system. */
  async prepare({ cluster, env }: Boot): Promise<readonly ClassifiedExit[]> {
    const { system, workload, drainSignal: signal } = this.#request;
    const [{ runPreflight, leaderFrom }, { nodes }] = [system, cluster.control];
    this.#onProgress(`waiting for all nodes to respond${leaderFrom ? " and for a leader" : ""}`);
    const exits = await untilHealthy({ cluster, system, env, signal });
    if (exits.length === 0 && runPreflight !== undefined) {
      this.#onProgress("preflight check: running each operation once");
      const modes = [...new Set(workload.groups?.flatMap(({ mode }) => mode ?? []))];
      await whileAllLive(cluster, signal, (live) =>
        runPreflight(env, nodes, live, undefined, modes),
      );
      await whileAllLive(cluster, signal, async (live) => {
        // Ending the clients also ends the wait for a program that starts slowly.
        const end = (): void => system.endClients?.(env);
        live.addEventListener("abort", end, { once: true });
        try {
          await system.startClients?.(env, nodes, workload.clients, pinnedNodes(workload));
        } finally {
          live.removeEventListener("abort", end);
        }
      });
    }
    await cluster.syncDisks?.();
    return exits;
  }

  /** Ends the clients of the current cluster, and saves its files. */
  async collect({ isQuiet }: { readonly isQuiet?: boolean } = {}): Promise<void> {
    if (this.current === undefined) return;
    const [{ cluster, env }, { runDir, system }] = [this.current, this.#request];
    system.endClients?.(env);
    if (!isQuiet) this.#request.onProgress("collecting logs and traces");
    await this.#savingFiles((folder) => cluster.collect(folder));
    // A full disk must not keep the cluster from being removed.
    await saveStarts(runDir, cluster.starts ?? [], system.source?.variables).catch(() => undefined);
  }

  /**
   * Removes the current cluster, or leaves it running for `--keep`. `--keep failed` applies only if `isFound`, which means that
   * the verdict is `invalid`. A second Ctrl-C overrides both. The errors of all boots are returned, never thrown.
   */
  async end(isFound: boolean): Promise<string[]> {
    const { keep, abortSignal, onKept } = this.#request;
    const isKept = keep === "always" || (keep === "failed" && isFound);
    if (isKept && !abortSignal.aborted && this.current !== undefined) {
      try {
        onKept?.(await this.current.cluster.keep());
        return [...this.#problems];
      } catch (error) {
        this.#problems.add(`the cluster could not be left running: ${messageOf(error)}`);
      }
    }
    if (this.current !== undefined) this.#request.onProgress("removing the cluster");
    await this.#remove();
    return [...this.#problems];
  }

  async #remove(): Promise<void> {
    if (this.current === undefined) return;
    const { cluster } = this.current;
    this.current = undefined;
    await cluster
      .down()
      .catch((error) => this.#problems.add(`cleanup failed: ${messageOf(error)}`));
  }

  /** A driver overwrites its files, so a later boot writes to a folder of its own. */
  #savingFiles<Result>(save: (folder: string) => Promise<Result>): Promise<Result> {
    const { runDir } = this.#request;
    if (this.count === 1) return save(runDir);
    const folder = join(runDir, `boot-${this.count}`);
    return save(folder).finally(() => appendFiles(folder, runDir, this.count));
  }

  /** The steps of later boots would only repeat those of the first. */
  readonly #onProgress = (line: string): void => {
    if (this.count === 1) this.#request.onProgress(line);
  };
}
