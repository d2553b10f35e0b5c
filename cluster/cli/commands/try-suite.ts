import type { Op } from "porcupine-ts";
import { Interpreter } from "../../../nemesis/actor/interpreter.ts";
import type { CheckerResult } from "../../../reports/result.ts";
import { SuiteLoad } from "../../../workloads/src/clients/application/suite-load.ts";
import { passesWithoutFaults } from "../../applications/stages/suite-stages.ts";
import type { ClientEnv } from "../../interfaces/node-env.ts";
import type { System } from "../../interfaces/system.ts";
import { checkSuite } from "../../run/verdict/checks/check-suite.ts";
import type { Output } from "../terminal/output.ts";

type SuiteContext = { system: System; env: ClientEnv; output: Output; signal: AbortSignal };

/** Runs the command of `load` as a warm-up does. Empty if the system has none. */
export async function trySuite({
  system,
  env,
  output,
  signal,
}: SuiteContext): Promise<CheckerResult[]> {
  if (system.openSuite === undefined) return [];
  const ops: Op[] = [];
  const suite = new SuiteLoad({
    suite: system.openSuite(env),
    clock: env.clock,
    record: (line) => ops.push(line as Op),
    timeoutMs: 0,
  });
  output.progress("running the suite");
  const options = { onProgress: output.say, isOver: () => signal.aborted };
  const rounds = passesWithoutFaults(suite, options);
  await new Promise((resolve) => new Interpreter(env.clock).spawn(rounds, resolve));
  suite.close();
  signal.throwIfAborted();
  return checkSuite(ops, "warm-up");
}
