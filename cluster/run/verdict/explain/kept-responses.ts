import { exchangesIn, type Op } from "porcupine-ts";
import { shownAnomalies } from "../../../../reports/explanation/ranking.ts";
import type { CheckerResult, KeptResponse } from "../../../../reports/result.ts";
import { truncated } from "../../../../reports/wording/describe.ts";
import type { RawResponse } from "../../../interfaces/node-env.ts";
import { quotable, unlessBinary } from "../../../interfaces/utilities/plain-text.ts";
import { redactFile } from "../../../system-files/archive/redact.ts";

const shownCharsMax = 4000;
/** More is kept than shown, because a secret must be whole when it is masked. */
const keptCharsMax = 2 * shownCharsMax;
/** The approximate memory of an entry without its text. */
const entryChars = 100;
const operationsPerAnomalyMax = 4;
const responsesPerOperationMax = 3;

/** The latest responses of a run, in memory. Only the checks can tell which of them matter. */
export class RecentResponses {
  readonly #charsMax: number;
  #older: RawResponse[] = [];
  #newer: RawResponse[] = [];
  #newerChars = 0;

  /** It keeps at least half of `charsMax`. */
  constructor(charsMax = 64e6) {
    this.#charsMax = charsMax;
  }

  readonly add = (response: RawResponse): void => {
    let { text } = response;
    // A slice alone would keep the whole string in memory.
    if (text.length > keptCharsMax) text = structuredClone(truncated(text, keptCharsMax));
    this.#newer.push({ ...response, text });
    this.#newerChars += entryChars + text.length;
    if (2 * this.#newerChars < this.#charsMax) return;
    [this.#older, this.#newer, this.#newerChars] = [this.#newer, [], 0];
  };

  list(): RawResponse[] {
    return this.#older.concat(this.#newer);
  }
}

/** Adds to each check the masked responses to the operations of the anomalies that reports show. */
export function withResponses(
  checks: readonly CheckerResult[],
  ops: readonly Op[],
  all: readonly RawResponse[] = [],
): readonly CheckerResult[] {
  if (all.length === 0) return checks;
  const [shown, exchanges] = [shownAnomalies(checks), exchangesIn(ops)];
  return checks.map((check) => {
    const indexes = new Set(
      shown
        .filter((one) => one.check === check)
        .flatMap(({ anomaly: { operation, related, core = [] } }) =>
          [...new Set([operation, ...core.map(({ index }) => index), ...related])].slice(
            0,
            operationsPerAnomalyMax,
          ),
        ),
    );
    const responses = exchanges.flatMap(({ call, end }): KeptResponse[] => {
      if (end === null || !indexes.has(call.index)) return [];
      return all
        .filter(({ process, at }) => process === call.process && call.time < at && at <= end.time)
        .slice(-responsesPerOperationMax)
        .map((response) => ({ operation: call.index, text: masked(response) }));
    });
    return responses.length === 0 ? check : { ...check, responses };
  });
}

/** A response may have a token that no file declares. */
function masked({ status, text }: RawResponse): string {
  const body = redactFile("", unlessBinary(quotable(text)));
  return truncated(`${status ?? ""} ${body}`.trim(), shownCharsMax);
}
