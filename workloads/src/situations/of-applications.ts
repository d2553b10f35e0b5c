// The load and the faults of an application's default run. An edge is the calls from one service to another.
import type { Shape } from "../../../cluster/interfaces/shape.ts";
import { callDefaultMs } from "../../../cluster/interfaces/timeouts.ts";
import { sparedServices } from "../../../cluster/interfaces/topology.ts";
import { failures } from "../../../nemesis/faults/fail-requests.ts";
import { formatDuration } from "../yaml/units.ts";
import { allLoseApi, isOnKubernetes, type Situation, withoutDns } from "./situation.ts";
import { type Entry, gracefully, inject, kill, noService, type Step } from "./step.ts";

/**
 * Workers must keep up with the rate, or a fault would hit calls from long before it. Few, patient clients slow down with the
 * application. More clients would fill its queue with abandoned requests, so that it could never recover.
 */
export const applicationLoad = { rate: "40/s", clients: 10, clientsMax: 10 } as const;
export const applicationOperationMs = 5000;

/** Time for a caller to act on its timeout. */
const marginMs = 500;

function servicesOf({ roles = {}, application }: Shape) {
  const { unkillable = [] } = application ?? {};
  const all = Object.keys(roles).filter((name) => !sparedServices(application).includes(name));
  const killable = all.filter((name) => !unkillable.includes(name));
  return { all, killable, stores: all.filter((name) => unkillable.includes(name)) };
}

function hasEdges(shape: Shape): boolean {
  return servicesOf(shape).all.length + (shape.application?.standIns?.length ?? 0) > 1;
}

function mayStopSeveral(shape: Shape): boolean {
  return servicesOf(shape).all.length > 1 && shape.allowsRestartAll;
}

/** With `outage`, a service that exits because it needs the stopped one is started again. */
const briefly: Step = { for: "200ms", ...noService };

function killService(role: string): Entry {
  return kill({ nodes: { role } }, briefly);
}

const starts: Step = { optional: true, shuffle: "starts", ...noService };

/** `restarted` selects and stops the services that start while `dependency` is down. */
function startWithout(situation: string, dependency: string, restarted: Step, shape: Shape): Entry {
  const isStore = servicesOf(shape).stores.includes(dependency);
  return inject({ situation }, starts, killService(dependency), isStore && gracefully, {
    script: [
      kill(restarted, { id: "restart" }),
      { heal: "restart" },
      { until: "ready", after: "2s..3s" },
    ],
  });
}

/**
 * The default schedule of an application. A restart can empty a stale cache, or repair a client that never reconnects. The
 * faults that restart nothing therefore come last.
 */
export const ofApplications: readonly Situation[] = [
  {
    entries: (shape) => {
      const { all, killable } = servicesOf(shape);
      const stops = all.map((role) => inject(killService(role), gracefully));
      const kills = killable.map(killService);
      return [...stops, ...kills].map((one) => inject(one, { shuffle: "services" }));
    },
  },
  // A kill gets one chance on each connection, whereas the other faults hit many calls.
  { applies: hasEdges, entries: () => [1, 2].map(() => inject({ fault: "kill-caller" }, briefly)) },
  {
    applies: mayStopSeveral,
    entries: (shape) =>
      servicesOf(shape).all.map((name) =>
        startWithout(`start-without-${name}`, name, { nodes: { callers: name } }, shape),
      ),
  },
  // `callers` leaves out the stores that must be stopped gracefully.
  {
    applies: mayStopSeveral,
    entries: (shape) => {
      const { all, stores } = servicesOf(shape);
      return stores.flatMap((role) =>
        all
          .filter((name) => shape.application?.dependsOn?.[role]?.includes(name))
          .map((name) =>
            startWithout(
              `start-${role}-without-${name}`,
              name,
              { nodes: { role }, ...gracefully },
              shape,
            ),
          ),
      );
    },
  },
  {
    applies: mayStopSeveral,
    entries: (shape) => {
      const { killable, stores } = servicesOf(shape);
      const stop = (roles: readonly string[]) => {
        const nodes = [roles.map((role) => ({ role }))];
        return kill({ nodes }, noService, roles === stores && gracefully);
      };
      const [first, second] = [killable, stores].filter(({ length }) => length > 0).map(stop);
      if (first === undefined) return [];
      const all = inject({ situation: "all-start-at-once" }, starts, first, { for: "200ms" });
      return [inject(all, second && { script: [{ ...second, id: "stores" }] })];
    },
  },
  {
    entries: (shape) => {
      const restart = (role: string): Step => ({ nodes: { role }, ...gracefully });
      const { all } = servicesOf(shape);
      return [
        ...all.map((role) =>
          inject(
            { situation: `${role}-restarts-without-dns` },
            withoutDns(shape, restart(role)),
            starts,
          ),
        ),
        ...all.map((role) =>
          inject({ situation: `${role}-moves`, fault: "new-address" }, restart(role), briefly),
        ),
      ];
    },
  },
  // Unlike a restart, a new pod has a new address.
  {
    applies: (shape) => isOnKubernetes(shape) && servicesOf(shape).all.length > 0,
    entries: (shape) => [
      ...servicesOf(shape).all.map((role) =>
        inject(
          shape.roles?.[role]?.length === 1
            ? { situation: `${role}-pod-deleted`, fault: "delete-pod" }
            : { situation: `rollout-of-${role}`, fault: "rollout" },
          { nodes: { role }, ...briefly, shuffle: "pods" },
        ),
      ),
      inject({ situation: "pod-evicted", fault: "evict-pod", nodes: "random" }, briefly),
      allLoseApi,
    ],
  },
  {
    entries: (shape) => {
      const { callMs = callDefaultMs } = shape.timeouts;
      const onEdges: Step[] = [
        { fault: "delay-responses", for: formatDuration(callMs + marginMs) },
        { fault: "drop-requests", for: "500ms" },
        { fault: "refuse-requests", for: "1s" },
        { fault: "lose-responses", for: "1200ms" },
        ...(shape.application?.standIns?.length ? failures : []).map((one) =>
          inject({ fault: "fail-requests", with: one, for: "1s" }),
        ),
      ];
      return [
        inject({ fault: "lose-messages", replies: "20%", for: "1s" }),
        ...(hasEdges(shape) ? onEdges : []),
      ].map((one) => inject(one, { shuffle: "calls" }));
    },
  },
  {
    applies: hasEdges,
    entries: () => [
      inject({
        situation: "load-ends-during-fault",
        fault: "refuse-requests",
        until: "end",
        for: "1s",
      }),
    ],
  },
];
