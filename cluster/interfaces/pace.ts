/** A part of a simulation that runs one event at a time. */
export type Steps = {
  /** The virtual time of the next step. */
  dueNs(): number;
  /** Advances virtual time to `ns` without running an event, but never beyond the next step. */
  skipTo(ns: number): void;
  /** Runs the next event. Returns false when this part has ended. */
  next(): boolean;
};

/**
 * Runs all the steps and controls their timing, for example to follow the real clock for a user's program.
 * If an event throws, the error propagates, and the simulator calls this again.
 */
export type Pace = (steps: Steps) => void;
