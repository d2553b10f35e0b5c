import { type Duplex, PassThrough } from "node:stream";
import { finished } from "node:stream/promises";
import type { LaunchProgram } from "../../../interfaces/client-launcher.ts";
import { reasonOf } from "../engine/engine-error.ts";
import type { Container } from "./pod-software.ts";

/**
 * Runs its arguments. The engine cannot kill a command. It only closes the command's input when the caller disconnects, so
 * this script kills the command's process group one second after that.
 */
const endWithInput =
  "pipe=/tmp/.client-$$; [ -p $pipe ] || mkfifo $pipe; exec 3<&0; " +
  "(cat <&3 >$pipe; sleep 1; kill -KILL 0) >/dev/null 2>&1 & " +
  '"$@" <$pipe 3<&- & wait $!';

/** Runs client programs in `folder` of a running container, through the engine's API. */
export function launchInContainer(container: Container, folder: string): LaunchProgram {
  return ({ command, env }, listener) => {
    const input = new PassThrough();
    const stdout = new PassThrough({ encoding: "utf8" }).on("data", listener.onStdout);
    const stderr = new PassThrough({ encoding: "utf8" }).on("data", listener.onStderr);
    let stream: Duplex | null = null;
    let isKilled = false;
    let exitCode: number | null = null;

    /** Resolves with how the program ended. */
    async function run(): Promise<string> {
      const exec = await container.exec({
        Cmd: ["sh", "-c", endWithInput, "sh", "sh", "-c", command],
        Env: Object.entries(env).map(([name, value]) => `${name}=${value}`),
        WorkingDir: folder,
        AttachStdin: true,
        AttachStdout: true,
        AttachStderr: true,
      });
      stream = isKilled ? null : await exec.start({ hijack: true, stdin: true });
      if (stream === null || isKilled) return "was killed";
      container.modem.demuxStream(stream, stdout, stderr);
      input.pipe(stream);
      // The engine resets the connection of a program that exits with unread input.
      await finished(stream, { writable: false }).catch(() => undefined);
      if (isKilled) return "was killed";
      listener.onExit();
      const { ExitCode: code, Running: isRunning } = await exec.inspect();
      if (!isRunning) exitCode = code;
      return isRunning ? "lost its connection to Docker" : `exited with code ${code}`;
    }

    void run()
      .catch((error: unknown) => `could not be run in its container: ${reasonOf(error)}`)
      .then((how) => {
        stream?.destroy();
        if (!isKilled) listener.onEnd(how, exitCode);
      });
    return {
      write: (text) => void input.write(text),
      kill() {
        isKilled = true;
        stream?.destroy();
      },
    };
  };
}
