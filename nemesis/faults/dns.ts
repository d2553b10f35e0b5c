import { type LookupState, lookupFailures } from "../../cluster/interfaces/names.ts";
import type { Fault } from "../fault.ts";
import { drawWord, wordsSchema } from "../targets/draw-words.ts";
import { drawNodes, nodesSchema } from "../targets/select-nodes.ts";
import { allSeen, changesSetting, coursesOf, describeCourses } from "./shared/engine-states.ts";

const kindOf = (kind: unknown) => (kind === "timeout" ? kind : "nxdomain");
const lookups = changesSetting("dns", ({ kind }) => kindOf(kind));

/** Fails every DNS lookup of its targets. Open connections keep working, so it matters when a program reconnects or starts. */
export const fault: Fault = {
  name: "dns",
  summary: "Make the DNS lookups of nodes fail or time out",
  examples: ["{ fault: dns, nodes: all, kind: timeout, every: 20s, for: 8s }"],
  color: "blue",
  outdatesNames: true,
  keepsRunning: true,
  ...lookups,
  isExclusive: true,
  failsLookups: true,
  display({ kind }) {
    const participle = `unable to resolve names (${kind === "timeout" ? "DNS timeouts" : "NXDOMAIN"})`;
    return { clause: `was ${participle}`, participle };
  },
  adviceIfIneffective: ({ effective }) =>
    effective === null
      ? "Restart a node during the fault, so that its peers look it up. If the system uses no names, remove `dns`"
      : null,
  parameters: {
    nodes: nodesSchema,
    kind: {
      ...wordsSchema(lookupFailures),
      description:
        "`nxdomain` responds that the name does not exist. `timeout` drops the response. A lookup over TCP always times out. Default: either.",
    },
  },
  required: [],

  resolve(view, parameters, rng) {
    const targets = drawNodes(parameters["nodes"], view, rng);
    if (typeof targets === "string") return targets;
    const kind = drawWord(parameters["kind"], lookupFailures, rng);
    return { targets, detail: { kind }, effect: { impaired: targets } };
  },

  detail: () => ({ kind: { enum: lookupFailures } }),

  effectOf: ({ targets }) => ({ impaired: targets }),

  // The probe also sees the targets that another fault has stopped.
  probe: (context, instance, done) =>
    lookups.probe(context, { ...instance, targets: instance.effect.impaired ?? [] }, done),

  judge({ targets, detail }, looks) {
    const courses = coursesOf<LookupState>(targets, looks);
    const seen = courses.filter(
      ({ before, during }) => before?.result === "resolved" && during?.isSet,
    );
    const isFailing = allSeen(seen, "during", ({ result }) => result === kindOf(detail["kind"]));
    let failed = 0;
    for (const { before, during, after = during } of seen)
      failed += (after?.failed ?? 0) - (before?.failed ?? 0);
    const isIdle = isFailing && failed === 0;
    return {
      effective: seen.length === 0 || isIdle ? null : isFailing,
      ...(isIdle && { missed: "the system looked up no name" }),
      healed: allSeen(courses, "after", ({ result }) => result === "resolved"),
      evidence: () =>
        `${failed} of the system's queries failed. A test lookup from ${describeCourses(courses, ({ result }) => result)}`,
    };
  },
};
