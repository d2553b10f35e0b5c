import { spawn } from "node:child_process";
import { once } from "node:events";
import { InputError } from "../../interfaces/errors.ts";
import { type ProcessExit, processExit } from "../../interfaces/exits.ts";
import { scaled } from "../../interfaces/utilities/timeout-scale.ts";
import { classifyExit } from "../../run/verdict/exits/classify-exit.ts";
import { floodIn } from "./find-flood.ts";
import type { Lab } from "./labs.ts";

/** How far a lab got, as its program reports. */
type Progress = { readonly stage: "leader" | "put" | "get" | "done"; readonly said?: string };

/** In characters. It is large because a crash prints its cause before the stacks of all goroutines. */
const tailLength = 2 ** 18;
const withinMs = scaled(60_000);

/** The result of a lab's first operations. `why` is a clause about the lab. */
export type FirstOperations =
  | { readonly kind: "done" }
  | { readonly kind: "not-done"; readonly why: string }
  | { readonly kind: "crashed"; readonly exit: ProcessExit };

/** Runs a lab's servers and one clerk briefly in one process. Throws an `InputError` if the lab prints too much. */
export async function tryLab(program: string, { name, nodes }: Lab): Promise<FirstOperations> {
  const child = spawn(program, ["try", String(nodes)], {
    stdio: ["ignore", "pipe", "pipe"],
    timeout: withinMs,
    killSignal: "SIGKILL",
  });
  let stdout = "";
  let stderr = "";
  child.stdout.setEncoding("utf8").on("data", (text: string) => {
    stdout += text;
  });
  let flood: string | null = null;
  // A lab may print endlessly.
  child.stderr.setEncoding("utf8").on("data", (text: string) => {
    stderr = (stderr + text).slice(-tailLength);
    flood ??= floodIn(text, name);
    if (flood !== null) child.kill("SIGKILL");
  });
  const [code, signal] = await once(child, "close");
  if (flood !== null) throw new InputError(flood);
  if (code !== 0) {
    const exit = processExit({ node: name, atNs: 0, ending: { code, signal }, log: stderr });
    return classifyExit(exit).blame === "host"
      ? { kind: "not-done", why: `it made no progress: ${exit.reason}` }
      : { kind: "crashed", exit };
  }
  const { stage, said = "" }: Progress = JSON.parse(stdout.trimEnd().split("\n").at(-1) ?? "");
  if (stage === "done") return { kind: "done" };
  const why =
    stage === "leader"
      ? "its servers never elected a leader. Have you implemented Raft's leader election?"
      : `a clerk's first ${stage} failed: ${said}`;
  return { kind: "not-done", why };
}
