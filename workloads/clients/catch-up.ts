import type { Clock } from "../../cluster/interfaces/node-env.ts";
import { Deadline } from "../../cluster/interfaces/utilities/deadline.ts";
import type { Watcher } from "./watcher.ts";

type Options = {
  readonly watchers: readonly Watcher[];
  readonly clock: Clock;
  /** The options of the model's checker. */
  readonly guarantees: Readonly<Record<string, unknown>>;
  /** The final read of every key that was written. */
  readonly reads: ReadonlyMap<string, unknown>;
  readonly withinMs: number;
  /** Runs an action later, unless the run has been stopped. */
  readonly after: (ms: number, action: () => void) => void;
  readonly onEnd: () => void;
};

const roundMs = 250;
/** The checker must see the whole time limit between two lines of the history. */
const marginMs = 1000;
/** A feed that keeps repeating its events is given up after this many time limits. */
const limitsMax = 4;

/** Polls the watches in rounds, until they agree with the reads or none has received anything for `withinMs`. */
export function catchUp(options: Options): void {
  const { watchers, clock, guarantees, reads, after, onEnd } = options;
  const limitMs = options.withinMs + marginMs;
  const whole = new Deadline(clock, limitsMax * limitMs);
  let silence = new Deadline(clock, limitMs);
  // Replicas that may lag are each read through their own watcher.
  const mayLag = (guarantees["consistency"] ?? "linearizable") !== "linearizable";
  for (const watcher of watchers) watcher.reads = new Map(mayLag ? [] : reads);

  function differingKeys({ values, reads: own }: Watcher): string[] {
    const differs = (key: string): boolean =>
      (values.has(key) && values.get(key) !== own.get(key)) ||
      (mayLag && (!own.has(key) || watchers.some((one) => one.reads.get(key) !== own.get(key))));
    return [...reads.keys()].filter(differs);
  }

  function readEach(watcher: Watcher, keys: string[], then: () => void): void {
    const key = keys.pop();
    if (key === undefined) then();
    else watcher.read(key, (isOk) => after(0, () => readEach(watcher, isOk ? keys : [], then)));
  }

  function poll(watcher: Watcher, then: (isOpen: boolean) => void): void {
    watcher.step(true, (outcome) => {
      const isNews = outcome === "events" || outcome === "opened";
      if (isNews) silence = new Deadline(clock, limitMs);
      if (isNews && !whole.isDue()) after(0, () => poll(watcher, then));
      else if (outcome !== "empty") then(false);
      else readEach(watcher, differingKeys(watcher), () => then(true));
    });
  }

  /** The last round must bring no news, because a watcher can look complete while a put and its deletion are on their way. */
  function runRound(isFirst: boolean): void {
    const [atStart, isLate] = [silence, silence.isDue()];
    const ends: boolean[] = [];
    const isBehind = (watcher: Watcher): boolean =>
      differingKeys(watcher).length > 0 ||
      (guarantees["changes"] !== "latest" && watcher.lacksEvents);
    const endRound = (isOpen: boolean): void => {
      if (ends.push(isOpen) < watchers.length) return;
      const isDone = !isFirst && !ends.includes(false) && !watchers.some(isBehind);
      if ((silence === atStart && (isDone || isLate)) || whole.isDue()) onEnd();
      else after(roundMs, () => runRound(false));
    };
    for (const watcher of watchers) poll(watcher, endRound);
  }

  runRound(true);
}
