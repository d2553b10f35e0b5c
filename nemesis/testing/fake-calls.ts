import { edgeName, type Trap } from "../../cluster/interfaces/calls.ts";
import {
  type CallControl,
  type Done,
  type Link,
  linkKey,
} from "../../cluster/interfaces/control.ts";
import type { Aim, SeenCall } from "../../cluster/interfaces/named-calls.ts";
import type { Clock } from "../../cluster/interfaces/node-env.ts";
import { linksOf } from "../targets/edges.ts";

export const fiveServices: Readonly<Record<string, readonly string[]>> = {
  api: ["n1", "n2"],
  worker: ["n3"],
  db: ["n4"],
  queue: ["n5"],
};

export type FakeCalls = CallControl & {
  /** The links that carry one message per millisecond. */
  readonly busy: Set<string>;
  /** The calls that each aimed edge makes between two logs. */
  readonly made: Pick<SeenCall, "name" | "isEmpty">[];
  isWhole(): boolean;
};

function meet(
  armed: { readonly aim: Aim; count: number },
  call: FakeCalls["made"][number],
): SeenCall {
  const { caller, callee, name, fault, occurrence, skipsEmpty } = armed.aim;
  const isHit = call.name === name && !(skipsEmpty && call.isEmpty) && ++armed.count === occurrence;
  const place = { caller, callee, node: fiveServices[caller]?.[0] ?? "", connection: 1, atMs: 0 };
  const text = call.name.toLowerCase();
  return {
    ...call,
    ...place,
    text,
    verb: "",
    targets: [],
    kind: "write",
    marks: [],
    responseMarks: [],
    ...(isHit && { hit: fault }),
  };
}

export function createFakeCalls(
  call: (text: string, done: Done, effect: () => void) => void,
  clock: Clock,
): FakeCalls {
  const busy = new Set(["n1>n4", "n2>n4", "n3>n4", "n3>n5"]);
  const traps = new Set<string>();
  const counts: Record<string, number> = {};
  const nameOf = (links: readonly Link[], { side }: Pick<Trap, "side">) =>
    `${links.map(linkKey)} ${side}`;
  const made = [{ name: "COMMIT 91bc", isEmpty: false }];
  const aims = new Map<string, { readonly aim: Aim; count: number }>();
  return {
    busy,
    made,
    isWhole: () => traps.size + aims.size === 0,
    proxy: {
      setAim(aim, isArmed, done) {
        call(`setAim ${linksOf(aim, fiveServices).map(linkKey)}`, done, () =>
          isArmed ? aims.set(edgeName(aim), { aim, count: 0 }) : aims.delete(edgeName(aim)),
        );
      },
      takeLog(done) {
        const calls = [...aims.values()].flatMap((armed) => made.map((one) => meet(armed, one)));
        done(null, { calls, dropped: 0, opaque: [] });
      },
    },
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
