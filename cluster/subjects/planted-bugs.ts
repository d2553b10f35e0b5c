import type { Bug, BugFamily, ClientBug } from "../interfaces/program.ts";
import type { BugInfo } from "../interfaces/subject.ts";
import { type ClientRules, clientRules } from "./client-rules.ts";
import { openKvClient } from "./kv-client.ts";

/** The exports of a subject's bug files, by family and ID. */
type Families = {
  readonly [family in BugFamily]?: Readonly<Record<string, Bug<unknown> | ClientBug<ClientRules>>>;
};

/** Lists a subject's bugs by ID. `fileOf` returns the path of a family's module. */
export function plantedBugs(families: Families, fileOf: (family: string) => string): BugInfo[] {
  return Object.entries(families)
    .flatMap(([family, bugs]) =>
      Object.entries(bugs).map(([id, bug]): BugInfo => {
        const { breaks, clientMaySee, shownBy, guided = null, equivalent = null } = bug;
        const text = { breaks, clientMaySee, shownBy, guided, equivalent };
        const place = { id, family: family as BugFamily, file: fileOf(family) };
        if (!("plantClient" in bug)) return { ...place, ...text, bug, openClient: null };
        const rules = bug.plantClient(clientRules);
        const openClient: BugInfo["openClient"] = (...args) => openKvClient(...args, rules);
        return { ...place, ...text, bug: null, openClient };
      }),
    )
    .sort((a, b) => (a.id < b.id ? -1 : 1));
}
