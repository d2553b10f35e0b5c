import { checkers } from "porcupine-ts";
import { nodesMax } from "../../../workloads/src/reader/registries.ts";
import {
  boolean,
  duration,
  integer,
  kebabCase,
  key,
  mapping,
  oneOf,
  type Schema,
  text,
} from "../../../workloads/src/yaml/schema.ts";
import type { WithDefaults } from "../../../workloads/src/yaml/schema-value.ts";
import type { PreparedProgram } from "../../interfaces/deployment.ts";
import type { Prepared } from "../guests/guest.ts";
import { faultNames } from "./faults.ts";
import { topologyNames } from "./topologies.ts";
import { type WorkloadName, workloads } from "./workloads.ts";

/** The system file of a Maelstrom program, with its defaults. */
export type Config = WithDefaults<typeof configKeys, "system" | "bin" | "workload">;

/** What a simulator thread gets. `file` is the system file. */
export type PreparedSystem = PreparedProgram & {
  readonly file: string;
  readonly config: Config;
  readonly program: Prepared;
};

export const distributions: readonly string[] = ["constant", "uniform", "exponential"];

const levelSchema = checkers["transactions"]?.options["consistency"] as { enum: string[] };
export const levels: readonly string[] = levelSchema.enum;

const listOf = <const S extends Schema>(items: S) =>
  ({ title: "a list", type: "array", items }) as const;

export const configKeys = {
  system: key(kebabCase, "The name of the system."),
  summary: key(text, "A one-sentence description."),
  bin: key(text, "The program, relative to this file."),
  args: key(listOf(text), "The program's arguments."),
  workload: key(
    oneOf(Object.keys(workloads) as WorkloadName[]),
    "The Maelstrom workload that the program serves.",
  ),
  nodes: key(integer(1, nodesMax), "The number of nodes.", 5),
  firstNode: key(integer(0, 1), "Whether the first node is `n0` or `n1`.", 0),
  survives: key(listOf(oneOf(faultNames)), "The faults that a search chooses from.", ["partition"]),
  latency: key(duration, "The mean delay of messages between nodes and services.", "0ms"),
  latencyDistribution: key(oneOf(distributions), "The distribution of that delay.", "constant"),
  topology: key(oneOf(topologyNames), "The neighbours that `broadcast` suggests.", "grid"),
  consistency: key(
    { ...listOf(oneOf(levels)), minItems: 1 },
    "The isolation levels of transactions.",
    ["strict-serializable"],
  ),
  availability: key(
    { title: "a number from 0 to 1", type: "number", minimum: 0, maximum: 1 },
    "The share of operations that must succeed.",
  ),
  strict: key(boolean, "Whether anomalies that Maelstrom accepts make a run `invalid`.", false),
  realTime: key(boolean, "Whether to use real processes even for JavaScript and Go.", false),
  bundle: key(oneOf(["javascript", "wasi"]), "Set in a run's copy, whose `bin` is already built."),
} as const;

export const configSchema = mapping(
  "a mapping with system, bin and workload",
  configKeys,
  "system",
  "bin",
  "workload",
);
