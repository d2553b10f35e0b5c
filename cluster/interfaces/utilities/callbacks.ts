import type { Done } from "../control.ts";

/** Runs `call` for all items concurrently. Calls `done` after the last one, with the first error, if any. */
export function forEach<T>(
  items: readonly T[],
  call: (item: T, done: Done) => void,
  done: Done,
): void {
  collect<T, null>(
    items,
    (item, next) => call(item, (error) => next(error, null)),
    (error) => done(error),
  );
}

/** Like `forEach`, with the results in the order of the items (null where a call failed). */
export function collect<T, Result>(
  items: readonly T[],
  call: (item: T, done: (error: Error | null, result: Result) => void) => void,
  done: (error: Error | null, results: readonly (Result | null)[]) => void,
): void {
  const results = items.map((): Result | null => null);
  let pending = items.length;
  let firstError: Error | null = null;
  if (pending === 0) {
    done(null, results);
    return;
  }
  items.forEach((item, at) => {
    call(item, (error, result) => {
      if (error === null) results[at] = result;
      else firstError ??= error;
      pending -= 1;
      if (pending === 0) done(firstError, results);
    });
  });
}

/** Runs the calls in sequence and stops at the first error. */
export function inTurn(calls: readonly ((done: Done) => void)[], done: Done): void {
  const [first, ...rest] = calls;
  if (first === undefined) {
    done(null);
    return;
  }
  first((error) => {
    if (error === null) inTurn(rest, done);
    else done(error);
  });
}

/** Builds an object with one field per name. It assigns field by field because probes call it often. */
export function byName<Value>(
  names: readonly string[],
  value: (name: string, at: number) => Value,
): Record<string, Value> {
  const values: Record<string, Value> = {};
  names.forEach((name, at) => {
    values[name] = value(name, at);
  });
  return values;
}

/** Like `collect`, for calls that cannot fail. The results are keyed by name, in the order of the names. */
export function collectByName<Result>(
  names: readonly string[],
  call: (name: string, done: (result: Result) => void) => void,
  done: (results: Record<string, Result>) => void,
): void {
  collect<string, Result>(
    names,
    (name, next) => call(name, (result) => next(null, result)),
    (_error, results) => done(byName(names, (_, at) => results[at] as Result)),
  );
}

export function mapValues<Value, Result>(
  record: Readonly<Record<string, Value>>,
  change: (value: Value, name: string) => Result,
): Record<string, Result> {
  return Object.fromEntries(Object.entries(record).map(([name, one]) => [name, change(one, name)]));
}
