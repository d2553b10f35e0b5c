import type { Rng } from "../../../interfaces/utilities/rng.ts";
import type { Host } from "../guest.ts";
import type { ProgramClock } from "./time.ts";
import type { Timers } from "./timers.ts";
import type { Turns } from "./turns.ts";

/** Where a program believes its main file to be. */
export const mainPath = "/app/main.js";

/** The state of one simulated process of a user's JavaScript program. `turns` is its event loop. */
export type Runtime = {
  readonly host: Host;
  readonly turns: Turns;
  readonly clock: ProgramClock;
  readonly timers: Timers;
  readonly rng: Rng;
};

/**
 * Adds the members of `real` that `own` lacks. Constants keep their values, and a call of a function ends the program as
 * unsupported. A gap thus never looks like the program's bug, and a library may import what it does not use.
 */
export function refuseRest<Own extends object>(
  turns: Turns,
  prefix: string,
  real: object,
  own: Own,
): Own {
  const names = Object.getOwnPropertyNames(real);
  for (const name in real) names.push(name);
  for (const name of names) {
    if (name in own) continue;
    const set = (value: unknown): unknown => {
      Object.defineProperty(own, name, { value, writable: true });
      return value;
    };
    const get = (): unknown => set(refused(turns, prefix + name, Reflect.get(real, name)));
    Object.defineProperty(own, name, { get, set, configurable: true, enumerable: true });
  }
  return own;
}

export function refused(turns: Turns, name: string, real: unknown): unknown {
  if (Object(real) !== real || Array.isArray(real)) return real;
  // It may be called with `new`, or extended.
  function refuse(): never {
    return turns.unsupported(name);
  }
  return refuseRest(turns, `${name}.`, real as object, typeof real === "function" ? refuse : {});
}

/** Copies the named members, as far as this version of Node.js has them. */
export function pick(real: object, names: string): object {
  const present = names.split(/\s+/).filter((name) => name in real);
  return Object.fromEntries(present.map((name) => [name, Reflect.get(real, name)]));
}
