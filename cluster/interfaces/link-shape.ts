/** The faults on the frames (messages) from one node to another. Probabilities are in thousandths. Delays add to the latency. */
export type LinkShape = {
  readonly lossPermille: number;
  readonly duplicatePermille: number;
  /** Each frame gets a random delay in this inclusive range. A wide range reorders frames unless `isOrdered` is set. */
  readonly delayMinMs: number;
  readonly delayMaxMs: number;
  /** A delayed frame never arrives before one that was sent earlier. */
  readonly isOrdered: boolean;
  /** Frames are held until the shape is removed, and then delivered. */
  readonly isClogged: boolean;
  /** Held frames arrive in order within this time, with their original spacing scaled to fit. 0 means all at once. */
  readonly drainMs: number;
  /** The simulator saves some frames to deliver them again later. This is the average time between two repeats. 0 means none. */
  readonly repeatEveryMs?: number;
  /** The probability, for each type of frame, that an old one follows a restart or role change of the receiver. */
  readonly onChangePermille?: number;
  /** The probability that the original of a saved frame is dropped, with all frames of its type for up to 1 s. */
  readonly withholdPermille?: number;
  /** A setting that only one fault uses. That fault's file documents it. */
  readonly [setting: string]: number | boolean | undefined;
};

/** A link without faults. */
export const plainLink: LinkShape = {
  lossPermille: 0,
  duplicatePermille: 0,
  delayMinMs: 0,
  delayMaxMs: 0,
  isOrdered: false,
  isClogged: false,
  drainMs: 0,
  repeatEveryMs: 0,
  onChangePermille: 0,
  withholdPermille: 0,
};
