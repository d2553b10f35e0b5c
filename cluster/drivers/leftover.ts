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

/** Removes the leftovers whose owner is certainly gone. */
export async function removeAbandoned(
  leftovers: readonly Leftover[],
  onProgress: (line: string) => void,
): Promise<void> {
  for (const { run, pid, remove } of leftovers.filter(({ state }) => state === "gone")) {
    onProgress(`removing the leftovers of run ${run}, whose process (pid ${pid}) has exited`);
    // Continue on errors: another run may be removing the same resources, or a container may have joined the network.
    for (const error of await remove()) onProgress(`run ${run}: ${String(error)}`);
  }
}
