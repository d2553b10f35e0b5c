// For the `change-feed` model: the values that each key may hold. `calls` counts invocations, and serves as a logical clock.
import { mappingIn } from "../yaml/yaml-source.ts";
import { stepsOf } from "./generators/feed-events.ts";
import type { JournalLine } from "./recorder.ts";

/** A value that a key may hold. `calls` is the number of calls that began before its acknowledgement. */
type Candidate = { readonly value: unknown; readonly calls: number };

const missing: readonly Candidate[] = [{ value: null, calls: 0 }];

/** Follows the clients' writes and reads. It only decides how long the run waits for the watchers, and no verdict. */
export class KeyValues {
  /** The number of calls so far. */
  calls = 0;
  readonly writtenKeys: Set<unknown> = new Set();
  readonly lastReads: Map<string, unknown> = new Map();
  /** The calls in flight by process, with the number of those that began before them. */
  readonly #open = new Map<JournalLine["process"], { line: JournalLine; earlier: number }>();
  readonly #candidates = new Map<string, readonly Candidate[]>();

  /** Takes every line of the clients. Calls `onChange` for each acknowledged change. */
  record(line: JournalLine, onChange: (key: string, earlierCalls: number) => void): void {
    const { process, type, f, key, value } = line;
    const call = this.#open.get(process);
    if (type === "invoke") this.#open.set(process, { line, earlier: this.calls++ });
    else this.#open.delete(process);
    if (type === "invoke")
      for (const step of stepsOf(line, undefined)) this.writtenKeys.add(step.key);
    if (call === undefined || type === "fail") return;
    const isOk = type === "ok";
    if (isOk && f === "get") this.lastReads.set(String(key), mappingIn(value)["value"]);
    for (const step of stepsOf(call.line, value).filter(({ hasChanged }) => hasChanged)) {
      const before = this.#candidates.get(step.key) ?? missing;
      const kept = before.filter(({ calls }) => !isOk || calls > call.earlier);
      const calls = isOk ? this.calls : Infinity;
      this.#candidates.set(step.key, [...kept, { value: step.value, calls }]);
      if (isOk) onChange(step.key, call.earlier);
    }
  }

  /** False if an acknowledged write has replaced this value. */
  mayHold(key: string, value: unknown): boolean {
    return (this.#candidates.get(key) ?? missing).some((one) => one.value === value);
  }
}
