import type { NodeName } from "../interfaces/node-env.ts";
import { plainText, withoutEscapes } from "../interfaces/utilities/plain-text.ts";

/** How a command in a container ended, and what it wrote to standard output and error. */
export type ScriptEnd = {
  /** Null if the container is not running, or the command was abandoned. */
  readonly code: number | null;
  readonly said: string;
  /** With `separatesErrors`: standard error, which `said` then omits. */
  readonly errors?: string;
  /** The command timed out. */
  readonly isStopped: boolean;
};

export type ScriptLimits = {
  readonly withinMs?: number;
  readonly signal?: AbortSignal;
  /** Standard output is then data. It keeps its secrets, because a mask would change its meaning. */
  readonly separatesErrors?: boolean;
};

export function saidIn(output: string, separatesErrors = false): string {
  return (separatesErrors ? withoutEscapes : plainText)(output).trim();
}

/** Runs commands in the container of a node, on any driver that has containers. */
export type Shell = {
  readonly node: NodeName;
  /** A string is a script for `sh`, and a list is a program with its arguments. */
  run(script: string | readonly string[], limits?: ScriptLimits): Promise<ScriptEnd>;
  /** The end of the container's own output. */
  lastLines(count: number): Promise<string>;
  /** The driver's error for a command that can never run. */
  errorOf(what: string, cause: string): Error;
};

/** A container runtime's error for an image without a shell. */
export const noShell = 'exec: "sh": executable file not found';

/** The words of a script that a shell would only split at spaces, or null. An image without a shell can run them. */
export function plainWords(script: string): string[] | null {
  const command = script.trim();
  return /^[\w./-]+(?: +[\w./:=,@+-]+)*$/.test(command) ? command.split(/ +/) : null;
}
