import type { NodeName } from "../../../interfaces/node-env.ts";
import { commandWithinMs } from "../../command-end.ts";
import {
  noShell,
  plainWords,
  type ScriptEnd,
  type ScriptLimits,
  type Shell,
  saidIn,
} from "../../shell.ts";
import { kubernetesError } from "../api/kubectl.ts";
import type { Run } from "../run.ts";
import type { PodLogs } from "./pod-logs.ts";

/** Without this line, a failure is kubectl's own and says nothing about the command. */
const exitLine = /command terminated with exit code \d+\s*$/;
/** What kubectl logs about its discovery and its connection. */
const ownLogLine = /^[EW]\d{4} [\d:.]+ +\d+ (memcache|websocket|v\d|gcp|azure)\.go:.*$/gm;

/** Kubernetes cannot kill a command, so one that is stopped may keep running in its container. */
export function shellOf({ kubectl, pods }: Run, logs: PodLogs, node: NodeName): Shell {
  async function exec(
    words: readonly string[],
    { withinMs = commandWithinMs, signal, separatesErrors }: ScriptLimits,
  ): Promise<ScriptEnd> {
    const placement = pods.of(node);
    if (!placement?.containerId)
      return { code: null, said: "the container is not running", isStopped: false };
    const args = [
      "exec",
      placement.pod,
      `--container=${pods.statusOf(node)?.name}`,
      "--",
      ...words,
    ];
    const { code, isStopped, stdout, stderr } = await kubectl.attempt(args, { withinMs, signal });
    const end = { code: code === 0 || exitLine.test(stderr) ? code : null, isStopped };
    const errors = stderr.replace(exitLine, "").replace(ownLogLine, "");
    if (separatesErrors) return { ...end, said: saidIn(stdout, true), errors: saidIn(errors) };
    return { ...end, said: saidIn(`${stdout}\n${errors}`) };
  }

  return {
    node,
    async run(script, limits = {}) {
      if (typeof script !== "string") return exec(script, limits);
      const end = await exec(["sh", "-c", script], limits);
      const words = (end.errors ?? end.said).includes(noShell) ? plainWords(script) : null;
      return words === null ? end : exec(words, limits);
    },
    lastLines: async (count) => logs.lastLines(node, count),
    errorOf: (what, cause) => kubernetesError(`${what}: ${cause}`),
  };
}
