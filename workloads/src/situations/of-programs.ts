import { killTwice } from "./situation.ts";
import { type FaultStep, isolate, kill, type Step } from "./step.ts";

/** `needs` has names from the `survives` of a program. */
type Row = FaultStep & { readonly needs: readonly string[]; readonly nodesMin: number };

/** The named combinations of faults for a Maelstrom program. It reports no leader, so the caller chooses two nodes at random. */
export function ofPrograms(one: string, other: string): Row[] {
  const cutOff = { ...isolate({ nodes: one, for: "2s..5s" }), needs: ["partition"], nodesMin: 2 };
  const withKill: Row = { ...cutOff, needs: ["partition", "kill"] };
  const heal: Step = { heal: "partition" };
  const hold: Step = { after: "2s..5s" };
  return [
    // A node that gives up after a few retries never delivers its writes.
    { ...cutOff, situation: "long-isolation", for: "10s..20s" },
    { ...cutOff, situation: "node-loses-one-peer", from: other, nodesMin: 3 },
    {
      ...cutOff,
      situation: "isolation-moves",
      nodesMin: 3,
      script: [heal, isolate({ nodes: other, id: "next" }), hold],
    },
    // What it still had to send may have been only in its memory.
    { ...withKill, situation: "isolated-node-restarts", script: [kill({ nodes: one }), heal] },
    {
      ...withKill,
      situation: "lagging-node-is-left",
      script: [kill({ nodes: { peers: one } }), heal, { after: "200ms..600ms" }],
    },
    { situation: "restart-interrupted", needs: ["kill"], nodesMin: 1, ...killTwice(one) },
    {
      situation: "restart-on-slow-links",
      needs: ["delay", "kill"],
      nodesMin: 2,
      fault: "slow-links",
      nodes: "all",
      delayUpTo: "250ms",
      for: "500ms",
      script: [kill({ nodes: "all" }), { heal: "kill" }, hold],
    },
  ];
}
