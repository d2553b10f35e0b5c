import type { Program } from "../../interfaces/deployment.ts";
import type { Bug, BugFamily, ClientBug } from "../../interfaces/program.ts";
import type { BugInfo, ProgramSystem, System } from "../../interfaces/system.ts";
import { oneGroup } from "../../interfaces/topology.ts";
import { siblingModule } from "../../interfaces/utilities/project.ts";
import { type ClientRules, clientRules } from "./clients/client-rules.ts";
import { openKvClient } from "./clients/kv-client.ts";
import { probeStatus } from "./clients/probe-status.ts";

/** The exports of a system's bug files, by family and ID. */
type Families = {
  readonly [family in BugFamily]?: Readonly<Record<string, Bug<unknown> | ClientBug<ClientRules>>>;
};

type Optional =
  "guarantees" | "topology" | "checkTraces" | "options" | "findOptionProblem" | "status" | "order";
type Derived = "deployment" | "source" | "leaderFrom" | "customOperations" | "schedules" | "bugs";
type Definition = Omit<System, Optional | Derived> &
  Partial<Pick<System, Optional>> &
  Pick<Program, "program"> & { readonly bugs: Families };

/**
 * Adds the defaults to a built-in system, and lists its planted bugs. `url` is the system's module. `program.ts` and
 * `bugs/FAMILY.ts` must be next to it.
 */
export function defineSystem(url: string, { program, ...definition }: Definition): ProgramSystem {
  return {
    guarantees: { unpromisedFaults: [], survivesDataLoss: false, allowsRestartAll: true },
    topology: oneGroup,
    checkTraces: null,
    options: {},
    findOptionProblem: () => null,
    status: probeStatus,
    order: null,
    ...definition,
    deployment: {
      kind: "program",
      module: url,
      program,
      programFile: siblingModule(url, "program"),
    },
    source: null,
    leaderFrom: "traces",
    customOperations: new Map(),
    adminCommands: definition.protocol?.orders,
    schedules: [],
    bugs: listBugs(url, definition.bugs),
  };
}

function listBugs(url: string, families: Families): BugInfo[] {
  return Object.entries(families)
    .flatMap(([family, bugs]) =>
      Object.entries(bugs).map(([id, bug]): BugInfo => {
        const { breaks, clientMaySee, shownBy, guided = null, equivalent = null } = bug;
        const text = { breaks, clientMaySee, shownBy, guided, equivalent };
        const place = {
          id,
          family: family as BugFamily,
          file: siblingModule(url, `bugs/${family}`),
        };
        if (!("plantClient" in bug)) return { ...place, ...text, bug, openClient: null };
        const rules = bug.plantClient(clientRules);
        const openClient: BugInfo["openClient"] = (...args) => openKvClient(...args, rules);
        return { ...place, ...text, bug: null, openClient };
      }),
    )
    .sort((a, b) => (a.id < b.id ? -1 : 1));
}
