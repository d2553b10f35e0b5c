// The end of a `change-feed` run. After the final reads, the watchers get time to receive the events that they still lack.
import { checkers } from "porcupine-ts";
import type { Clock } from "../../../cluster/interfaces/node-env.ts";
import { Deadline } from "../../../cluster/interfaces/utilities/deadline.ts";
import type { KeyValues } from "./key-values.ts";
import type { Watcher } from "./watcher.ts";

type Options = {
  readonly watchers: readonly Watcher[];
  readonly clock: Clock;
  /** The options of the model's checker. */
  readonly guarantees: Readonly<Record<string, unknown>>;
  /** Includes the final read of every key. */
  readonly values: KeyValues;
  /** Runs an action later, unless the run has been stopped. */
  readonly after: (ms: number, action: () => void) => void;
  /** Gets the number of watchers whose last poll or read failed. The checker cannot judge those. */
  readonly onEnd: (failedCount: number) => void;
};

const roundMs = 250;
/** The checker must see the whole time limit between two lines of the history. */
const marginMs = 1000;
/** A feed that keeps repeating its events is given up after this many time limits. */
const limitsMax = 4;

/** Polls the watches in rounds, until they agree with the reads or none has received anything for the checker's time limit. */
export function catchUp(options: Options): void {
  const { watchers, clock, guarantees, values, after, onEnd } = options;
  const { default: usualMs } = Object(checkers["change-feed"]?.options["withinMs"]);
  const limitMs = Number(guarantees["withinMs"] ?? usualMs) + marginMs;
  const reads = new Map(values.lastReads);
  const reopened = new Set<Watcher>();
  const whole = new Deadline(clock, limitsMax * limitMs);
  let silence = new Deadline(clock, limitMs);
  // Replicas that may lag are each read through their own watcher.
  const mayLag = (guarantees["consistency"] ?? "linearizable") !== "linearizable";
  for (const watcher of watchers) watcher.reads = new Map(mayLag ? [] : reads);

  function differingKeys({ values: received, reads: own }: Watcher): string[] {
    const isStale = (key: string): boolean =>
      !values.mayHold(key, own.get(key)) ||
      watchers.some((one) => one.reads.get(key) !== own.get(key));
    const differs = (key: string): boolean =>
      (received.has(key) && received.get(key) !== own.get(key)) || (mayLag && isStale(key));
    return [...reads.keys()].filter(differs);
  }

  function readEach(watcher: Watcher, keys: string[], then: (isServed: boolean) => void): void {
    const key = keys.pop();
    if (key === undefined) then(true);
    else
      watcher.read(key, (isOk) =>
        isOk ? after(0, () => readEach(watcher, keys, then)) : then(false),
      );
  }

  function poll(watcher: Watcher, then: (isServed: boolean) => void): void {
    watcher.step(true, (outcome) => {
      const isNews = outcome === "events" || (outcome === "opened" && !reopened.has(watcher));
      if (isNews) silence = new Deadline(clock, limitMs);
      if (outcome === "opened") reopened.add(watcher);
      if ((isNews || outcome === "opened") && !whole.isDue()) after(0, () => poll(watcher, then));
      else if (outcome !== "empty") then(false);
      else readEach(watcher, differingKeys(watcher), then);
    });
  }

  /** The last round must bring no news, because a watcher can look complete while a put and its deletion are on their way. */
  function runRound(isFirst: boolean): void {
    const [atStart, isLate] = [silence, silence.isDue()];
    const ends: boolean[] = [];
    const isBehind = (watcher: Watcher): boolean =>
      differingKeys(watcher).length > 0 ||
      (guarantees["changes"] !== "latest" && watcher.lacksEvents);
    const endRound = (isServed: boolean): void => {
      if (ends.push(isServed) < watchers.length) return;
      const isDone = !isFirst && !ends.includes(false) && !watchers.some(isBehind);
      if ((silence === atStart && (isDone || isLate)) || whole.isDue())
        onEnd(ends.filter((one) => !one).length);
      else after(roundMs, () => runRound(false));
    };
    for (const watcher of watchers) poll(watcher, endRound);
  }

  runRound(true);
}
