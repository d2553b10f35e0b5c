import type { Shape } from "../../../cluster/interfaces/shape.ts";
import { type Entry, inject, kill, noService, type Part, type Step } from "./step.ts";

/** A row of the table of the default run's faults. The run reports by name whether it tested each entry that has a `situation`. */
export type Situation = {
  /** Default: always. */
  readonly applies?: (shape: Shape) => boolean;
  readonly entries: (shape: Shape) => readonly Entry[];
};

/** The entries of the rows that apply, in order, unless they have a fault that the system does not promise to survive. */
export function entriesFor(table: readonly Situation[], shape: Shape): Entry[] {
  const isPromised = ({ fault }: Step): boolean => fault === undefined || shape.isPromised(fault);
  return table
    .filter(({ applies }) => applies === undefined || applies(shape))
    .flatMap(({ entries }) => entries(shape))
    .filter((entry) => [entry, ...(entry.script ?? [])].every(isPromised));
}

/** Without `restartAll`, a cluster gets no fault that would leave fewer nodes than it needs. */
export function withinNeeds({ allowsRestartAll, nodes }: Shape): Part {
  return !allowsRestartAll && nodes.length > 1 && { unless: "unavailable" };
}

export function isOnKubernetes({ kubernetes }: Shape): boolean {
  return kubernetes !== undefined;
}

/** For systems without a leader to aim at. */
export const allLoseApi: Entry = inject({
  situation: "pods-lose-api-server",
  fault: "cut-api",
  nodes: "all",
  for: "3s",
});

export const lastFault: Step = { situation: "load-ends-during-fault", until: "end", for: "1s..2s" };

/** Open connections need no DNS, so a restart makes a node and its peers look each other up. */
export function withoutDns({ isPromised }: Shape, restarted: Step): Entry {
  const script = [kill(restarted, noService), { heal: "kill" }, { after: "3s..6s" }];
  return inject(
    { fault: "dns", nodes: "all", for: "1s" },
    noService,
    isPromised("kill") && { script },
  );
}

/** Kills the node again while it starts. */
export function killTwice(nodes: string): Entry {
  const again = inject({ after: "0ms..300ms" }, kill({ nodes, id: "again" }));
  return kill({ nodes, for: "500ms..2s", script: [{ heal: "kill" }, again] });
}
