import { Stalls } from "porcupine-ts/internal";
import type { WrongData } from "../../../workloads/src/clients/run-lines.ts";
import type { Driver } from "../../interfaces/control.ts";
import { ClusterError, WrongResponseError } from "../../interfaces/errors.ts";
import { createHostClock } from "../../interfaces/utilities/host-clock.ts";
import type { DriverResult, RunRequest } from "../run-request.ts";
import { startsAgain } from "../verdict/checks/node-exits.ts";
import { type ClassifiedExit, classifyExit } from "../verdict/exits/classify-exit.ts";
import { type Boot, Boots } from "./boots.ts";
import { emptyLoad, recordRealLoad } from "./record-real-load.ts";
import { countFromLoad } from "./saved/count-from-load.ts";
import { crashBehind } from "./stages/ended-early.ts";

/** Boots the cluster, runs the load and collects the logs. After an error, it also ends the cluster. Otherwise `release` does. */
export async function withCluster(request: RunRequest, driver: Driver): Promise<DriverResult> {
  const boots = new Boots(request, driver);
  const failingSidecars = async () => (await boots.current?.cluster.failingSidecars?.()) ?? [];
  try {
    const { cluster, env, exits, wrongData } = await start(request, boots);
    // The load is time 0 in all output and charts, because building an image may have taken minutes before it.
    const isUp = exits.length === 0 && wrongData === undefined;
    const loadNs = isUp ? env.clock.now() : 0;
    const began = isUp ? { loadAtMs: Date.now() } : {};
    const clock = { ...createHostClock(boots.originNs + loadNs), stalls: new Stalls() };
    const options = { request, cluster, env: { ...env, clock }, loadNs };
    const load = isUp ? await recordRealLoad(options, boots) : emptyLoad(options, exits, wrongData);
    const collectedNs = clock.now();
    await boots.collect();
    await countFromLoad(request.runDir, loadNs, "trace", "logs", "assertions", "kubernetes.jsonl");
    const clockErrorNs = cluster.clockErrorNs();
    const provenance = { ...cluster.provenance, ...startsAgain(load.exits) };
    const driverResult = { load, provenance, collectedNs, clockErrorNs, loadNs, ...began };
    const failing = await failingSidecars();
    const release = async (isFound: boolean): Promise<string[]> => [
      ...failing,
      ...(await boots.end(isFound)),
    ];
    // Remove the cluster while the history is checked, unless keeping it depends on the verdict.
    const down = request.keep === "failed" ? null : release(false);
    return { ...driverResult, release: (isFound) => down ?? release(isFound) };
  } catch (error) {
    await boots.collect();
    // A side service that failed to form the cluster is the likely cause.
    if (error instanceof ClusterError)
      error.message = [error.message, ...(await failingSidecars())].join("\n");
    await boots.current?.cluster.explainFailure?.(error);
    const downErrors = await boots.end(false);
    if (downErrors.length === 0) throw error;
    throw new AggregateError([error, ...downErrors], String(error));
  }
}

/**
 * Boots and prepares the cluster. A crash or wrong data in the preflight check is returned, because it is a finding. The call
 * proxy, which reads the calls between an application's services, cannot know in advance that a client insists on TLS. Such an
 * application gets a second boot, in which TLS passes untouched.
 */
async function start(
  request: RunRequest,
  boots: Boots,
): Promise<Boot & { exits: readonly ClassifiedExit[]; wrongData?: WrongData }> {
  let boot: Boot | undefined;
  try {
    boot = await boots.boot();
    return { ...boot, exits: await boots.prepare(boot) };
  } catch (error) {
    const crash = request.terms.topology.application ? undefined : crashBehind(error);
    if (boot && crash) return { ...boot, exits: [classifyExit(crash)] };
    if (boot && error instanceof WrongResponseError && error.finding)
      return { ...boot, exits: [], wrongData: error.finding };
    // The boot of a local application ends before its first call.
    const hasCalled = boot !== undefined || request.system.deployment.kind !== "local";
    const isSuspect = hasCalled && request.needs.has("named-calls");
    const failure = error as Error & { readonly code?: string };
    if (!isSuspect || !/^E_(NODE_|INPUT|AGENT)/.test(failure.code ?? "")) throw error;
    if (boots.passesTls || !boots.hasFailedTls) {
      failure.message +=
        "\n  The system was started with the call proxy. To rule it out, use `try` or `explore --no-calls`.";
      throw error;
    }
    request.onProgress("a client insists on TLS, so Whitewater tries again and leaves TLS alone");
    boots.passesTls = true;
    return start(request, boots);
  }
}
