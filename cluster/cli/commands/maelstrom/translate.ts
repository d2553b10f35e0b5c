import { existsSync } from "node:fs";
import { parse, resolve } from "node:path";
import { nodesMax } from "../../../../workloads/src/reader/registries.ts";
import { InputError } from "../../../interfaces/errors.ts";
import { nodeNames } from "../../../interfaces/topology.ts";
import { checkName } from "../../../run/planning/find-by-name.ts";
import { type Config, distributions, levels } from "../../../simulation/maelstrom/config.ts";
import { faultNames, scheduleOf } from "../../../simulation/maelstrom/faults.ts";
import { topologyNames } from "../../../simulation/maelstrom/topologies.ts";
import { loadOf, type WorkloadName, workloads } from "../../../simulation/maelstrom/workloads.ts";
import { parseInteger } from "../../terminal/inputs.ts";

type WithDefault =
  | "bin"
  | "workload"
  | "concurrency"
  | "timeLimit"
  | "rate"
  | "latency"
  | "latencyDist"
  | "nemesisInterval"
  | "topology"
  | "consistencyModels"
  | "maxTxnLength"
  | "maxWritesPerKey";
type Optional = "nodeCount" | "nodes" | "nemesis" | "availability" | "keyCount";

/** The flags that describe a test, as they were typed. */
export type TestFlags = Record<WithDefault, string> &
  Partial<
    Record<Optional, string> & Record<"strict" | "realTime", boolean> & { node: readonly string[] }
  >;

export type Translation = {
  readonly system: Partial<Config> & Pick<Config, "bin" | "workload" | "nodes" | "survives">;
  readonly workload: object;
};

/** Turns Maelstrom's flags into a system file and a workload. Throws an `InputError` that names the flag. */
export function translate(flags: TestFlags, args: readonly string[]): Translation {
  const bin = resolve(flags.bin);
  if (!existsSync(bin)) throw new InputError(`--bin: ${flags.bin} does not exist`);
  const name = choice("--workload", flags.workload, Object.keys(workloads)) as WorkloadName;
  const { nodes, firstNode } = parseNodes(flags);
  const faults = choices("--nemesis", flags.nemesis ?? "", faultNames);
  const latencyMs = parseInteger("--latency", flags.latency, 0, 60_000);
  const topology = choice("--topology", flags.topology, topologyNames);
  const consistency = choices("--consistency-models", flags.consistencyModels, levels);
  const share = flags.availability === "total" ? "1" : flags.availability;
  const system = {
    system:
      parse(bin)
        .name.toLowerCase()
        .match(/[a-z0-9]+/g)
        ?.join("-") ?? "program",
    bin,
    ...(args.length > 0 && { args }),
    workload: name,
    nodes,
    firstNode,
    survives: faults,
    latency: `${latencyMs}ms`,
    latencyDistribution: choice("--latency-dist", flags.latencyDist, distributions),
    ...(name === "broadcast" && { topology }),
    ...("txn" in workloads[name].weights && { consistency }),
    ...(share !== undefined && { availability: parseNumber("--availability", share, 0, 1) }),
    ...(flags.strict && { strict: true }),
    ...(flags.realTime && { realTime: true }),
  };
  const load = loadOf(name, {
    nodes,
    latencyMs,
    clients: parseClients(flags.concurrency, nodes),
    keyCount:
      flags.keyCount === undefined
        ? undefined
        : parseInteger("--key-count", flags.keyCount, 1, 100_000),
    txnLengthMax: parseInteger("--max-txn-length", flags.maxTxnLength, 1, 100),
    writesPerKeyMax: parseInteger("--max-writes-per-key", flags.maxWritesPerKey, 1, 1e9),
  });
  const intervalMs = 1000 * parseNumber("--nemesis-interval", flags.nemesisInterval, 0.01, 3600);
  const nemesis = scheduleOf(faults, nodes, intervalMs);
  return {
    system,
    workload: { name, system: "./system.yaml", ...parsePace(flags), ...load, nemesis },
  };
}

/** Only a phase can have a rate of zero. */
function parsePace(flags: TestFlags): object {
  const duration = `${parseInteger("--time-limit", flags.timeLimit, 1, 86_400)}s`;
  const rate = `${Math.ceil(parseNumber("--rate", flags.rate, 0, 1_000_000))}/s`;
  return rate === "0/s"
    ? { phases: [{ name: "idle", duration, rate }] }
    : { duration, rate, arrivals: "staggered" };
}

/** Maelstrom counts from n0 with `--node-count`, and otherwise has Jepsen's five nodes. */
function parseNodes({ nodeCount, nodes, node = [] }: TestFlags) {
  if (nodeCount !== undefined)
    return { nodes: parseInteger("--node-count", nodeCount, 1, nodesMax), firstNode: 0 };
  const names = [...(nodes?.split(/\s*,\s*/) ?? []), ...node];
  if (names.length === 0) return { nodes: 5, firstNode: 1 };
  const firstNode = names[0] === "n0" ? 0 : 1;
  if (names.join() === nodeNames(names.length, { firstNode }).join())
    return { nodes: names.length, firstNode };
  throw new InputError(
    `the names in --nodes and -n must count up from n0 or n1, such as n1,n2,n3, got ${names.join()}. For a number of nodes, use --node-count`,
  );
}

function parseClients(text: string, nodes: number): number {
  const clients = Number.parseInt(text, 10) * (text.endsWith("n") ? nodes : 1);
  if (/^\d+n?$/.test(text) && clients >= 1 && clients <= 1000) return clients;
  throw new InputError(
    `--concurrency must give 1 to 1,000 clients, such as 10, or 2n for two per node, got ${text}`,
  );
}

function parseNumber(flag: string, text: string, least: number, most: number): number {
  const value = Number(text);
  if (text.trim() !== "" && value >= least && value <= most) return value;
  throw new InputError(`${flag} must be a number from ${least} to ${most}, got ${text}`);
}

function choice(flag: string, text: string, known: readonly string[]): string {
  return checkName(`value for ${flag}`, text, known);
}

function choices(flag: string, text: string, known: readonly string[]): string[] {
  return [...new Set(text.match(/[^\s,]+/g))].map((name) => choice(flag, name, known));
}
