import { canonicalJson, fieldsOf, isSameJson } from "../base/json.ts";
import { isCount } from "../base/numbers.ts";
import type { LookAhead, Model } from "../contracts/model.ts";
import type { Operation } from "../history/operation.ts";
import { forms, outcomes } from "../history/operations.ts";
import { fastPath } from "../linearizability/fast-paths/versioned-kv.ts";
import { explainWith } from "../reasons/finding.ts";
import { reasonOfRejections } from "../reasons/rejected-puts.ts";
import { atLeast, atMost, diagnoseVersions } from "../reasons/versioned-kv.ts";
import { versionedRules } from "./shared/versioned-rules.ts";

/** One key: version 0 is "absent", then the value is null. */
type State = { readonly value: unknown; readonly version: number };

/**
 * Conditional puts on versions, as in MIT 6.5840. `get` returns `{value, version}`. `put` carries `{value, version}`, takes
 * effect iff that is the current version, and then increments the version.
 *
 * An acknowledged put matched. `ErrVersion`: the key was present with another version. `ErrNoKey`: the key was absent. A
 * `maybe` put was evaluated before its return, with or without effect.
 */
export const model: Model<State> = {
  name: "versioned-kv",
  summary: "versioned values by key: get and conditional put",
  functions: ["get", "put"],
  reads: ["get"],
  partitionByKey: true,
  maybeIsEvaluated: true,
  malformed: ({ f, outcome, input, output }) => {
    const { version } = fieldsOf(f === "get" && outcome === "ok" ? output : input);
    if ((f === "get" && outcome !== "ok") || isCount(version)) return undefined;
    return `expected {"value":...,"version":non-negative integer}, got version ${JSON.stringify(version)}`;
  },
  readable: ({ functions, f, outcome, input, output }) => {
    const get = functions.indexOf("get");
    return (row) => {
      if (f[row] !== get) return input.form[row] === forms.versioned;
      return outcome[row] !== outcomes.ok || output.form[row] === forms.versioned;
    };
  },
  init: () => ({ value: null, version: 0 }),
  callsTo: (value) => [{ f: "put", input: { value, version: 0 } }],
  step: (state, operation) => {
    if (operation.f === "get") return stepGet(state, operation) ? state : undefined;
    return stepPut(state, operation);
  },
  key: ({ value, version }) => `${version} ${canonicalJson(value)}`,
  isObserver: ({ f, outcome }) => f === "get" || outcome === "refused",
  describeState: describeContents,
  describeOperation,
  fastPath,
  rules: versionedRules,
  lookAhead,
  explain: explainWith(diagnoseVersions, describeOperation),
  reason: reasonOfRejections,
};

function stepGet(state: State, { outcome, output }: Operation): boolean {
  if (outcome === "refused") return state.version === 0;
  if (outcome !== "ok") return true;
  const seen = fieldsOf(output);
  return seen["version"] === state.version && isSameJson(seen["value"], state.value);
}

function stepPut(state: State, operation: Operation): State | undefined {
  const { value, version } = fieldsOf(operation.input);
  const isMatch = version === state.version;
  if (operation.outcome === "refused") {
    const isAbsent = state.version === 0;
    const isExpected = operation.error === "ErrNoKey" ? isAbsent : !isAbsent;
    return isExpected && !isMatch ? state : undefined;
  }
  if (isMatch) return { value, version: state.version + 1 };
  return operation.outcome === "ok" ? undefined : state;
}

function lookAhead(operations: readonly Operation[]): LookAhead<State> {
  const valueRead = new Map<number, unknown>();
  for (const operation of operations) {
    if (operation.outcome !== "ok") continue;
    // A successful put determines its version's value, just as a read does.
    const { value } = fieldsOf(operation.f === "get" ? operation.output : operation.input);
    valueRead.set(atLeast(operation), value);
  }
  return {
    admits: ({ value, version }) =>
      !valueRead.has(version) || isSameJson(valueRead.get(version), value),
    progress: ({ version }) => version,
    neededUntil: () => -Infinity,
    isUnique: () => false,
    isBlind: () => false,
    limit: atMost,
  };
}

function describeOperation({ process, f, outcome, input, output, error }: Operation): string {
  const who = `client ${process}`;
  if (f === "get") {
    if (outcome !== "ok") return `${who}: get -> ${error ?? "unknown"}`;
    const { value, version } = fieldsOf(output);
    return `${who}: get -> ${describeContents({ value, version })}`;
  }
  const { value, version } = fieldsOf(input);
  const end = outcome === "ok" ? "ok" : (error ?? "unknown");
  return `${who}: put ${JSON.stringify(value)} if version ${version} -> ${end}`;
}

/** No store can have a value at version 0, so such a value is shown as it was observed. */
function describeContents({ value, version }: { value: unknown; version: unknown }): string {
  if (version === 0 && (value ?? null) === null) return "absent";
  return `${JSON.stringify(value)} at version ${version}`;
}
