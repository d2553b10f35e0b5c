import { messageOf, type StartLine, type StartWrite } from "porcupine-ts/internal";
import type { CheckerResult } from "../../../../reports/result.ts";
import { truncated } from "../../../../reports/wording/describe.ts";
import { ClusterError, InputError } from "../../../interfaces/errors.ts";
import type { CallLog } from "../../../interfaces/named-calls.ts";
import { hideSecrets } from "../../../interfaces/secrets/secrets.ts";
import { scaled } from "../../../interfaces/utilities/timeout-scale.ts";
import type { Boot, Boots } from "../../../run/lifecycle/boots.ts";
import { untilHealthy } from "../../../run/lifecycle/stages/await-health.ts";
import { whileAllLive } from "../../../run/lifecycle/stages/ended-early.ts";
import type { RunRequest } from "../../../run/run-request.ts";
import { redactFile } from "../../../systems/archive/redact.ts";
import { clientOpener, createTrialChecks } from "../../stages/try-checks.ts";
import { differenceOf, type Outlines, StartReads } from "./start-reads.ts";
import { StartWatch } from "./watch-start.ts";

/** A service without a health check may write a little later than it did in the control. */
const lateWriteMs = scaled(3000);
const lateReadMs = scaled(5000);
const problemCharsMax = 1000;
/** Other errors come from the driver. `try` reports an operation that fails as an error of the input. */
const ofApplication = ["E_NODE_EXITED", "E_NODE_UNHEALTHY", "E_INPUT"];

/** Boots with empty data and a kill after `write`, and then does what `try` does. The first boot fills `usual`. */
export async function bootAndTry(
  request: RunRequest,
  boots: Boots,
  write: StartWrite | undefined,
  usual: Outlines,
): Promise<{ readonly line: StartLine; readonly log: CallLog }> {
  const { system, drainSignal: signal } = request;
  const watch = new StartWatch(write);
  let problem: string | undefined;
  let isOfHost = false;

  try {
    const { cluster, env } = await boots.boot({
      beforeStart: (early) => watch.begin(early),
      claimsExit: (exit) => watch.claimsExit(exit),
    });
    await untilHealthy({ cluster, system, env, signal });
    await watch.end(write ? lateWriteMs : 0);
    if (watch.killed) await untilHealthy({ cluster, system, env, signal });
    watch.hasRecovered = true;
    const failed = watch.error ? undefined : await failedCheck(request, { cluster, env }, usual);
    problem = watch.error
      ? messageOf(watch.error)
      : failed && `${failed.checker}: ${failed.summary}`;
    // A check that cannot tell accuses nobody.
    isOfHost = failed?.verdict !== "invalid";
  } catch (error) {
    if (!(error instanceof ClusterError || error instanceof InputError)) throw error;
    problem = error.message;
    isOfHost = !ofApplication.includes(error.code);
  } finally {
    await watch.end(0);
  }
  if (watch.hostProblem) [problem, isOfHost] = [watch.hostProblem, true];
  const failure = problem !== undefined && {
    problem: truncated(
      redactFile("", hideSecrets(problem)).replace(/\s*\n\s*/g, " | "),
      problemCharsMax,
    ),
    isOfHost: isOfHost || watch.error !== undefined,
  };
  const isKilled = watch.killed !== undefined;
  const line = { boot: boots.count, ...(write && { write: write.name }), isKilled, ...failure };
  return { line, log: watch.log };
}

type Failure = Pick<CheckerResult, "checker" | "verdict" | "summary">;

async function failedCheck(
  request: RunRequest,
  boot: Boot,
  usual: Outlines,
): Promise<Failure | undefined> {
  const { system, model, workload, drainSignal } = request;
  const output = { say: () => undefined, progress: () => undefined };
  let failed: Failure[] = [];
  await whileAllLive(boot.cluster, drainSignal, async (signal) => {
    const { timeoutMs } = workload;
    const trial = { ...boot, system, model, timeoutMs, output, signal };
    const [checks, open] = [createTrialChecks(trial), clientOpener(trial, () => undefined)];
    const reads = new StartReads(system.explorable, () => open(0), usual, lateReadMs);
    await system.runPreflight?.(boot.env, boot.cluster.control.nodes, signal, async (...call) => {
      await checks.afterCall(...call);
      await reads.afterCall(...call);
    });
    failed = (await checks.finish()).filter(({ verdict }) => verdict !== "valid");
    await reads.finish();
    const { problem: summary, isCertain } = differenceOf(reads.seen, usual) ?? {};
    if (summary)
      failed.push({ checker: "reads", verdict: isCertain ? "invalid" : "unknown", summary });
    if (usual.size === 0) for (const entry of reads.seen) usual.set(...entry);
  });
  return failed.find(({ verdict }) => verdict === "invalid") ?? failed[0];
}
