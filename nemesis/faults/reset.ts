import type { Fault } from "../fault.ts";
import { provenByCounters } from "../probes/counter-probe.ts";
import { amountSchema } from "../targets/draw-numbers.ts";
import { linkFault } from "./shared/link-fault.ts";
import { startStrobe, stopStrobe } from "./shared/strobe.ts";

/** Shorter than a counter probe, so that the probe can see whether the resets continue. */
const everyMinMs = 20;
const everyMaxMs = 90;

/** Resets its targets' connections repeatedly. Frames in flight are lost. */
export const fault: Fault = {
  ...linkFault({
    name: "reset",
    summary: "Reset the connections between nodes repeatedly",
    examples: ["{ fault: reset, nodes: leader, direction: both, every: 10s, for: 1s..3s }"],
    mark: "reset",
    detail: { everyMs: amountSchema },
    draw: (_parameters, rng) => ({ everyMs: rng.int(everyMinMs, everyMaxMs) }),
    ...provenByCounters({
      hit: ["linksReset"],
      evidence: (hits) => `the network reset connections ${hits} times`,
    }),
  }),
  needs: "reset-links",

  inject({ control, clock }, instance, done) {
    const links = instance.effect.reset ?? [];
    const everyMs = Number(instance.detail["everyMs"] ?? everyMaxMs);
    // The next reset makes up for a failed one, and the probes decide the result.
    startStrobe(clock, instance, everyMs, () => control.resetLinks(links, () => undefined));
    control.resetLinks(links, done);
  },

  heal(_context, instance, done) {
    stopStrobe(instance);
    done(null);
  },
};
