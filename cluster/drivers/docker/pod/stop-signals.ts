import type { NodeContainer } from "../../../interfaces/container.ts";

const comments = /(?:^|\s)#.*/g;
/** An `exec` that only redirects, as in `exec 2>&1`, does not replace the shell. */
const redirections = /\d?[<>]+&?[ \t]*[^\s;&|()]*/g;
/** Captures the name of a single command that is `exec` or `trap`. */
const builtIn = /^\s*(?:(?:then|else|do|\{|\w+=\S*)\s+)*(exec|trap)\s+\S/;
/** A trap that only cleans up, as in `trap "rm lock" EXIT`, passes nothing on. */
const stopSignal = /\b(?:(?:SIG)?(?:TERM|INT|QUIT)|15)\b/i;

function passesSignalOn(script: string): boolean {
  const plain = script.replace(comments, "").replace(redirections, "");
  const names = plain.split(/[\n;&|()]/).map((one) => builtIn.exec(one)?.[1]);
  return names.includes("exec") || (names.includes("trap") && stopSignal.test(plain));
}

/** Passes each signal on to the whole process group, and waits for it. The first `trap` keeps the shell from passing it twice. */
const forward = `for signal in TERM INT QUIT; do trap "trap '' $signal; kill -s $signal 0; wait; exit" $signal; done`;

/**
 * A stop signal reaches only the shell of a script that starts its store without `exec`, so a graceful stop would be a kill.
 * All of the script's processes therefore get the signal, and a trap makes the shell wait for them.
 */
export function withStopSignals(described: NodeContainer, hasInit: boolean): NodeContainer {
  const { command, env, prefersInit } = described;
  if (!prefersInit || command === null || !("script" in command)) return described;
  if (passesSignalOn(command.script)) return described;
  // On the same line, so that the shell's errors have the user's line numbers.
  const script = `trap 'wait; exit' TERM INT QUIT; ${command.script}`;
  if (hasInit)
    return { ...described, command: { script }, env: { TINI_KILL_PROCESS_GROUP: "1", ...env } };
  // A shell defers its traps while a command runs in the foreground. The init process is better, because a command in the
  // background ignores SIGINT and SIGQUIT unless it installs a handler.
  return { ...described, command: { script: `${forward}; (${script}\n) & wait $!` } };
}
