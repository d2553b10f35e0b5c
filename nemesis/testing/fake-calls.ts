import type { Trap } from "../../cluster/interfaces/calls.ts";
import {
  type CallControl,
  type Done,
  type Link,
  linkKey,
} from "../../cluster/interfaces/control.ts";
import type { Clock } from "../../cluster/interfaces/node-env.ts";

export const fiveServices: Readonly<Record<string, readonly string[]>> = {
  api: ["n1", "n2"],
  worker: ["n3"],
  db: ["n4"],
  queue: ["n5"],
};

export type FakeCalls = CallControl & {
  /** The links that carry one message per millisecond. */
  readonly busy: Set<string>;
  isWhole(): boolean;
};

export function createFakeCalls(
  call: (text: string, done: Done, effect: () => void) => void,
  clock: Clock,
): FakeCalls {
  const busy = new Set(["n1>n4", "n2>n4", "n3>n4", "n3>n5"]);
  const traps = new Set<string>();
  const counts: Record<string, number> = {};
  const nameOf = (links: readonly Link[], { side }: Pick<Trap, "side">) =>
    `${links.map(linkKey)} ${side}`;
  return {
    busy,
    isWhole: () => traps.size === 0,
    count(done) {
      for (const link of busy) counts[link] = Math.floor(clock.now() / 1e6);
      done(null, { ...counts });
    },
    setTrap(links, trap, isSet, done) {
      const name = nameOf(links, trap);
      call(`setTrap ${name}`, done, () => (isSet ? traps.add(name) : traps.delete(name)));
    },
    probeTrap(links, trap, done) {
      const caught = links.filter((link) => busy.has(linkKey(link))).length;
      done(null, { isSet: traps.has(nameOf(links, trap)), caught, abandoned: 0 });
    },
  };
}
