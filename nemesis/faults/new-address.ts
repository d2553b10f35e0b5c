import type { AddressState } from "../../cluster/interfaces/names.ts";
import { forEach } from "../../cluster/interfaces/utilities/callbacks.ts";
import type { Fault } from "../fault.ts";
import { partOf as looksAt } from "../probes/stop-probe.ts";
import { killing } from "./kill.ts";
import {
  allSeen,
  coursesOf,
  describeCourses,
  partOf,
  probeStates,
} from "./shared/engine-states.ts";

/** Restarts its targets with their names and their data, but at other addresses. This finds peers that resolve a name only once. */
export const fault: Fault = {
  ...killing,
  name: "new-address",
  summary: "Stop nodes, and restart them with a new IP address",
  examples: ["{ fault: new-address, nodes: random, every: 40s, for: 1s }"],
  outdatesNames: true,
  needs: "new-address",
  display: () => ({ shape: "new-address", stop: "moving to a new IP address" }),

  inject(context, instance, done) {
    const { move } = partOf(context.control, "addresses");
    killing.inject(context, instance, (error) =>
      error === null ? forEach(instance.targets, move, done) : done(error),
    );
  },

  probe(context, instance, done) {
    killing.probe(context, instance, (_, answers) =>
      probeStates("addresses")(context, instance, (error, addresses) =>
        done(error, { answers, addresses }),
      ),
    );
  },

  judge(instance, looks) {
    const stopped = killing.judge(instance, looksAt(looks, "answers"));
    const courses = coursesOf<AddressState>(instance.targets, looksAt(looks, "addresses"));
    const hasMoved = allSeen(
      courses,
      "during",
      ({ own, resolved }, { before }) => own !== before?.own && resolved.split(", ").includes(own),
    );
    return {
      effective: stopped.effective && hasMoved,
      healed: stopped.healed,
      evidence: () => `the address of ${describeCourses(courses, describe)}; ${stopped.evidence()}`,
    };
  },
};

function describe({ own, resolved }: AddressState): string {
  return own === resolved ? own : `${own}, and ${resolved} in DNS`;
}
