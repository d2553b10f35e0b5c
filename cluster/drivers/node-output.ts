import { StringDecoder } from "node:string_decoder";
import { stripVTControlCharacters } from "node:util";
import { messageOf } from "porcupine-ts/internal";
import { matchLines } from "porcupine-ts/node";
import type { BootOptions } from "../interfaces/control.ts";
import { InputError } from "../interfaces/errors.ts";
import { probeOf } from "../interfaces/ready.ts";
import type { NodeListener } from "../interfaces/run-events.ts";
import { hideSecrets } from "../interfaces/secrets/secrets.ts";
import { quotable } from "../interfaces/utilities/plain-text.ts";

/** Receives what one process prints, from its start to its end. */
export type OutputSink = {
  /** Each stream has its own unfinished line. Default: standard output. */
  write(bytes: Buffer, stream?: "stdout" | "stderr"): void;
  /** The process has ended. Idempotent. */
  end(): void;
};

/** Called at every start of a node, or of a container next to the nodes. */
type WatchOutput = (name: string) => OutputSink;

export type NodeOutput = {
  /** Null when neither `--verbose`, a log probe nor a trigger needs the output. */
  readonly watch: WatchOutput | null;
  /** Whether the node's current process has printed a line that matches the log probe. Throws if its pattern took too long. */
  hasMatched(name: string): boolean;
};

/** The rest of a longer line is dropped, so output without line ends cannot fill the memory. */
const lineCharsMax = 2 ** 16;

/** Splits the nodes' live output into lines, for `--verbose`, the log probe and triggers. */
export function createNodeOutput(
  { ready, onDetail }: Pick<BootOptions, "ready" | "onDetail">,
  onLog?: NodeListener["onLog"],
  onFailure?: NodeListener["onFailure"],
): NodeOutput {
  const probes = ready?.kind === "by-node" ? Object.values(ready.probes) : [ready];
  const wantsAll = onDetail !== undefined || onLog !== undefined;
  const processes = new Map<string, { isMatched: boolean; isEnded: boolean }>();
  let failure: InputError | null = null;
  const hasMatch = (name: string, lines: readonly string[]): boolean => {
    const probe = probeOf(ready, name);
    if (probe?.kind !== "log") return false;
    try {
      return failure === null && matchLines(probe.pattern, lines).length > 0;
    } catch (error) {
      failure = new InputError(`${probe.place}: ready.log: ${messageOf(error)}`);
      onFailure?.(failure);
      return false;
    }
  };

  const watch: WatchOutput = (name) => {
    // Each start has its own state, so late output of an earlier process cannot make this one ready.
    const state = { isMatched: false, isEnded: false };
    processes.set(name, state);
    const open = () => ({ decoder: new StringDecoder(), partial: "" });
    const streams = { stdout: open(), stderr: open() };
    const take = (raw: readonly string[]): void => {
      const lines = raw.map((line) => stripVTControlCharacters(line).replace(/\r$/, ""));
      state.isMatched ||= hasMatch(name, lines);
      for (const line of lines) {
        onLog?.(name, hideSecrets(line));
        onDetail?.(`${name} | ${quotable(line).replaceAll("\t", "  ")}`);
      }
    };
    return {
      write(bytes, from = "stdout") {
        if (state.isMatched && !wantsAll) return;
        const stream = streams[from];
        const lines = (stream.partial + stream.decoder.write(bytes)).split("\n");
        stream.partial = (lines.pop() ?? "").slice(0, lineCharsMax);
        take(lines);
      },
      end() {
        state.isEnded = true;
        for (const stream of Object.values(streams)) {
          if (stream.partial !== "") take([stream.partial]);
          stream.partial = "";
        }
      },
    };
  };

  return {
    watch: wantsAll || probes.some((probe) => probe?.kind === "log") ? watch : null,
    hasMatched(name) {
      if (failure !== null) throw failure;
      const state = processes.get(name);
      return state?.isMatched === true && !state.isEnded;
    },
  };
}
