import { PassThrough } from "node:stream";
import { scaled } from "../../../interfaces/utilities/timeout-scale.ts";
import { plainWords, type ScriptEnd, type ScriptLimits, saidIn } from "../../shell.ts";
import type { Engine } from "./engine.ts";
import { statusOf } from "./engine-error.ts";
import { inTurn } from "./exec-turns.ts";

type Container = ReturnType<Engine["getContainer"]>;

/** How long to wait after a kill. No process exits in a frozen container. */
const endWithinMs = scaled(5_000);
/** How many output chunks are kept in addition to the first. Each has up to 64 KiB. */
const chunksMax = 1_000;

/** How the engine reports an image without a shell. */
const noShell = /^OCI runtime exec failed: .*exec: "sh": executable file not found/;

/**
 * Runs a script with `sh` in a container, as its user, `args` as `$1` and so on. It is killed, with what it started, when
 * it has not ended in time or `signal` is aborted. In an image without a shell, a plain command such as `etcd --version`
 * runs directly. Such a command cannot be killed, so it is abandoned instead. A list is a program with its arguments.
 */
export async function runScript(
  container: Container,
  script: string | readonly string[],
  { args = [], ...limits }: ScriptLimits & { readonly args?: readonly string[] } = {},
): Promise<ScriptEnd> {
  const argv = typeof script === "string" ? ["sh", "-c", script, "sh", ...args] : script;
  // The engine can start a command but not kill it, so the shell prints its pid first and keeps that pid through `exec`. A
  // single stream keeps the output in order.
  const wrapped = [
    "sh",
    "-c",
    `echo $$; exec "$@"${limits.separatesErrors ? "" : " 2>&1"}`,
    "sh",
    ...argv,
  ];
  const end = await runCommand(container, wrapped, limits);
  if (end.code === 0 || !noShell.test(end.errors || end.said)) return end;
  const words = typeof script === "string" ? plainWords(script) : script;
  return words === null ? end : runCommand(container, words, limits);
}

async function runCommand(
  container: Container,
  command: readonly string[],
  { withinMs = scaled(30_000), signal, separatesErrors }: ScriptLimits,
): Promise<ScriptEnd> {
  const printsPid = command[0] === "sh";
  const errors = separatesErrors ? collect() : undefined;
  const started = await start(container, command, errors?.sink);
  if (started === null)
    return { code: null, said: "the container is not running", isStopped: false };
  const { exec, stream, output } = started;
  let isStopped = false;
  const stop = (): void => {
    if (isStopped) return;
    isStopped = true;
    clearTimeout(timer);
    timer = setTimeout(() => stream.destroy(), endWithinMs);
    if (printsPid) void started.printed.then(kill);
  };
  const kill = (): void => {
    const pid = /^\d+/.exec(output.join(""))?.[0] ?? "";
    // Its children are in its process group, unless they left it.
    const killing = ["sh", "-c", "kill -KILL -$0 || kill -KILL $0", pid];
    // If the kill fails, the command is abandoned.
    void start(container, killing).catch(() => undefined);
  };
  let timer = setTimeout(stop, signal?.aborted === true ? 0 : withinMs);
  signal?.addEventListener("abort", stop);
  await started.ended;
  signal?.removeEventListener("abort", stop);
  clearTimeout(timer);
  const text = output.join("");
  const said = saidIn(printsPid ? text.replace(/^\d+\n/, "") : text, separatesErrors);
  const { ExitCode: code } = await exec.inspect();
  return {
    code,
    said,
    isStopped,
    ...(errors && { errors: saidIn(errors.output.join("")) }),
  };
}

function collect() {
  const output: string[] = [];
  const sink = new PassThrough({ encoding: "utf8" });
  sink.on("data", (text: string) => {
    output.push(text);
    if (output.length > chunksMax) output.splice(1, 1);
  });
  return { output, sink };
}

/** Null if the container is not running. */
async function start(container: Container, command: readonly string[], errors?: PassThrough) {
  const asked = { Cmd: [...command], AttachStdout: true, AttachStderr: true };
  const exec = await inTurn(container, () => container.exec(asked)).catch((error: unknown) => {
    if (statusOf(error) === 409) return null;
    throw error;
  });
  if (exec === null) return null;
  const stream = await exec.start({ hijack: true, stdin: false });
  const { output, sink } = collect();
  container.modem.demuxStream(stream, sink, errors ?? sink);
  const ended = new Promise<void>((resolve) => {
    sink.on("end", resolve);
    for (const event of ["end", "close", "error"]) stream.on(event, () => sink.end());
  });
  // On a busy machine, the time limit can pass before the shell has printed its pid.
  const printed = new Promise<void>((resolve) => sink.once("data", () => resolve()));
  return { exec, stream, output, printed, ended };
}
