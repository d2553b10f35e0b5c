import { existsSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { beginWith, formats, models } from "porcupine-ts";
import { type CheckFileInput, streamHistory } from "porcupine-ts/node";
import { plural } from "../../../../reports/wording/describe.ts";
import { maskResult } from "../../../interfaces/secrets/mask-data.ts";
import { describeAnomaly } from "../../../run/lifecycle/watch/live-check.ts";
import { findByName } from "../../../run/planning/find-by-name.ts";
import { formatError } from "../../terminal/errors.ts";
import { exitCodes, worstExitCode } from "../../terminal/exit-code.ts";
import { type InterruptWords, watchInterrupts } from "../../terminal/interrupt.ts";
import { createOutput, type OutputFlags } from "../../terminal/output.ts";
import { announceCheck } from "./announce-check.ts";
import { checkJson } from "./check-json.ts";
import { printNotes } from "./describe-reading.ts";
import { accountForTruncation } from "./incomplete-history.ts";

type FollowOptions = OutputFlags &
  Required<Pick<CheckFileInput, "file" | "format" | "functions" | "initial">> &
  Pick<CheckFileInput, "nil"> & {
    /** Overrides the model that the file names. */
    readonly model?: string;
  };

const words: InterruptWords = {
  first: "interrupted: checking the operations read so far",
  second: "interrupted again: still checking the operations read so far",
  further: "still checking the operations read so far",
};

/**
 * Checks a history while it is written. Violations are printed to stderr immediately. The verdict follows when the run is over
 * (its `result.json` appears next to the history) or at Ctrl-C.
 */
export async function followHistory(options: FollowOptions): Promise<number> {
  const { file } = options;
  const isAuto = options.format === "auto";
  const format = isAuto
    ? undefined
    : findByName("format", options.format, new Map(Object.entries(formats)));
  const output = createOutput(options);
  using interrupt = watchInterrupts(output.warn, words);
  const known = new Map(Object.entries(models));
  const everyMs = process.stderr.isTTY === true ? 500 : 10_000;
  const rssBytes = process.memoryUsage.rss();
  let shownMs = Number.NEGATIVE_INFINITY;
  try {
    const resultFile = join(dirname(resolve(file)), "result.json");
    const { result: streamed, ...facts } = await streamHistory({
      file,
      nil: options.nil,
      ...(format === undefined ? {} : { format }),
      functions: options.functions,
      chooseModel: (named) =>
        beginWith(findByName("model", options.model ?? named ?? "", known), options.initial),
      isOver: () => existsSync(resultFile),
      signal: interrupt.drainSignal,
      onAnomaly: (anomaly) => output.note(describeAnomaly(maskResult(anomaly))),
      onProgress: ({ operations }) => {
        if (performance.now() - shownMs < everyMs) return;
        shownMs = performance.now();
        output.progress(`${plural(operations, "operation")} so far`);
      },
    });
    printNotes(output, facts);
    const isEarly = interrupt.drainSignal.aborted;
    const read = { file, checker: "linearizable", facts: isEarly ? null : facts };
    const result = accountForTruncation(maskResult(streamed), read);
    const operationCount = Number(result.stats?.["operations"] ?? 0);
    const code = exitCodes[result.verdict];
    const exitCode = isEarly ? worstExitCode([code, exitCodes.interrupted]) : code;
    // Reading and checking are interleaved and mostly wait, so they have no meaningful timings.
    const untimed = { checkMs: null, facts: { ...facts, operationCount, parseMs: null } };
    const checked = { ...read, result, ...untimed };
    announceCheck(output, { ...checked, name: file, exitCode });
    const peakRssBytes = Math.max(0, process.resourceUsage().maxRSS * 1024 - rssBytes);
    output.json(checkJson({ ...checked, core: result.anomalies[0]?.core ?? [], peakRssBytes }));
    return exitCode;
  } catch (error) {
    if (!interrupt.drainSignal.aborted) throw error;
    output.warn(formatError(error));
    return exitCodes.interrupted;
  }
}
