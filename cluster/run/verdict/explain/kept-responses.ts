import type { Op } from "porcupine-ts";
import { exchangesIn } from "porcupine-ts/internal";
import { shownAnomalies } from "../../../../reports/explanation/ranking.ts";
import type { CheckerResult, KeptResponse, SentRequest } from "../../../../reports/result.ts";
import { truncated } from "../../../../reports/wording/describe.ts";
import type { RawRequest, RawResponse } from "../../../interfaces/node-env.ts";
import { redactText } from "../../../interfaces/secrets/guess-secrets.ts";
import { mayBeSecretName } from "../../../interfaces/secrets/secret-names.ts";
import { hideSecrets } from "../../../interfaces/secrets/secrets.ts";
import { mapValues } from "../../../interfaces/utilities/callbacks.ts";
import { quotable, unlessBinary } from "../../../interfaces/utilities/plain-text.ts";
import { redactFile } from "../../../systems/archive/redact.ts";

const shownCharsMax = 4000;
/** More is kept than shown, because a secret must be whole when it is masked. */
const keptCharsMax = 2 * shownCharsMax;
/** The approximate memory of an entry without its texts. */
const entryChars = 250;
const operationsPerAnomalyMax = 8;
const responsesPerOperationMax = 3;

/** The latest requests and responses of a run, in memory. Only the checks can tell which of them matter. */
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
    let { request } = response;
    if (request && "body" in request && request.body !== null)
      request = { ...request, body: kept(request.body) };
    if (request && "line" in request) request = { ...request, line: kept(request.line) };
    const text = kept(response.text);
    this.#newer.push({ ...response, request, text });
    this.#newerChars += entryChars + text.length + charsIn(request);
    if (2 * this.#newerChars < this.#charsMax) return;
    [this.#older, this.#newer, this.#newerChars] = [this.#newer, [], 0];
  };

  list(): RawResponse[] {
    return this.#older.concat(this.#newer);
  }
}

function kept(text: string): string {
  // A slice alone would keep the whole string in memory.
  return text.length > keptCharsMax ? structuredClone(truncated(text, keptCharsMax)) : text;
}

function charsIn(request: RawRequest | undefined): number {
  if (request === undefined || "line" in request) return request?.line.length ?? 0;
  const texts = [request.path, request.body ?? "", ...Object.values(request.headers)];
  return texts.reduce((sum, text) => sum + text.length, 0);
}

/** Adds to each check the masked requests and responses of the operations of the anomalies that reports show. */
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
        .filter(({ process, at }) => process === call.process && call.time <= at && at <= end.time)
        .slice(-responsesPerOperationMax)
        .map(({ f, request, status, text }) => ({
          operation: call.index,
          text: truncated(`${status ?? ""} ${masked(text)}`.trim(), shownCharsMax),
          ...(request && { request: maskedRequest(request) }),
          ...(f !== call.f && { isOwnRead: true }),
        }));
    });
    return responses.length === 0 ? check : { ...check, responses };
  });
}

/** A message may have a token that no file declares. */
function masked(text: string): string {
  return redactFile("", unlessBinary(quotable(text)));
}

function maskedRequest({ origin, ...request }: RawRequest): SentRequest {
  if ("line" in request)
    return { address: origin, line: truncated(masked(request.line), shownCharsMax) };
  const { method, path, headers, body } = request;
  // The body must stay as it was sent, so that it can be sent again.
  const shown = body && truncated(redactFile("", redactText(hideSecrets(body))), shownCharsMax);
  return {
    method,
    url: masked(origin + path),
    headers: mapValues(headers, (value, name) => (mayBeSecretName(name) ? "***" : masked(value))),
    body: shown,
    ...(body !== null && body.length > shownCharsMax && { isCut: true }),
  };
}
