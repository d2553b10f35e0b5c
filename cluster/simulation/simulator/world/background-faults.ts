/**
 * The background faults of a simulated world, which apply even without a nemesis. They are plain JSON, chosen once per run.
 * Bounds are inclusive, and probabilities are in thousandths.
 */
export type BackgroundFaults = {
  /** Frames between nodes. */
  readonly network: {
    readonly delayMinUs: number;
    readonly delayMaxUs: number;
    /** The mean of an additional delay with an exponential distribution. */
    readonly tailMeanUs?: number;
    /** This share of the frames takes up to `slowMaxUs` longer, so other frames overtake them. */
    readonly slowPermille: number;
    readonly slowMaxUs: number;
    readonly lossPermille: number;
    readonly duplicatePermille: number;
  };
  /** Client requests and their responses. */
  readonly clients: { readonly delayMinUs: number; readonly delayMaxUs: number };
  /** The time from a request until the data is durable. */
  readonly disk: {
    readonly delayMinUs: number;
    readonly delayMaxUs: number;
    readonly slowPermille: number;
    readonly slowMaxUs: number;
  };
  /** Each node's monotonic clock and timers run up to this much too fast or too slow. */
  readonly clock: { readonly driftPpmMax: number };
};

/** A good network and good disks. */
export const calm: BackgroundFaults = {
  network: {
    delayMinUs: 200,
    delayMaxUs: 1000,
    slowPermille: 0,
    slowMaxUs: 0,
    lossPermille: 0,
    duplicatePermille: 0,
  },
  clients: { delayMinUs: 200, delayMaxUs: 1000 },
  disk: { delayMinUs: 500, delayMaxUs: 2000, slowPermille: 0, slowMaxUs: 0 },
  clock: { driftPpmMax: 0 },
};
