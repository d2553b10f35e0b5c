import type { Capability } from "../../cluster/interfaces/control.ts";
import { createRng } from "../../cluster/interfaces/utilities/rng.ts";
import { Nemesis } from "../actor/nemesis.ts";
import type { NemesisOptions } from "../actor/nemesis-options.ts";
import type { Fault, Observation } from "../fault.ts";
import type { FaultSpec, NemesisSpec } from "../plan/nemesis-spec.ts";
import type { NemesisLine } from "../verdict/fault-records.ts";
import { type FaultRecord, faultRecords } from "../verdict/fault-records.ts";
import { allCapabilities } from "./all-capabilities.ts";
import { createFakeCluster, type FakeCluster } from "./fake-cluster.ts";
import { type FakeDiskOptions, withFakeDisks } from "./fake-disks.ts";
import { loadFaults } from "./load-faults.ts";

export const faults: ReadonlyMap<string, Fault> = await loadFaults();

type Line = NemesisLine & { readonly time: number };
export type Run = {
  readonly cluster: FakeCluster;
  readonly nemesis: Nemesis;
  readonly lines: readonly Line[];
  /** Runs to the end of the schedule, stops the nemesis and returns its records. */
  finish(): FaultRecord[];
};

/** A schedule entry with a period and a length, in milliseconds. */
export function entry(
  fault: string,
  parameters: Observation,
  [everyMs, forMs]: readonly [number, number],
): FaultSpec {
  return {
    fault,
    parameters,
    everyMs: { from: everyMs, to: everyMs },
    forMs: { from: forMs, to: forMs },
  };
}

/** Starts a nemesis on a fake cluster of five in virtual time. */
export function beginRun(
  spec: Partial<NemesisSpec>,
  {
    durationMs = 30_000,
    seed = 1,
    known = faults,
    lacks = [],
    realDisks,
    survivesDataLoss,
    ...others
  }: Pick<NemesisOptions, "sequence" | "events" | "topology" | "electorates"> & {
    readonly durationMs?: number;
    readonly seed?: number;
    readonly isHeld?: boolean;
    readonly known?: ReadonlyMap<string, Fault>;
    /** The capabilities that this driver lacks. */
    readonly lacks?: readonly Capability[];
    readonly realDisks?: FakeDiskOptions;
    readonly survivesDataLoss?: boolean;
  } = {},
): Run {
  const cluster = createFakeCluster(`${seed}/cluster`);
  const { clock } = cluster;
  const lines: Line[] = [];
  const nemesis = new Nemesis({
    spec: { quiet: { firstMs: 1000, lastMs: 2000 }, overlap: true, faults: [], ...spec },
    durationMs,
    rng: createRng(seed),
    faults: known,
    survivesDataLoss,
    ...others,
    control: {
      ...(realDisks === undefined ? cluster.control : withFakeDisks(cluster, realDisks)),
      capabilities: new Set(allCapabilities.filter((each) => !lacks.includes(each))),
    },
    clock,
    status: cluster.status,
    order: cluster.order,
    runOrder: cluster.runOrder,
    record: (line) => lines.push({ ...line, time: clock.now() }),
    onProgress: () => undefined,
  });
  return {
    cluster,
    nemesis,
    lines,
    finish() {
      let isDone = false;
      clock.run(durationMs);
      nemesis.stop(() => {
        isDone = true;
      });
      clock.run(60_000);
      if (!isDone) throw new Error("stop calls back");
      return faultRecords(lines);
    },
  };
}

/** All faults that Raft must survive. */
export const everything: FaultSpec[] = [
  entry(
    "partition",
    { shape: ["isolate-leader", "halves", "bridge", "majorities-ring"] },
    [6000, 4000],
  ),
  entry("kill", { nodes: ["leader", "minority", "all"] }, [7000, 2000]),
  entry("pause", { nodes: "leader" }, [8000, 3000]),
  entry("clock", { nodes: "minority", offset: { from: -90_000, to: 90_000 } }, [9000, 5000]),
  entry("lose-messages", { requests: 200, replies: 200 }, [10_000, 5000]),
  entry("slow-links", { nodes: "leader", delayUpTo: 200 }, [8000, 3000]),
  entry("lossy-links", { nodes: ["random", "all"] }, [9000, 3000]),
  entry("clog", { nodes: ["random", "minority"] }, [11_000, 2000]),
  entry("reset", { nodes: "all" }, [13_000, 3000]),
  entry("disk", { kind: ["slow", "full", "write-errors", "read-errors"] }, [14_000, 2000]),
  entry("power-loss", { nodes: ["random", "all"] }, [15_000, 1000]),
  entry("crash-point", {}, [12_000, 1000]),
  entry("crash", { step: "after-decision" }, [12_000, 1000]),
  entry("transfer", {}, [10_000, 1000]),
  entry("admin", { order: "promote" }, [12_000, 1000]),
  entry("membership", { nodes: ["leader", "random"] }, [16_000, 3000]),
  entry("throttle-cpu", {}, [17_000, 2000]),
  entry("limit-memory", {}, [18_000, 2000]),
  entry("upgrade", { to: "next", nodes: "random" }, [19_000, 2000]),
  entry("late-messages", {}, [20_000, 2000]),
  entry("late-requests", {}, [21_000, 2000]),
];
// Any other fault runs with its defaults.
for (const [name, { onEdge }] of faults) {
  if (name !== "wipe" && !onEdge && !everything.some(({ fault }) => fault === name))
    everything.push(entry(name, {}, [22_000, 2000]));
}
