// With `load`, the user's own test suite sends the requests of a run. A round is one execution, and `turn` selects its replica.
import assert from "node:assert/strict";
import { join } from "node:path";
import { messageOf } from "porcupine-ts/internal";
import type { LaunchedProgram } from "../../../interfaces/client-launcher.ts";
import type { ClientEnv } from "../../../interfaces/node-env.ts";
import type { Suite, SuiteRound } from "../../../interfaces/suite.ts";
import { outputSummary } from "../../../interfaces/utilities/output-summary.ts";
import { plainText } from "../../../interfaces/utilities/plain-text.ts";
import { boundedLog } from "../../../systems/clients/bounded-log.ts";
import { launchLocally } from "../../../systems/clients/launch-locally.ts";
import type { SystemFile } from "../../../systems/system-file.ts";
import { RecordingProxy } from "./recording-proxy.ts";

/** Test runners print their failures last. */
const outputCharsMax = 20_000;
/** pytest-base-url and Playwright read the last two by themselves. */
const urlVariables = ["BASE_URL", "PYTEST_BASE_URL", "PLAYWRIGHT_TEST_BASE_URL"];

/** Runs the command of `load` on this machine, with a recording proxy in front of each entry service. */
export function openSuite(
  { suite, tls, topology }: Pick<SystemFile, "suite" | "tls" | "topology">,
  { addresses = {}, logFolder }: Pick<ClientEnv, "addresses" | "logFolder">,
): Suite {
  assert(suite !== undefined, "the system has `load`");
  const { roles = {}, services: balanced = {} } = topology(Object.keys(addresses));
  // A Kubernetes Service chooses the replica itself.
  const targetsOf = (name: string) => (Object.hasOwn(balanced, name) ? [name] : roles[name]);
  const services = suite.services.map((name) => ({ name, proxy: new RecordingProxy(tls) }));
  const launch = launchLocally(suite.original ?? suite.folder);
  // A prompt must not wait for input.
  const command = `exec </dev/null; ${suite.command}`;
  // Each stage has its own limit, because the expected failures under faults may fill a log.
  const logOf = (stage: string) =>
    logFolder === undefined ? undefined : boundedLog(join(logFolder, `suite-${stage}.log`));
  const logs = { "warm-up": logOf("warm-up"), load: logOf("load"), end: logOf("end") };
  let variables: Promise<Record<string, string>> | undefined;

  async function listen(): Promise<Record<string, string>> {
    // After a failure, Playwright would serve its report until someone presses Ctrl-C.
    const env: Record<string, string> = { PLAYWRIGHT_HTML_OPEN: "never" };
    for (const { name, proxy } of services) {
      const url = await proxy.listen();
      const own = `BASE_URL_${name.toUpperCase().replace(/\W/g, "_")}`;
      for (const variable of [own, ...urlVariables]) env[variable] ??= url;
    }
    return env;
  }

  function start(round: SuiteRound): (failure: string) => void {
    let program: LaunchedProgram | undefined;
    let output = "";
    let hasEnded = false;
    const keep = (text: string): void => {
      output = (output + text).slice(-outputCharsMax);
    };
    const end = (how: string, code?: number | null): void => {
      if (hasEnded) return;
      hasEnded = true;
      program?.kill();
      for (const { proxy } of services) proxy.aimAt(null);
      logs[round.stage]?.(
        `[whitewater] round ${round.number} ${how}\n${plainText(output).trimEnd()}\n`,
      );
      const failure = [how, outputSummary(output)].filter(Boolean).join(": ");
      round.onEnd(code === 0 ? null : failure);
    };
    for (const { name, proxy } of services) {
      const replicas = targetsOf(name) ?? [];
      const node = replicas[round.turn % replicas.length] ?? "";
      proxy.aimAt({ ...round, node, address: addresses[node] ?? assert.fail(`no node ${node}`) });
    }
    const listener = { onStdout: keep, onStderr: keep, onExit: () => undefined, onEnd: end };
    variables ??= listen();
    variables
      .then((env) => {
        if (!hasEnded) program = launch({ command, env }, listener);
      })
      .catch((error) => end(`could not be started: ${messageOf(error)}`));
    return end;
  }

  return {
    turns: Math.max(...services.map(({ name }) => targetsOf(name)?.length ?? 1)),
    start,
    close() {
      const close = () => services.forEach(({ proxy }) => void proxy.close());
      variables?.then(close, close);
    },
  };
}
