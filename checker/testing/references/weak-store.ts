import type { Random } from "../random.ts";
import type { Case } from "../reference.ts";
import { interleave, type Planned } from "./calls.ts";
import { apply, firstState } from "./explanations.ts";

const writesOf: Record<string, readonly string[]> = {
  register: ["write"],
  cas: ["write", "cas", "cas"],
  versioned: ["put"],
  string: ["put", "append", "append"],
  list: ["append"],
  set: ["add"],
};

/** A history of one key on a store that sometimes lags, reorders writes, ignores conditions or returns rubbish. */
export function weakHistory(
  random: Random,
  types: readonly string[] = Object.keys(writesOf),
): Case {
  const key = random.pick(types);
  const isCollection = key === "list" || key === "set";
  const initial = random.chance(0.15) ? (isCollection ? ["a"] : "a") : undefined;
  const pool = [
    "a",
    "b",
    key === "string" ? "ab" : random.pick(["a", isCollection ? "c" : null, ["a", "b"]]),
  ];
  const [repeats, faultiness] = [random.chance(0.5), random.pick([0.1, 0.4, 0.7])];
  const log: Parameters<typeof apply>[1][] = [];
  const view = (): unknown => {
    const some = random.chance(faultiness) ? log.filter(() => random.chance(0.7)) : [...log];
    if (random.chance(faultiness / 2)) some.push(...some.splice(random.below(some.length), 1));
    if (random.chance(0.02)) some.push(...some.slice(-1));
    return some.reduce(apply, firstState(key, initial));
  };
  const read: Planned = {
    f: key === "versioned" || key === "string" ? "get" : "read",
    key,
    complete: () => {
      if (random.chance(0.05)) return { type: random.pick(["fail", "info"]), error: "timeout" };
      if (random.chance(0.02)) return { type: "fail", error: "ErrNoKey" };
      return { type: "ok", value: random.chance(0.03) ? random.pick(["b", ["b"], true]) : view() };
    },
  };
  const write = (number: number): Planned => {
    const f = random.pick(writesOf[key] ?? []);
    let input: unknown = repeats ? random.pick(pool) : "abcdefghij"[number];
    if (f === "cas") input = [random.chance(0.15) ? random.pick(pool) : view(), input];
    if (key === "versioned") {
      input = {
        value: input,
        version: (view() as { version: number }).version + Number(random.chance(0.1)),
      };
    }
    // The first write does not fail, so that the history shows its data type.
    const type = random.pick(["ok", "ok", "ok", "info", number === 0 ? "ok" : "fail"] as const);
    if (random.chance({ ok: 1, info: 0.7, fail: 0.1 }[type])) log.push({ f, key, input });
    const error = random.pick(["timeout", type === "info" ? "ErrMaybe" : "ErrVersion"]);
    return { f, key, value: input, complete: () => (type === "ok" ? { type } : { type, error }) };
  };
  const count = 4 + random.below(repeats ? 4 : 6);
  let writesLeft = isCollection || key === "string" ? 4 : 5;
  const ops = interleave(random, { count, clients: 1 + random.below(3) }, (number) =>
    (number === 0 || (number < count - 2 && random.chance(0.6))) && writesLeft-- > 0
      ? write(number)
      : read,
  );
  return { ops, options: initial === undefined ? {} : { initial } };
}
