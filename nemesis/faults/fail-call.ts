import type { Edge } from "../../cluster/interfaces/calls.ts";
import type { Done } from "../../cluster/interfaces/control.ts";
import { type Aim, type CallFault, callFaults } from "../../cluster/interfaces/named-calls.ts";
import { inTurn } from "../../cluster/interfaces/utilities/callbacks.ts";
import type { Fault, FaultContext, Observation } from "../fault.ts";
import { CallWatch } from "../probes/call-watch.ts";
import { partOf } from "../probes/stop-probe.ts";
import { callLimitMs } from "../targets/edges.ts";
import { fault as kill } from "./kill.ts";
import { edgeTargets, service } from "./shared/edge-fault.ts";

// A proxy next to each replica of the caller reads its calls. An aim tells those proxies which call to fail, and a hit is a
// call that they failed. `kill-after` holds the call's response, and then kills the caller.

const pollMs = 50;

const parameters = {
  caller: { ...service, description: "The service that makes the call." },
  callee: { ...service, description: "The service that receives it." },
  call: {
    title: "the name of a call, such as COMMIT 91bc",
    type: "string",
    pattern: "^[^\\d\\s+-]",
    description: "The name that `explore` prints for the call.",
  },
  how: {
    enum: [...callFaults.filter((one) => !one.startsWith("hold")), "kill-after"],
    description: "What happens to the call.",
  },
  occurrence: {
    type: "integer",
    minimum: 1,
    description:
      "Which matching call fails. With 2, each replica's second matching call after the injection fails. Default: `1`.",
  },
  evenIfEmpty: {
    type: "boolean",
    description:
      "Whether an `-after` fault also fails a call whose response is empty or an error. Set it for a call that never returns anything, such as some Redis scripts. Default: `false`.",
  },
};

const kills = (detail: Observation): boolean => detail["how"] === "kill-after";

function aimOf(detail: Observation): Aim {
  const { caller, callee } = detail as Edge;
  const fault = kills(detail) ? "hold-after" : (detail["how"] as CallFault);
  const [name, occurrence] = [String(detail["call"]), Number(detail["occurrence"] ?? 1)];
  return { caller, callee, name, fault, occurrence, skipsEmpty: !detail["evenIfEmpty"] };
}

/** Repeats a finding of `explore` under an ordinary load. */
export const fault: Fault = {
  name: "fail-call",
  summary: "Fail one named call between two services, such as a commit",
  examples: [
    '{ fault: fail-call, caller: api, callee: postgres, call: "COMMIT 91bc", how: reset-after, every: 3s }',
  ],
  color: "cyan",
  needs: "named-calls",
  onEdge: "traps",
  onNamedCall: true,
  defaultFor: "1s",
  parameters,
  required: ["caller", "callee", "call", "how"],
  detail: () => parameters,
  display: (detail) => ({ shape: `${detail["how"]} ${detail["call"]}` }),
  adviceIfIneffective: () => "Correct the entry, or add an operation that causes the call",
  ...edgeTargets({
    kills,
    choose: ({ call = null, how = null, occurrence, evenIfEmpty }) => ({
      call,
      how,
      ...(occurrence ? { occurrence } : {}),
      ...(evenIfEmpty ? { evenIfEmpty } : {}),
    }),
  }),

  inject(context, instance, done) {
    const [watch, aim] = [CallWatch.of(context.control), aimOf(instance.detail)];
    inTurn(
      [
        (next) => watch.update(next),
        (next) => armAndWait(context, aim, next),
        (next) => {
          if (!kills(instance.detail)) next(null);
          else if (watch.on(aim).hits.length > 0) kill.inject(context, instance, next);
          else watch.setAim(aim, false, next);
        },
      ],
      done,
    );
  },

  heal(context, instance, done) {
    CallWatch.of(context.control).setAim(aimOf(instance.detail), false, (error) =>
      error === null && kills(instance.detail) ? kill.heal(context, instance, done) : done(error),
    );
  },

  probe(context, instance, done) {
    const [watch, aim] = [CallWatch.of(context.control), aimOf(instance.detail)];
    watch.update((error) => {
      const { hits, isArmed } = watch.on(aim);
      const nodes = hits.map(({ node }) => node).join(", ");
      const seen = { isArmed, nodes, ...(nodes === "" && { missed: watch.whyMissed(aim) }) };
      if (!kills(instance.detail)) return done(error, seen);
      kill.probe(context, instance, (_, answers) => done(error, { ...seen, answers }));
    });
  },

  judge(instance, looks) {
    const [{ call, how }, { during, after }] = [instance.detail, looks];
    const killed = kills(instance.detail) ? kill.judge(instance, partOf(looks, "answers")) : null;
    const healed = after["isArmed"] === false && killed?.healed !== false;
    // The call may come between the last probe and the heal.
    const nodes = during["isArmed"] && (during["nodes"] || after["nodes"]);
    const missed = String(during["missed"] ?? `the fault did not reach \`${call}\``);
    if (!nodes) return { effective: null, missed, healed, evidence: () => missed };
    const hit = `the proxy of ${nodes} applied ${how} to \`${call}\``;
    return {
      effective: killed === null || killed.effective || null,
      healed,
      evidence: () => (killed === null ? hit : `${hit}; ${killed.evidence()}`),
    };
  },
};

function armAndWait(context: FaultContext, aim: Aim, done: Done): void {
  const { control, clock } = context;
  const watch = CallWatch.of(control);
  const untilNs = clock.now() + callLimitMs(context) * 1e6;
  const wait: Done = (error) => {
    if (error !== null || watch.on(aim).hits.length > 0 || clock.now() >= untilNs) done(error);
    else clock.setTimer(pollMs, () => watch.update(wait));
  };
  watch.setAim(aim, true, wait);
}
