import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";

/** A workload that shows a bug in a released store, and a control workload without the trigger, as arguments of `run`. */
export type KnownBug = {
  readonly name: string;
  /** Null for a workload with `trials`, which runs its own controls. */
  readonly control: string | null;
};

/** Finds each `STORE/known/NAME.yaml` that has a `NAME-control.yaml` next to it, or has the key `trials`. */
export function listKnownBugs(systemsFolder: string): readonly KnownBug[] {
  const files = readdirSync(systemsFolder, { recursive: true, encoding: "utf8" }).sort();
  return files.flatMap((file): KnownBug[] => {
    const [, name] = /^([^/]+\/known\/[^/]+)\.yaml$/.exec(file) ?? [];
    if (name === undefined) return [];
    if (files.includes(`${name}-control.yaml`)) return [{ name, control: `${name}-control` }];
    const hasTrials = /^trials:/m.test(readFileSync(join(systemsFolder, file), "utf8"));
    return hasTrials ? [{ name, control: null }] : [];
  });
}

/** The bugs whose names start with an entry of `wanted`, or all if it is empty. Throws if an entry matches none. */
export function pickKnownBugs<Bug extends { readonly name: string }>(
  bugs: readonly Bug[],
  wanted: readonly string[],
): readonly Bug[] {
  const fits = (prefix: string) => (bug: Bug) => bug.name.startsWith(prefix);
  const stray = wanted.find((prefix) => !bugs.some(fits(prefix)));
  if (stray !== undefined) {
    const names = bugs.map(({ name }) => name).join(", ");
    throw new Error(`expected the name of a known bug or a prefix of it (${names}), got ${stray}`);
  }
  return bugs.filter((bug) => wanted.length === 0 || wanted.some((prefix) => fits(prefix)(bug)));
}
