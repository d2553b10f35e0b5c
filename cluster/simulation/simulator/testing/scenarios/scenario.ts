/** A port of one test from the 6.5840 labs. On failure, it throws an error that says what was expected. */
export type Scenario = {
  /** The lab and name of the original test, such as `3B Backup`. */
  readonly name: string;
  run(seed: number): void;
};

/** Builds a scenario that runs on its own lab. */
export function scenario<Lab>(
  name: string,
  open: (seed: number) => Lab,
  script: (lab: Lab) => void,
): Scenario {
  return { name, run: (seed) => script(open(seed)) };
}
