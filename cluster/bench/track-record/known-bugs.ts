import { readdirSync } from "node:fs";

/** A workload that shows a bug in a released store, and a control workload without the trigger, as arguments of `run`. */
export type KnownBug = { readonly name: string; readonly control: string };

/** Finds each `STORE/known/NAME.yaml` that has a `NAME-control.yaml` next to it. */
export function listKnownBugs(systemsFolder: string): readonly KnownBug[] {
  return readdirSync(systemsFolder, { recursive: true, encoding: "utf8" })
    .sort()
    .flatMap((file) => {
      const [, name] = /^([^/]+\/known\/[^/]+)-control\.yaml$/.exec(file) ?? [];
      return name === undefined ? [] : [{ name, control: `${name}-control` }];
    });
}

/** The bugs whose names start with an entry of `wanted`, or all if it is empty. Throws if an entry matches none. */
export function pickKnownBugs(
  bugs: readonly KnownBug[],
  wanted: readonly string[],
): readonly KnownBug[] {
  const fits = (prefix: string) => (bug: KnownBug) => bug.name.startsWith(prefix);
  const stray = wanted.find((prefix) => !bugs.some(fits(prefix)));
  if (stray !== undefined) {
    const names = bugs.map(({ name }) => name).join(", ");
    throw new Error(`expected the name of a known bug or a prefix of it (${names}), got ${stray}`);
  }
  return bugs.filter((bug) => wanted.length === 0 || wanted.some((prefix) => fits(prefix)(bug)));
}
