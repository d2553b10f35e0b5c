import { canonicalJson, fieldsOf, isSameJson } from "../base/json.ts";
import type { Model } from "../contracts/model.ts";
import type { Operation } from "../history/operation.ts";
import { fastPath } from "../linearizability/fast-paths/locks/fenced-lock.ts";
import { diagnoseTokens, reasonOfTokens } from "../reasons/fenced-lock.ts";
import { explainWith } from "../reasons/finding.ts";

/** What the lock has granted and what the guarded resource has accepted. */
type State = {
  /** The highest token granted so far; 0 before the first. */
  readonly granted: number;
  /** The token of the last write; 0 before the first. */
  readonly written: number;
  readonly value: unknown;
};

/**
 * A lock with a lease, and a resource that the lock's tokens guard. `key` names both.
 *
 * A lease may expire without its holder knowing, so holders may overlap. The model requires that tokens increase from one
 * `acquire` to the next, and that a `write` with an older token than the last write's is `fenced`. `release` succeeds only
 * while its token is the latest. An `acquire` with an unknown outcome has no observable effect.
 */
export const model: Model<State> = {
  name: "fenced-lock",
  summary: "a lock with a lease, whose fencing tokens keep earlier holders from writing",
  functions: ["acquire", "release", "write", "read"],
  reads: ["read"],
  partitionByKey: true,
  malformed: ({ f, outcome, input, output }) => {
    const isResult = f === "acquire" || f === "read";
    if (isResult && outcome !== "ok") return undefined;
    const { token } = fieldsOf(isResult ? output : input);
    if (Number.isSafeInteger(token) && Number(token) >= 0) return undefined;
    return `expected {"token":non-negative integer,...}, got token ${JSON.stringify(token)}`;
  },
  init: () => ({ granted: 0, written: 0, value: null }),
  step,
  key: ({ granted, written, value }) => `${granted} ${written} ${canonicalJson(value)}`,
  isObserver: ({ f, outcome, output }) =>
    f === "read" ||
    f === "release" ||
    outcome === "refused" ||
    (f === "acquire" && outcome !== "ok" && output === undefined),
  describeState: ({ granted, written, value }) =>
    `token ${granted} granted, ${JSON.stringify(value)} written with token ${written}`,
  describeOperation,
  fastPath,
  explain: explainWith(diagnoseTokens, describeOperation),
  reason: reasonOfTokens,
};

function step(state: State, operation: Operation): State | undefined {
  const { f, outcome, input, output } = operation;
  if (f === "write") return stepWrite(state, operation);
  if (f === "acquire") return stepAcquire(state, operation);
  if (outcome !== "ok") return state;
  if (f === "release") return tokenOf(input) === state.granted ? state : undefined;
  const seen = fieldsOf(output);
  const isState = seen["token"] === state.written && isSameJson(seen["value"], state.value);
  return isState ? state : undefined;
}

/** An acquire whose token is unknown has no observable effect. */
function stepAcquire(state: State, { outcome, output }: Operation): State | undefined {
  if (output === undefined) return state;
  const granted = tokenOf(output);
  if (granted > state.granted) return { ...state, granted };
  return outcome === "ok" ? undefined : state;
}

function stepWrite(state: State, { outcome, error, input }: Operation): State | undefined {
  const token = tokenOf(input);
  const isFenced = token < state.written;
  if (outcome === "refused") return isFenced || error !== "fenced" ? state : undefined;
  if (!isFenced) return { ...state, written: token, value: fieldsOf(input)["value"] };
  return outcome === "ok" ? undefined : state;
}

function tokenOf(value: unknown): number {
  return Number(fieldsOf(value)["token"]);
}

function describeOperation({ process, f, outcome, input, output, error }: Operation): string {
  const end = outcome === "ok" ? "ok" : (error ?? "unknown");
  const who = `client ${process}: ${f}`;
  if (f === "acquire") return `${who} -> ${outcome === "ok" ? `token ${tokenOf(output)}` : end}`;
  if (f === "release") return `${who} token ${tokenOf(input)} -> ${end}`;
  const { value, token } = fieldsOf(f === "write" ? input : output);
  const what = `${JSON.stringify(value)} with token ${token}`;
  if (f === "write") return `${who} ${what} -> ${end}`;
  return `${who} -> ${outcome === "ok" ? what : end}`;
}
