import type { Bug } from "../../../../interfaces/program.ts";
import { plantRule } from "../../plant-rule.ts";
import type { Rules } from "../program.ts";

export const Z5: Bug<Rules> = {
  breaks: "the counter for sequential names is not saved",
  clientMaySee: "a duplicate sequential name",
  shownBy: "restart all nodes after a snapshot",
  plant: plantRule("tree", "savedCounter", () => 0),
};

export const Z7: Bug<Rules> = {
  breaks: "watches neither fire nor end when a follower installs a snapshot",
  clientMaySee: "the new state without a watch event",
  shownBy: "change a watched znode while its server falls far behind",
  plant: plantRule("server", "endsWatchesAtSnapshot", () => false),
};

export const Z8: Bug<Rules> = {
  breaks: "snapshots omit which session owns each ephemeral znode",
  clientMaySee: "a lock that is never released",
  shownBy: "take a lock, restart all nodes after a snapshot, and drop the session",
  plant: plantRule("tree", "savedEphemerals", () => []),
};
