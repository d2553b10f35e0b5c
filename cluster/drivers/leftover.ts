/** The resources that one boot of a run created and did not remove, on any driver. */
export type Leftover = {
  /** The run's name; empty if the boot did not record it. */
  readonly run: string;
  /** `kept`: the run left it on purpose. Otherwise the state of its owner process (see `judgeOwner`). */
  readonly state: "kept" | "alive" | "gone" | "undecidable";
  /** The pid of the process that booted it, in that process's pid namespace. */
  readonly pid: number;
  /** Idempotent. Returns the errors. */
  remove(): Promise<readonly unknown[]>;
};
