import { LastSeen } from "./last-seen.ts";
import type { Draws, ModelGenerator } from "./model-generator.ts";

/** Generates `read`, `write`, and `cas` from the value that the thread saw last (initially `null`) to a unique value. */
export function createCasRegister({ uniqueValue }: Draws): ModelGenerator {
  const values = new LastSeen<unknown>();
  return {
    build: ({ f }, key, { thread }, target) => {
      if (f === "read") return { f, key };
      const to = uniqueValue();
      // Rivals conflict only if they expect the same value.
      const from = target ? values.latest(key) : values.get(thread, key);
      return { f, key, value: f === "cas" ? [from ?? null, to] : to };
    },
    observe: ({ thread }, { f, key = "", value }, completion) => {
      if (completion.type !== "ok") return;
      if (f === "read") values.set(thread, key, completion.value);
      else values.set(thread, key, Array.isArray(value) ? value[1] : value);
    },
    forgetKey: (key) => values.forgetKey(key),
  };
}
