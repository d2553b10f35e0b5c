import type { Reference } from "../reference.ts";
import { type Call, callsOf, interleave } from "./calls.ts";
import { unreliably } from "./outcomes.ts";

export const reference: Reference = {
  generate(random) {
    const permits = 1 + random.below(2);
    const holders: number[] = [];
    const ops = interleave(random, { count: 3 + random.below(6), clients: 4 }, (_, process) => {
      const isRelease = random.chance(holders.includes(process) ? 0.7 : 0.04);
      const complete = unreliably(random, () => {
        if (!isRelease && holders.length >= permits !== random.chance(0.1))
          return { type: "fail", error: "held" };
        if (isRelease && random.chance(0.1)) return { type: "fail", error: "not-held" };
        if (!isRelease) holders.push(process);
        else if (holders.includes(process)) holders.splice(holders.indexOf(process), 1);
        return { type: "ok" };
      });
      return { f: isRelease ? "release" : "acquire", key: "k", complete };
    });
    return { ops, options: { permits } };
  },
  holds({ ops, options }) {
    const permits = Number(options["permits"]);
    const calls = callsOf(ops);
    const effective = calls.filter(({ type }) => type !== "fail");
    const rejections = calls.filter(
      ({ f, type, error }) => f === "acquire" && type === "fail" && error === "held",
    );
    return (
      canRun(effective, [], permits) &&
      calls.every(
        (call) =>
          call.type !== "fail" || call.error !== "not-held" || !holdsBefore(call, effective),
      ) &&
      rejections.every(({ start, end }) =>
        ops.slice(start, end).some(({ index }) => mayBeHeldAfter(index, effective) >= permits),
      )
    );
  },
};

/** Tries every serial order in real time. An operation with an unknown outcome may also be left out. */
function canRun(left: readonly Call[], holders: readonly number[], permits: number): boolean {
  if (left.length === 0) return true;
  return left.some((next) => {
    if (left.some(({ end }) => end < next.start)) return false;
    const rest = left.filter((one) => one !== next);
    if (next.type === "info" && canRun(rest, holders, permits)) return true;
    if (next.f === "acquire")
      return holders.length < permits && canRun(rest, [...holders, next.process], permits);
    const at = holders.indexOf(next.process);
    return at >= 0 && canRun(rest, holders.toSpliced(at, 1), permits);
  });
}

function holdsBefore({ process, start }: Call, calls: readonly Call[]): boolean {
  const own = calls.filter((one) => one.process === process && one.start < start);
  const acquired = own.filter(({ f, type }) => f === "acquire" && type === "ok");
  return acquired.length > own.filter(({ f }) => f === "release").length;
}

function mayBeHeldAfter(line: number, calls: readonly Call[]): number {
  const asked = calls.filter(({ f, start }) => f === "acquire" && start <= line);
  const released = calls.filter(
    ({ f, type, end }) => f === "release" && type === "ok" && end <= line,
  );
  return asked.length - released.length;
}
