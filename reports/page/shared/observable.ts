import { useEffect, useLayoutEffect, useState } from "preact/hooks";

/** A value outside any component, for state that changes 60 times a second and must not trigger rendering. */
export type Observable<T> = {
  readonly get: () => T;
  readonly set: (value: T) => void;
  /** Calls the listener after each change. Returns a function that unsubscribes. */
  readonly subscribe: (listener: (value: T, before: T) => void) => () => void;
};

export function observable<T>(initial: T): Observable<T> {
  let value = initial;
  const listeners = new Set<(value: T, before: T) => void>();
  return {
    get: () => value,
    set: (next) => {
      if (Object.is(next, value)) return;
      const before = value;
      value = next;
      for (const listener of [...listeners]) listener(next, before);
    },
    subscribe: (listener) => {
      listeners.add(listener);
      return () => listeners.delete(listener);
    },
  };
}

/** Selects part of a value. The component re-renders when that part changes. */
export function useObserved<T, Part>(from: Observable<T>, pick: (value: T) => Part): Part {
  const [part, setPart] = useState(() => pick(from.get()));
  useLayoutEffect(() => {
    const update = () => setPart(() => pick(from.get()));
    update();
    return from.subscribe(update);
  }, [from]);
  return part;
}

/** The value once it has been unchanged for `ms`, for work that is too slow to do in every frame. */
export function useSettled<T>(from: Observable<T>, ms: number): T {
  const [value, setValue] = useState(from.get);
  useEffect(() => {
    let timer: ReturnType<typeof setTimeout> | undefined;
    const stop = from.subscribe((next) => {
      clearTimeout(timer);
      timer = setTimeout(() => setValue(() => next), ms);
    });
    return () => {
      clearTimeout(timer);
      stop();
    };
  }, [from]);
  return value;
}
