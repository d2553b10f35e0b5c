import type { Command } from "commander";
import { dockerDriver } from "../../drivers/docker/docker-driver.ts";
import { runningDriver } from "../../drivers/running/running-driver.ts";
import { createHostClock } from "../../interfaces/host-clock.ts";
import { loadRegistries } from "../../registry/registry.ts";
import { untilHealthy } from "../../run/await-health.ts";
import { whileAllLive } from "../../run/ended-early.ts";
import { nodeNames } from "../../run/node-names.ts";
import { timestamp } from "../../run/run-id.ts";
import { readSystem } from "../../systems/read-system.ts";
import { checkSystem, systemSubject } from "../../systems/system-subject.ts";
import { watchInterrupts } from "../terminal/interrupt.ts";
import { createOutput } from "../terminal/output.ts";
import { QuestionLog } from "../terminal/question-log.ts";

export function declareTry(command: Command): void {
  command
    .argument("<system>", "a system file")
    .addHelpText(
      "after",
      `
Boots the system once, does each operation of its model, shows question and answer, and compares them with
the model. Nothing is broken, nothing is judged, and nothing is left behind.

Example:
  whitewater try system.yaml`,
    )
    .action(async (file: string) => {
      process.exitCode = await tryCommand(file);
    });
}

async function tryCommand(file: string): Promise<number> {
  const output = createOutput({ json: false, ...process });
  const { models } = await loadRegistries();
  const system = readSystem(file, models, output.note);
  const subject = systemSubject(system);
  const interrupt = watchInterrupts(output.warn, {
    first: "interrupted: letting go of the nodes",
    second: "still removing them",
    further: "still removing them",
  });
  const signal = interrupt.soft;
  const originNs = Number(process.hrtime.bigint());
  const { software } = system;
  const driver = "running" in software ? runningDriver(software.running) : dockerDriver();
  const cluster = await driver.boot({
    run: `try-${timestamp(new Date())}`,
    subject: system.name,
    ...software,
    nodes: nodeNames(system.nodesDefault),
    needs: new Set(),
    originNs,
    seed: 0,
    onProgress: output.progress,
    signal,
  });
  const { requester, addresses, clientLauncher = [], control } = cluster;
  const env = { clock: createHostClock(originNs), requester, addresses, clientLauncher };
  const questions = new QuestionLog(output.say);
  try {
    output.progress("waiting until every node answers");
    await untilHealthy({ cluster, subject, env, signal });
    const check = (live: AbortSignal) =>
      checkSystem({
        system,
        env,
        nodes: control.nodes,
        signal: live,
        onStep: (...step) => questions.hear(...step),
      }).finally(() => questions.end());
    await whileAllLive(cluster, signal, check);
    output.say(`every operation does what ${system.model} says; next: whitewater run ${file}`);
    return 0;
  } finally {
    subject.endClients?.(env);
    output.progress("letting go of the nodes");
    await cluster.down();
    interrupt.dispose();
  }
}
