import type { Bug } from "../../../../interfaces/program.ts";
import { plantRule } from "../../plant-rule.ts";
import type { Rules } from "../program.ts";

export const Z1: Bug<Rules> = {
  breaks: "a server accepts a session that has seen newer state than it has",
  clientMaySee: "a non-monotonic read within a session",
  shownBy: "move a session to a follower that is behind",
  plant: plantRule("server", "mayServe", () => true),
};

export const Z2: Bug<Rules> = {
  breaks: "a watch event is sent after the next response",
  clientMaySee: "the new state before its watch event",
  shownBy: "watch a znode, change it, and read it",
  plant: plantRule("server", "sentEvents", (older) => older),
};

export const Z3: Bug<Rules> = {
  breaks: "a leader completes a sync without confirming that it is still the leader",
  clientMaySee: "a stale read after a sync",
  shownBy: "write through a new leader, and sync on the old leader",
  plant: plantRule("server", "logsSync", (role) => role !== "leader"),
};

export const Z6: Bug<Rules> = {
  breaks: "a watch stays registered after it fires",
  clientMaySee: "two events from one watch",
  shownBy: "watch a znode, and change it twice",
  plant: plantRule("server", "isOneShot", () => false),
};

export const Z11: Bug<Rules> = {
  breaks: "a follower completes a sync without contacting the leader",
  clientMaySee: "a stale read after a sync",
  shownBy: "sync on a follower that is behind",
  plant: plantRule("server", "logsSync", (role) => role === "leader"),
};
