import type { Model } from "../contracts/model.ts";
import { effects, tests } from "../contracts/rule-form.ts";
import type { Operation } from "../history/operation.ts";
import { never, outcomes } from "../history/operations.ts";
import { fastPath } from "../linearizability/fast-paths/locks/mutex.ts";
import { explainWith } from "../reasons/finding.ts";
import { diagnoseMutex, reasonOfMutex } from "../reasons/mutex.ts";

/** The process that holds the lock, or null. */
type State = number | null;

/**
 * A lock named by `key`. `acquire` needs the lock free, and `release` needs it held by the same process.
 *
 * An `open` acquire may take the lock at any later time. Its process is retired, so the lock is then never released. An
 * acquire rejected as `held` found the lock held at some moment. Other rejections observed nothing.
 */
export const model: Model<State> = {
  name: "mutex",
  summary: "a lock with at most one holder: acquire and release",
  caveat:
    "A lock with a lease cannot promise mutual exclusion across a pause or a partition, because the lease can expire without its holder knowing. If this lock has a lease, test its fencing tokens with the `fenced-lock` model.",
  functions: ["acquire", "release"],
  partitionByKey: true,
  init: () => null,
  step: (holder, { f, process, outcome, error }) => {
    if (outcome === "refused") return error === "held" && holder === null ? undefined : holder;
    const needed = f === "acquire" ? null : process;
    if (holder === needed) return f === "acquire" ? process : null;
    return outcome === "ok" ? undefined : holder;
  },
  key: (holder) => holder ?? -1,
  isObserver: ({ outcome }) => outcome === "refused",
  describeState: describeHolder,
  describeOperation,
  fastPath,
  rules: {
    rises: false,
    prepare: ({ f, functions, process, outcome, error, errors }) => {
      const release = functions.indexOf("release");
      const held = errors.indexOf("held");
      // Every process needs a number above that of "free".
      if (process.some((id) => id < 0 || id === never)) return null;
      return (row, rule) => {
        const isRelease = f[row] === release;
        const holder = (process[row] ?? 0) + 1;
        const end = outcome[row];
        rule.test = tests.state;
        rule.a = isRelease ? holder : 0;
        rule.b = 0;
        rule.setA = isRelease ? 0 : holder;
        rule.setB = 0;
        rule.onHit = effects.set;
        rule.onMiss = end === outcomes.ok ? effects.impossible : effects.stay;
        if (end !== outcomes.refused) return;
        rule.a = 0;
        rule.onHit = error[row] === held ? effects.impossible : effects.stay;
      };
    },
    describe: (_, a) => describeHolder(a === 0 ? null : a - 1),
  },
  explain: explainWith(diagnoseMutex, describeOperation),
  reason: reasonOfMutex,
};

function describeHolder(holder: State): string {
  return holder === null ? "free" : `held by client ${holder}`;
}

function describeOperation({ f, process, outcome, error }: Operation): string {
  return `client ${process}: ${f} -> ${error ?? outcome}`;
}
