/** How a report writes moments and clients. A run has times and numbered clients, but a third-party history may have neither. */
export type Notation = {
  /** The time axis counts events, `nsPerPosition` apart. */
  readonly isByPosition: boolean;
  /** The positions only follow the file, and say nothing about when operations ran. */
  readonly lacksRealTime?: boolean;
  readonly clientNames: Readonly<Record<number, string>>;
};

/** One position per second, so that the axis and the URL show positions without a conversion. */
export const nsPerPosition = 1e9;

// Module state, like a locale: nearly every sentence and label depends on it, and one page has only one notation.
let current: Notation = { isByPosition: false, clientNames: {} };

/** Sets the notation for the lifetime of a page. */
export function setNotation(notation: Notation): void {
  current = notation;
}

/** Uses a notation while `write` runs. `write` must be synchronous. */
export function withNotation<Result>(notation: Notation, write: () => Result): Result {
  const before = current;
  current = notation;
  try {
    return write();
  } finally {
    current = before;
  }
}

export function isByPosition(): boolean {
  return current.isByPosition;
}

export function hasRealTime(): boolean {
  return current.lacksRealTime !== true;
}

/** A client's name in the history, or otherwise its number. */
export function clientName(process: number): string {
  return current.clientNames[process] ?? String(process);
}

/** Whether a client of the history has this name. */
export function isClientName(name: string): boolean {
  return Object.values(current.clientNames).includes(name);
}
