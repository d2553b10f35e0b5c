// The faults of a cluster's default run. An entry with `situation` is reported under that name.
// With `noService`, the system need not serve requests during the fault.
// `withinNeeds` skips a fault that would break a quorum, unless the file allows `restartAll`.
import { lookupFailures } from "../../../cluster/interfaces/names.ts";
import type { Shape } from "../../../cluster/interfaces/shape.ts";
import { recoveryDefaultMs } from "../../../cluster/interfaces/timeouts.ts";
import { nodesBehind, spareCount } from "../../../cluster/interfaces/topology.ts";
import { hasSurplus } from "../../../nemesis/targets/surplus.ts";
import { formatDuration } from "../yaml/units.ts";
import {
  allLoseApi,
  isOnKubernetes,
  killTwice,
  lastFault,
  type Situation,
  withinNeeds,
  withoutDns,
} from "./situation.ts";
import { type Entry, inject, isolate, kill, noService, type Part, type Step } from "./step.ts";

const loseMessages = inject({ fault: "lose-messages", replies: "10%", for: "3s" });
const slowLinks = inject({ fault: "slow-links", delayUpTo: "100ms" });
const slowCluster = inject(slowLinks, noService, {
  nodes: "all",
  direction: "both",
  delayUpTo: "250ms",
  for: "500ms",
});
const killLeader = kill({ nodes: "leader" }, noService);
const isolateFollower = isolate({ nodes: "follower" }, noService);
const powerLoss = inject({ fault: "power-loss", survives: "none" });
/** Meant to outlast the lease of a lock. */
const beyondLease = "8s";
/** A store that syncs on a timer may have done so just before one of them. */
const blackouts = () => [1, 2].map(() => inject(powerLoss, { nodes: "all", for: "1s" }));

/** How long a fault on the leader lasts. */
function untilFailover({ hasFailover, timeouts }: Shape): Step {
  return hasFailover
    ? { until: "failover", for: formatDuration(timeouts.failoverMs) }
    : { for: "8s" };
}

/** A fault that leaves the leader partly connected. It waits for a failover, but the system owes none. */
function hinderLeader(shape: Shape, fault: Step): Entry {
  return inject(fault, noService, untilFailover(shape));
}

/** A situation that runs if there is time. */
function optional(situation: string, shape: Shape, ...parts: readonly Part[]): Entry {
  return inject({ situation, optional: true, shuffle: "situations" }, withinNeeds(shape), ...parts);
}

/** Whether two nodes of one group may be missing at once. The sizes of shards are not known before the run. */
function mayLoseTwo({ allowsRestartAll, groups, shards }: Shape): boolean {
  return allowsRestartAll || (!shards && groups.every((group) => spareCount(group) >= 2));
}

/** The nodes that clients do not talk to: the stores behind a router, or a coordination service. */
function innerNodes(shape: Shape): string[] {
  const entry = nodesBehind(shape.entry ?? shape.nodes, shape);
  return shape.nodes.filter((node) => !entry.includes(node));
}

/** The roles that may coordinate another one. Clients talk to none of them, and some other role is behind the entry or is it. */
function innerRoles(shape: Shape): string[] {
  const { roles = {} } = shape;
  const inner = innerNodes(shape);
  return Object.keys(roles).filter((role) => roles[role]?.every((node) => inner.includes(node)));
}

function mayHaveRouters(shape: Shape): boolean {
  return innerNodes(shape).length > 0 && shape.entryLeads !== "yes";
}

/** Whether something other than its peers may keep a leader in office: routers, or a lease in the API server. */
function mayLeadAlone(shape: Shape): boolean {
  return mayHaveRouters(shape) || mayLeadByApi(shape);
}

function mayLeadByApi({ kubernetes }: Shape): boolean {
  return kubernetes !== undefined && (kubernetes.hasLeaderLabels || kubernetes.mayUseApi);
}

/** An isolated pod still reaches the API server, so a system that may use it owes no failover. */
function isolateLeader(shape: Shape): Entry {
  return inject({ fault: "partition", shape: "isolate-leader" }, mayLeadByApi(shape) && noService);
}

/** A new pod may be ready before a failover is due, so none is awaited. These come late, because a pod may lose its data. */
const replacePods: Situation = {
  applies: isOnKubernetes,
  entries: ({ nodes, roles = {} }) => {
    const leader = nodes.length === 1 ? "all" : "leader";
    const replacements: Step[] = [
      { situation: "leader-pod-deleted", fault: "delete-pod", nodes: leader },
      { situation: "pod-evicted", fault: "evict-pod", nodes: "random" },
      ...Object.entries(roles).flatMap(([role, { length }]): Step[] =>
        length > 1 ? [{ situation: `rollout-of-${role}`, fault: "rollout", nodes: { role } }] : [],
      ),
    ];
    return replacements.map((one) => inject(one, { for: "500ms" }));
  },
};

/** These come late, because a peer's restart would empty its cache. */
const onNames: Situation = {
  entries: (shape) => {
    const roles = Object.keys(shape.roles ?? {}).map((role) => ({ role, pick: "random" }));
    const moved = shape.nodes.length === 1 ? ["all"] : [...roles, "follower", "leader"];
    const restart = withoutDns(shape, { nodes: "random" });
    return [
      ...lookupFailures.map((kind) => ({ situation: `dns-${kind}`, ...restart, kind })),
      ...moved.map((nodes) => ({ fault: "new-address", nodes, for: "1s", ...noService })),
    ].map((one) => inject(one, withinNeeds(shape)));
  },
};

/** A replica that no longer follows its leader goes unnoticed until a write needs it. The second quorum needs those that the first one killed. */
const bareQuorums: Situation = {
  applies: ({ hasFailover, isPromised, groups, shards }) =>
    hasFailover &&
    isPromised("kill") &&
    (shards ? shards.needs === "majority" || Number(shards.needs) > 1 : groups.some(hasSurplus)),
  entries: (shape) => {
    // The others may have to notice the loss first, and then to catch up.
    const { failoverMs, recoveryMs = recoveryDefaultMs } = shape.timeouts;
    const limit = formatDuration(failoverMs + recoveryMs);
    const untilWrite: Step = { until: "write", for: limit, unless: "unavailable", ...noService };
    // An unknown leader may be among the targets.
    const lose = shape.isPromised("partition") && !mayLeadAlone(shape) ? isolate : kill;
    return [
      kill({ situation: "bare-quorum", nodes: "first-surplus" }, untilWrite),
      lose({ situation: "bare-quorum-after-restart", nodes: "last-surplus" }, untilWrite),
    ];
  },
};

/** The other faults end soon after a failover, which renews the leases. Whatever the cluster's size, its first node has a holder. */
const holderLosesNode: Situation = {
  applies: ({ hasLocks }) => hasLocks === true,
  entries: (shape) => {
    const [nodes = "random"] = nodesBehind(shape.entry ?? shape.nodes, shape);
    const lose: Step = shape.isPromised("pause") ? { fault: "pause" } : isolate();
    const course = { situation: "lock-holder-loses-its-node", nodes, for: beyondLease };
    return [inject(lose, course, withinNeeds(shape), noService)];
  },
};

function killPeersOf(peers: string): Entry {
  return kill({ nodes: { peers } }, noService);
}

function restartInterrupted(shape: Shape): Entry {
  const node = shape.nodes.length === 1 ? "all" : shape.hasFailover ? "follower" : "leader";
  return optional("restart-interrupted", shape, killTwice(node));
}

export const ofOneNode: readonly Situation[] = [
  {
    entries: ({ hasLocks }) => {
      const crash = kill({ nodes: "all", for: "1s..2s" });
      const pause = inject({ fault: "pause", nodes: "all", for: hasLocks ? beyondLease : "5s" });
      const faults = [crash, pause, crash, loseMessages, crash];
      return faults.map((one) => inject(one, { shuffle: "faults" }));
    },
  },
  { entries: (shape) => [restartInterrupted(shape), ...blackouts()] },
  { applies: isOnKubernetes, entries: () => [allLoseApi] },
  replacePods,
  onNames,
  { entries: () => [inject(lastFault, kill({ nodes: "all" }))] },
];

/**
 * The default schedule of a cluster. Kills and pauses come first, because they show how long a failover takes. Power losses
 * come late, so that the final reads cover the writes that they may have lost.
 */
export const ofClusters: readonly Situation[] = [
  {
    entries: (shape) =>
      ["kill", "pause"].map((fault) =>
        inject({ fault, nodes: "leader", shuffle: "leader" }, untilFailover(shape)),
      ),
  },
  // Routers keep sending writes to the leader. If they also decide the failover, only the kill causes one.
  {
    applies: mayLeadAlone,
    entries: (shape) => {
      const from = [[{ peers: "leader" }, ...innerNodes(shape)]];
      const lateKill = inject({ after: "1s..2s" }, killLeader);
      const script: Step[] = [lateKill, { heal: "partition" }, { until: "new leader" }];
      return [
        inject(
          { situation: "leader-cut-off-from-peers", shuffle: "network" },
          withinNeeds(shape),
          isolate({ nodes: "leader", from }, noService),
          // A lease in the API server outlasts any cut, and a standby that lags far behind may refuse to take over.
          mayHaveRouters(shape) ? untilFailover(shape) : { for: "500ms" },
          shape.hasFailover && shape.isPromised("kill") && { script },
        ),
      ];
    },
  },
  {
    applies: (shape) => !isIsolationOptional(shape),
    entries: (shape) => {
      const name: Part = !mayLeadAlone(shape) && { situation: "leader-cut-off-from-peers" };
      return [inject(name, isolateLeader(shape), { shuffle: "network" }, untilFailover(shape))];
    },
  },
  // The cut outlasts the failover, because a Service may then point to both leaders. A system that ignores it needs no failover.
  {
    applies: isOnKubernetes,
    entries: (shape) => [
      inject(
        { situation: "leader-loses-api-server", shuffle: "network" },
        hinderLeader(shape, { fault: "cut-api", nodes: "leader" }),
        { script: [{ after: "3s..4s" }] },
      ),
    ],
  },
  {
    entries: (shape) =>
      [
        loseMessages,
        // A random node may have a role without traffic, so that no delay would be seen.
        inject(slowLinks, shape.roles && { nodes: "all" }, { for: "3s" }),
        inject({ fault: "partition", shape: "halves", for: "4s" }, withinNeeds(shape)),
      ].map((one) => inject(one, { shuffle: "network" })),
  },
  holderLosesNode,
  {
    entries: ({ roles = {} }) =>
      Object.keys(roles).flatMap((role) => {
        const oneNode: Step = { nodes: { role, pick: "random" }, unless: "covered", for: "4s" };
        return [kill(oneNode), isolate(oneNode)];
      }),
  },
  {
    entries: (shape) =>
      Object.keys(shape.zones ?? {}).map((zone) => {
        const lose = shape.isPromised("kill") ? kill : isolate;
        return lose({ nodes: { zone }, unless: "unavailable" }, untilFailover(shape));
      }),
  },
  {
    applies: isIsolationOptional,
    entries: (shape) => [
      optional("leader-isolated", shape, isolateLeader(shape), untilFailover(shape)),
    ],
  },
  {
    entries: (shape) =>
      innerRoles(shape).map((role) => {
        const cut = isolate({ nodes: "leader", from: { role } });
        return optional(`leader-loses-${role}`, shape, hinderLeader(shape, cut));
      }),
  },
  {
    applies: ({ nodes }) => nodes.length > 2,
    entries: (shape) => {
      const cut = isolate({ nodes: "leader", from: { peers: "leader", pick: "random" } });
      return [optional("leader-loses-one-peer", shape, hinderLeader(shape, cut))];
    },
  },
  {
    entries: (shape) => {
      const cut = inject({ fault: "partition", shape: "one-way", nodes: "leader" });
      return [optional("leader-loses-one-direction", shape, hinderLeader(shape, cut))];
    },
  },
  {
    applies: (shape) => shape.hasFailover && mayLoseTwo(shape),
    entries: (shape) => [
      optional("new-leader-fails", shape, isolateLeader(shape), untilFailover(shape), {
        script: [
          { heal: "partition" },
          { after: "0ms..500ms", ...kill({ nodes: "new-leader" }, noService) },
          { until: "new leader" },
        ],
      }),
      optional("lagging-follower-returns", shape, isolateFollower, {
        for: "1s..2s",
        script: [killLeader, { heal: "partition" }, { until: "new leader" }],
      }),
    ],
  },
  // Slow links widen the time in which a new leader serves requests before it has caught up.
  {
    applies: ({ hasFailover }) => hasFailover,
    entries: (shape) => [
      optional("failover-on-slow-links", shape, slowCluster, {
        script: [killLeader, { until: "new leader" }],
      }),
      optional(
        "old-leader-messages-arrive-late",
        shape,
        hinderLeader(shape, { fault: "clog", nodes: "leader", direction: "both" }),
        { script: [{ after: "0ms..200ms", heal: "clog" }] },
      ),
    ],
  },
  { entries: (shape) => [restartInterrupted(shape)] },
  // A node whose peers all restart usually starts the next election, so its state becomes visible.
  {
    applies: ({ allowsRestartAll, hasFailover }) => allowsRestartAll && hasFailover,
    entries: (shape) => [
      optional("old-leader-is-left", shape, isolateLeader(shape), untilFailover(shape), {
        script: [
          kill({ nodes: "leader", id: "old" }),
          { heal: "old" },
          { heal: "partition" },
          { until: "ready", after: "200ms..400ms", ...killPeersOf("leader") },
          { after: "200ms..600ms" },
        ],
      }),
      optional("lagging-follower-is-left", shape, isolateFollower, {
        for: "1s..2s",
        script: [killPeersOf("follower"), { heal: "partition" }, { after: "200ms..600ms" }],
      }),
    ],
  },
  {
    applies: ({ allowsRestartAll, nodes }) => allowsRestartAll && nodes.length > 2,
    entries: (shape) => [
      optional("restart-without-one-node", shape, isolateFollower, {
        for: "200ms",
        script: [killPeersOf("follower"), { heal: "kill" }, { until: "ready", after: "1s..2s" }],
      }),
    ],
  },
  {
    applies: ({ allowsRestartAll }) => allowsRestartAll,
    entries: (shape) => [
      ...innerRoles(shape).map((role) => startWithout(role, shape)),
      optional("restart-on-slow-links", shape, slowCluster, {
        script: [kill({ nodes: "all" }), { heal: "kill" }, { until: "ready", after: "2s..3s" }],
      }),
      kill({ nodes: "all", for: "1s" }),
      ...blackouts(),
    ],
  },
  {
    applies: ({ allowsRestartAll }) => !allowsRestartAll,
    entries: (shape) => [inject(powerLoss, { nodes: "leader" }, untilFailover(shape))],
  },
  replacePods,
  onNames,
  bareQuorums,
  {
    entries: (shape) => [
      inject(lastFault, withinNeeds(shape), shape.isPromised("partition") ? isolate() : kill()),
    ],
  },
];

/** Behind routers or labels, the leader is cut off from its peers instead. A kill still shows a failover that the system owes. */
function isIsolationOptional(shape: Shape): boolean {
  const hasRouters = mayHaveRouters(shape) && shape.entryLeads === "no";
  const leadsAlone = hasRouters || shape.kubernetes?.hasLeaderLabels === true;
  return leadsAlone && shape.allowsRestartAll && shape.isPromised("kill");
}

/** One node of each other role starts while this role is down. */
function startWithout(role: string, shape: Shape): Entry {
  const others = Object.keys(shape.roles ?? {}).filter((name) => name !== role);
  const nodes = [others.map((name) => ({ role: name, pick: "random" }))];
  return optional(`start-without-${role}`, shape, kill({ nodes: { role } }, noService), {
    for: "200ms",
    script: [kill({ nodes, id: "others" }), { heal: "others" }, { after: "2s..4s" }],
  });
}
