import type { Bug } from "../../../../interfaces/program.ts";
import { plantRule } from "../../plant-rule.ts";
import type { Rules } from "../program.ts";

export const G2: Bug<Rules> = {
  breaks: "a primary keeps serving after its lease expires",
  clientMaySee: "a lost record",
  shownBy: "isolate a primary while a client keeps reading from it",
  plant: plantRule("files", "holdsLease", () => true),
};

export const G10: Bug<Rules> = {
  breaks: "the master appoints a new primary before the old lease expires",
  clientMaySee: "a lost record",
  shownBy: "isolate a primary while a client keeps reading from it",
  plant: plantRule("files", "isLeaseOver", () => true),
};

export const G12: Bug<Rules> = {
  breaks: "leases use the wall clock",
  clientMaySee: "a lost record",
  shownBy: "isolate a primary and set its clock back",
  plant: plantRule("files", "leaseClockMs", (clock) => clock.wallMs()),
};
