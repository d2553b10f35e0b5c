/** A stretch of a simulation, taken one event at a time. */
export type Steps = {
  /** The virtual time of the next step. */
  dueNs(): number;
  /** Lets virtual time pass without an event. It moves neither backwards nor beyond the next step. */
  skipTo(ns: number): void;
  /** Fires the next event. Returns false when the stretch is over. */
  next(): boolean;
};

/** Takes all the steps, and decides when. It lets the error of an event pass, and is then called again. */
export type Pace = (steps: Steps) => void;
