import type { Done } from "../../cluster/interfaces/control.ts";
import type { NodeName } from "../../cluster/interfaces/node-env.ts";
import { durationText } from "../../cluster/interfaces/timeouts.ts";
import { inTurn } from "../../cluster/interfaces/utilities/callbacks.ts";
import { Deadline } from "../../cluster/interfaces/utilities/deadline.ts";
import { defaultVersion, type VersionState } from "../../cluster/interfaces/versions.ts";
import { marked } from "../effect.ts";
import type { Fault, FaultContext, Instance, Observation } from "../fault.ts";
import { drawEntry, orListOf } from "../targets/draw-words.ts";
import { drawNodes, nodesSchema, whyAsleep } from "../targets/select-nodes.ts";
import { backgroundSchema } from "./shared/background.ts";
import {
  allSeen,
  coursesOf,
  describeCourses,
  partOf,
  probeStates,
} from "./shared/engine-states.ts";
import { ifTooMild } from "./shared/too-mild.ts";

const pollMs = 200;
const nameSchema = { title: "the name of a version", type: "string", minLength: 1 };
const rollbackSchema = { title: "true or false", type: "boolean" };

/** For each instance, the nodes that it has stopped, and the version that each ran before. */
const moved = new WeakMap<Instance, Map<NodeName, string>>();

function settingsIn({ to = defaultVersion, rollback }: Observation) {
  return { to: String(to), rollback: rollback !== false };
}

/**
 * Restarts its targets into another version of the system file, one at a time and with their data. The heal rolls them back in
 * the same way.
 *
 * This tests whether two versions can form one cluster, and whether each can read what the other has stored.
 */
export const fault: Fault = {
  name: "upgrade",
  summary: "Restart nodes one at a time into another version, and roll them back",
  examples: [
    "{ fault: upgrade, to: next, for: 20s }",
    "{ fault: upgrade, to: next, nodes: minority, rollback: false, for: 10s }",
  ],
  color: "cyan",
  switchesVersion: true,
  needs: "upgrade",
  isUnrepeatable: true,
  hasOwnTo: true,
  display: ({ to = defaultVersion }) => ({
    shape: `${to}`,
    clause: `was upgraded to ${to}`,
    participle: `upgraded to ${to}`,
  }),
  adviceIfIneffective: ifTooMild("The nodes already ran that version. Set another `to`"),
  parameters: {
    to: {
      ...orListOf("the name of a version, or a list of names to choose from", nameSchema),
      description: `A name under \`versions\` in the system file, or \`initial\`. Default: \`${defaultVersion}\`.`,
    },
    nodes: { ...nodesSchema, description: "The nodes to restart. Default: `all`." },
    rollback: {
      ...rollbackSchema,
      description:
        "Whether the heal moves the nodes back to their previous version. Set `false` for a system that cannot be downgraded. Default: `true`.",
    },
    background: backgroundSchema("injection", "heal"),
  },
  required: [],

  resolve(view, parameters, rng) {
    const whyNot = whyAsleep(view);
    // Two upgrades at once would stop two nodes at once.
    if (marked(view.effects, "upgraded").length > 0) return "another upgrade was active";
    const targets = drawNodes(parameters["nodes"], view, rng, whyNot, "all");
    if (typeof targets === "string") return targets;
    const to = drawEntry(parameters["to"], rng) ?? defaultVersion;
    return { targets, detail: settingsIn({ ...parameters, to }), effect: { upgraded: targets } };
  },

  detail: () => ({ to: nameSchema, rollback: rollbackSchema }),

  effectOf: ({ targets }) => ({ upgraded: targets }),

  inject(context, instance, done) {
    const { to } = settingsIn(instance.detail);
    const before = new Map<NodeName, string>();
    moved.set(instance, before);
    const upgrade = (node: NodeName) => (next: Done) =>
      untilReady(context, instance, node, (error, state) => {
        if (state === undefined || state.version === to) return next(error);
        before.set(node, state.version);
        move(context, instance, node, to, next);
      });
    inTurn(instance.targets.map(upgrade), done);
  },

  heal(context, instance, done) {
    const { to, rollback } = settingsIn(instance.detail);
    const before = moved.get(instance) ?? new Map<NodeName, string>();
    const restore =
      ([node, version]: [NodeName, string]) =>
      (next: Done) =>
        move(context, instance, node, rollback ? version : to, (error) => {
          if (error === null) before.delete(node);
          next(error);
        });
    // If the upgrade stopped at a node, that node is down, so it must come back before another one stops.
    inTurn([...before].toReversed().map(restore), done);
  },

  probe: probeStates("versions"),

  judge({ targets, detail }, looks) {
    const { to, rollback } = settingsIn(detail);
    const courses = coursesOf<VersionState>(targets, looks);
    const hasMoved = courses.some(({ before, during }) => during && before?.version !== to);
    const runs = ({ isRunning, version }: VersionState) => isRunning && version === to;
    return {
      effective: allSeen(courses, "during", runs) && (hasMoved || null),
      healed: allSeen(courses, "after", ({ isRunning, version }, { before }) => {
        const isBack = before === undefined ? version !== to : version === before.version;
        return isRunning && (isBack || !rollback);
      }),
      evidence: () => describeCourses(courses, describe),
    };
  },
};

/** Does not stop a node that already runs this version, so that a heal can be repeated. */
function move(
  context: FaultContext,
  instance: Instance,
  node: NodeName,
  version: string,
  done: Done,
): void {
  const { control } = context;
  const { probe, select } = partOf(control, "versions");
  probe(node, (error, state) => {
    if (state === undefined) return done(error);
    if (state.isRunning && state.version === version)
      return untilReady(context, instance, node, done);
    inTurn(
      [
        (next) => (state.version === version ? next(null) : control.terminate(node, next)),
        (next) => select(node, version, next),
        (next) => control.start(node, next),
        (next) => untilReady(context, instance, node, next),
      ],
      done,
    );
  });
}

/** Waits until the node responds and passes its `ready` probe. Fails if it has crashed. */
function untilReady(
  { control, clock, status }: FaultContext,
  { effect }: Instance,
  node: NodeName,
  done: (error: Error | null, state?: VersionState) => void,
): void {
  const { probe, restartMs } = partOf(control, "versions");
  const { isReady = (_node, next) => next(true) } = control;
  const deadline = new Deadline(clock, restartMs);
  const check = (): void =>
    probe(node, (error, state) => {
      if (state === undefined) return done(error);
      const fail = (what: string) =>
        done(new Error(`${node} ${what} on the version ${state.version}`));
      const retry = (): void => {
        if (!deadline.isDue()) clock.setTimer(pollMs, check);
        else fail(`was not ready within timeouts.restart (${durationText(restartMs)})`);
      };
      // During an allowed outage, Whitewater restarts a node that exits for lack of its peers.
      if (state.hasCrashed && (!effect.excused || deadline.isDue())) return fail("crashed");
      if (!state.isRunning) return retry();
      status(node, ({ kind }) => {
        if (kind !== "answers") return retry();
        isReady(node, (isUp) => (isUp ? done(null, state) : retry()));
      });
    });
  check();
}

function describe({ version, isRunning, image, configuration, output }: VersionState): string {
  const facts = [`image ${image}`, `configuration ${configuration}`];
  if (output !== undefined) facts.push(JSON.stringify(output));
  if (!isRunning) facts.push("not running");
  return `${version} (${facts.join(", ")})`;
}
