import type { Rng } from "../../cluster/interfaces/rng.ts";
import { lastingKey } from "../reader/nemesis-schema.ts";
import type { Mapping } from "../yaml/yaml-source.ts";
import type { Setting } from "./draw-schedule.ts";

type Entry = Mapping & { readonly fault: string };

const ms = (value: number): string => `${Math.max(1, Math.round(value))}ms`;

/** Chooses a few faults that follow protocol events. `kinds` are the subject's kinds of event. */
export function drawTriggers(setting: Setting, kinds: readonly string[], rng: Rng): Entry[] {
  const { failoverMs, faults } = setting;
  const tolerated = reactions(setting).filter(({ fault }) => faults.includes(fault));
  const chosen = rng.shuffle(tolerated).slice(0, rng.int(2, 4));
  const count = Math.ceil(kinds.length / rng.pick([1, 2]));
  const event = count === kinds.length ? "any" : rng.shuffle(kinds).slice(0, count);
  const pace = rng.pick([0.5, 1, 2]);
  return chosen.map((entry) => {
    const forMs = failoverMs * rng.pick([0.02, 0.3, 1, 2, 3]);
    // Together, the entries fire about once in `pace` failovers, if half of the kinds happen all the time.
    const oncePer = ms((pace * failoverMs * chosen.length * count) / 4);
    return {
      ...entry,
      when: { event, oncePer },
      after: `0ms..${rng.pick([0, 0, 5, Math.round(failoverMs / 4)])}ms`,
      [lastingKey(entry.fault)]: `1ms..${ms(forMs)}`,
    };
  });
}

function reactions({ nodes, voters }: Setting): Entry[] {
  const local: Entry[] = [
    { fault: "kill", nodes: "event-node" },
    { fault: "power-loss", nodes: ["event-node", "event-node", "majority", "all"] },
    { fault: "pause", nodes: "event-node" },
  ];
  if (voters === 1) return local;
  return [
    ...local,
    { fault: "partition", shape: "isolate", nodes: "event-node" },
    { fault: "partition", shape: nodes > 3 ? "leader-in-minority" : "isolate-leader" },
    { fault: "clog", nodes: "event-node" },
    { fault: "transfer", to: ["event-node", "follower"] },
    ...(voters > 2 ? [{ fault: "membership", nodes: ["event-node", "random"] }] : []),
  ];
}
