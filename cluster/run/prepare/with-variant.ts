import { resolve } from "node:path";
import { formatVariant } from "../../../reports/wording/variant.ts";
import { InputError } from "../../interfaces/errors.ts";
import { parseVariant } from "../../systems/variants.ts";
import type { PlanFlags } from "../planning/repeat-command.ts";
import { isStoredRun } from "./read-stored-run.ts";
import { addSystem, type WithSystems } from "./with-system.ts";

type ReadWorkload = {
  readonly text: string;
  readonly registries: WithSystems;
  readonly flags: PlanFlags;
  /** False for the default workload of a system file. */
  readonly isWritten: boolean;
};

/**
 * Applies `--variant` to the system of a run. The returned flag names every dimension, so that the reproduce command still works
 * after the file's defaults change. Throws an `InputError`.
 */
export function withVariant<Read extends ReadWorkload>(name: string, read: Read): Read {
  const { registries, flags } = read;
  const isStored = isStoredRun(name);
  const tested = [...(registries.systemFiles ?? [])].find(([file, name]) => {
    const { system = name } = flags;
    return system === name || resolve(system) === file;
  });
  if (isStored || tested === undefined) {
    if (flags.variant === undefined) return read;
    throw new InputError(
      isStored
        ? `${name} is a stored run, which includes its variant. Remove --variant`
        : "--variant applies only to a system file with `variants`",
    );
  }
  const [file, system] = tested;
  const chosen =
    flags.variant === undefined
      ? read
      : addSystem(file, registries, undefined, parseVariant(flags.variant));
  const variant = chosen.registries.systems.get(system)?.source?.variant;
  if (variant === undefined) return read;
  const isDefaultWorkload = !read.isWritten && resolve(name) === file;
  return {
    ...read,
    text: isDefaultWorkload ? chosen.text : read.text,
    registries: chosen.registries,
    flags: { ...flags, variant: formatVariant(variant) },
  };
}
