import { messageOf } from "porcupine-ts/internal";
import type { Exec } from "../../interfaces/control.ts";
import type { FaultJob } from "./fault-process.ts";
import { moduleCommand, replyOf } from "./run-custom-checks.ts";
import { runProcess } from "./run-process.ts";

/** Calls a function of a custom fault in its own process. Ctrl-C does not reach that process, so a heal still completes. */
export async function runCustomFault(
  job: FaultJob,
  timeoutMs: number,
  exec?: Exec,
): Promise<unknown> {
  const ended = new AbortController();
  const commands: unknown[] = [];
  async function respond(line: string): Promise<string> {
    const { id, node, argv } = JSON.parse(line);
    const command = exec?.(node, argv, ended.signal).then(
      (output) => ({ output }),
      (error) => ({ error: messageOf(error) }),
    );
    commands.push(command);
    return JSON.stringify({ id, ...(await command) });
  }
  const end = await runProcess({
    ...moduleCommand("fault-process", job),
    input: respond,
    timeoutMs,
  });
  // A command of a failed injection must not take effect after the heal.
  ended.abort();
  await Promise.all(commands);
  return replyOf(end);
}
