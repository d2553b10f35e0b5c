import { oneGroup } from "../../cluster/interfaces/topology.ts";
import type { ClusterView } from "../fault.ts";
import { fiveNodes } from "./fake-cluster.ts";

/** Five nodes that all vote and are up, as faults see them when they choose targets. */
export const healthyView: ClusterView = {
  nodes: fiveNodes,
  leader: "n2",
  voters: fiveNodes,
  topology: oneGroup(fiveNodes),
  electorates: [],
  down: new Set(),
  effects: [],
  faultLimits: "within",
};
