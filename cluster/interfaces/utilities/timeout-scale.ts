// On a slow machine, the user can multiply Whitewater's own time limits by the factor in this variable.
import { InputError } from "../errors.ts";

export const timeoutScaleVariable = "WHITEWATER_TIMEOUT_SCALE";

/** Null if the variable has a wrong value. */
function readScale(): number | null {
  const scale = Number(process.env[timeoutScaleVariable]?.trim() || 1);
  return scale >= 1 && scale <= 100 ? scale : null;
}

/** Never throws, because modules scale their limits while they load. */
export function timeoutScale(): number {
  return readScale() ?? 1;
}

/** One of Whitewater's own time limits. Code that also runs in the simulator uses its clock's `timeoutScale` instead. */
export function scaled(ms: number): number {
  return Math.round(ms * timeoutScale());
}

export function checkTimeoutScale(): void {
  if (readScale() !== null) return;
  const got = JSON.stringify(process.env[timeoutScaleVariable]);
  throw new InputError(`${timeoutScaleVariable}: expected a number from 1 to 100, got ${got}`);
}
