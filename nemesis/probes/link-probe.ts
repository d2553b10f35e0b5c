import { type LinkState, linkKey } from "../../cluster/interfaces/control.ts";
import { byName } from "../../cluster/interfaces/utilities/callbacks.ts";
import type { Fault, Observation } from "../fault.ts";

/** Verifies faults that cut links, by testing whether a probe message arrives over each link. */
export const provenByProbes: Pick<Fault, "probe" | "judge" | "adviceIfIneffective"> = {
  adviceIfIneffective: ({ effective, looks }) =>
    effective === null && count(looks?.during ?? {}).unknown > 0
      ? "no cut link could be verified. If the nodes talk only through a supporting service, which a partition leaves reachable, make that service a node with its own role"
      : null,

  probe({ control }, { effect }, done) {
    const links = effect.cut ?? [];
    if (links.length === 0) {
      done(null, {});
      return;
    }
    control.probeLinks(links, (error, states) =>
      done(
        error,
        byName(links.map(linkKey), (_, at) => states[at] ?? "unknown"),
      ),
    );
  },

  judge(_instance, looks) {
    const before = count(looks.before);
    const during = count(looks.during);
    const after = count(looks.after);
    return {
      effective: wasCut(before, during),
      healed: after.cut === 0 && after.unknown === 0,
      evidence: () =>
        `link probes: before ${describe(before)}; ` +
        `during ${describe(during)}; after ${describe(after)}`,
    };
  },
};

/** A link to a node that another fault stopped is no evidence either way. */
function wasCut(before: Counts, during: Counts): boolean | null {
  if (during.cut + during.open === 0 || before.cut + before.open === 0) return null;
  return before.cut === 0 && during.cut > 0 && during.open === 0;
}

type Counts = Record<LinkState, number>;

function count(look: Observation): Counts {
  const counts: Counts = { open: 0, cut: 0, unknown: 0 };
  for (const state of Object.values(look)) counts[state as LinkState] += 1;
  return counts;
}

function describe({ open, cut, unknown }: Counts): string {
  const hidden = unknown === 0 ? "" : `, ${unknown} unknown`;
  return `${cut} cut, ${open} open${hidden}`;
}
