import type { RunResult } from "./result.ts";

// The driver registry. It is in this folder because reports need it too, and a stored run has only its driver's name.

type Name = RunResult["driver"];

/** Every trait that a driver can have, with its default. Each entry in `drivers` overrides some of them. */
const none = {
  /** Completes "Start 3 nodes of etcd". */
  where: "",
  /** What the recipient of a bundle needs. */
  requirement: "",
  /** The system file selects it, and `--driver` cannot. */
  isChosenBySystem: false,
  /** A seed repeats a run exactly, in virtual time. */
  isDeterministic: false,
  /** The nodes exist before the run and after it, so all runs share them. */
  borrowsNodes: false,
  /** The nodes of all runs listen on this machine's ports. */
  sharesPorts: false,
  /** `--image` can replace the nodes' software. */
  hasImages: false,
  /** The nodes run on a Docker engine, where Whitewater controls their disks. */
  usesDocker: false,
  /** Each command that starts a run needs `--context`. */
  needsContext: false,
};
type DriverTraits = Readonly<typeof none>;

const drivers: Readonly<Record<Name, Partial<DriverTraits>>> = {
  docker: { where: " in Docker", requirement: "Docker.", hasImages: true, usesDocker: true },
  process: { where: " on this machine", sharesPorts: true },
  sim: { where: " in Whitewater's simulator", isDeterministic: true },
  running: {
    requirement: "A running cluster, with its addresses in the system file.",
    isChosenBySystem: true,
    borrowsNodes: true,
  },
  kubernetes: {
    where: " on Kubernetes",
    requirement:
      "`kubectl`, `helm` for a chart, and a Kubernetes test cluster that can pull the images in the manifests. Replace `YOUR_CONTEXT` below with its context.",
    isChosenBySystem: true,
    hasImages: true,
    needsContext: true,
  },
};

/** The drivers that `--driver` can select, in order of preference. */
export const selectableDrivers: Name[] = (Object.keys(drivers) as Name[]).filter(
  (name) => !drivers[name].isChosenBySystem,
);

/** `auto` and unknown names have no traits. */
export function driverTraits(name = ""): DriverTraits {
  return { ...none, ...drivers[name as Name] };
}
