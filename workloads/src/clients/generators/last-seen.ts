type Seen<Value> = { latest: Value; readonly byThread: (Value | undefined)[] };

/** The last value that each thread saw for each key. Its size is at most the keys in use times the threads. */
export class LastSeen<Value> {
  readonly #byKey = new Map<string, Seen<Value>>();

  get(thread: number, key: string): Value | undefined {
    return this.#byKey.get(key)?.byThread[thread];
  }

  /** The last value that any thread saw. */
  latest(key: string): Value | undefined {
    return this.#byKey.get(key)?.latest;
  }

  set(thread: number, key: string, value: Value): void {
    const seen = this.#byKey.get(key) ?? { latest: value, byThread: [] };
    this.#byKey.set(key, seen);
    seen.latest = value;
    seen.byThread[thread] = value;
  }

  forgetKey(key: string): void {
    this.#byKey.delete(key);
  }
}
