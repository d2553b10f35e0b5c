import { existsSync } from "node:fs";
import { join } from "node:path";
import type { Command } from "commander";
import { InputError } from "../../../interfaces/errors.ts";
import { typedCommand } from "../../../run/planning/repeat-command.ts";
import { distributions } from "../../../simulation/maelstrom/config.ts";
import { faultNames, needsMoreNodes } from "../../../simulation/maelstrom/faults.ts";
import { topologyNames } from "../../../simulation/maelstrom/topologies.ts";
import { workloads } from "../../../simulation/maelstrom/workloads.ts";
import { addOutputFlags, createOutput } from "../../terminal/output.ts";
import { type Flags, runTest, writeFiles } from "./run-test.ts";
import { type Translation, translate } from "./translate.ts";

const options: readonly (readonly [flag: string, help: string, byDefault?: string])[] = [
  [
    "--bin <path>",
    "the program: a JavaScript or TypeScript file, a Go package, a .wasm file or any executable",
  ],
  ["-w, --workload <name>", Object.keys(workloads).join(", "), "lin-kv"],
  ["--node-count <count>", "the number of nodes, named from n0"],
  ["--nodes <names>", "the nodes, without --node-count (default: n1,n2,n3,n4,n5)"],
  ["--concurrency <count>", "the number of clients; 2n means two per node", "1n"],
  ["--time-limit <seconds>", "the length of the load", "60"],
  ["--rate <number>", "requests per second, rounded up", "5"],
  ["--latency <ms>", "the mean delay of messages between nodes", "0"],
  ["--latency-dist <name>", distributions.join(", "), "constant"],
  ["--nemesis <faults>", `a comma-separated list of ${faultNames.join(", ")}`],
  ["--nemesis-interval <seconds>", "the mean time until a fault starts or ends", "10"],
  ["--topology <name>", `for broadcast: ${topologyNames.join(", ")}`, "grid"],
  ["--availability <share>", "the share of operations that must succeed: 0 to 1, or total"],
  ["--consistency-models <levels>", "the isolation levels of transactions", "strict-serializable"],
  ["--key-count <count>", "the number of keys in use at a time"],
  ["--max-txn-length <count>", "the most steps in a transaction", "4"],
  ["--max-writes-per-key <count>", "the most writes to a key, for transactions and kafka", "16"],
  ["--test-count <count>", "run this many tests, and stop at the first that is not valid", "1"],
  ["--log-stderr", "print the nodes' standard error after the run"],
  ["--log-net-send", "print the sent messages after the run"],
  ["--log-net-recv", "print the received messages after the run"],
  ["--strict", "also fail for anomalies that Maelstrom accepts"],
  ["--real-time", "use real processes, even for JavaScript and Go"],
  ["--seed <number>", "the seed for all random choices (default: random)"],
  ["--seeds <A..B>", "run this range of seeds, and list those that fail"],
  ["--jobs <count>", "with --seeds: the number of parallel threads (default: one per core)"],
  ["--out <folder>", "the output folder"],
];

export function declareMaelstrom(command: Command): void {
  command
    .argument(
      "<command>",
      "test runs the test, and init writes it as system.yaml and workload.yaml",
    )
    .argument("[arguments...]", "the program's arguments");
  for (const [flag, help, byDefault] of options) command.option(flag, help, byDefault);
  command.option(
    "-n, --node <name>",
    "add a node with this name to --nodes; repeatable",
    (name, names: string[] = []) => [...names, name],
  );
  addOutputFlags(command);
  command
    .addHelpText(
      "after",
      `
Example:
  whitewater maelstrom test -w broadcast --bin ./node.js --node-count 5 --time-limit 20 --rate 10`,
    )
    .action(async (action: string, args: string[], flags: Flags) => {
      if (action !== "test" && action !== "init")
        throw new InputError(
          `expected test or init, got ${action}. To browse runs, use \`${typedCommand("serve")}\``,
        );
      warnOfDashes(args, flags);
      if (!flags.bin) throw new InputError("--bin is required: name the program to test");
      const files = translate(flags, args);
      const { survives, nodes } = files.system;
      for (const name of survives.filter((name) => needsMoreNodes(name, nodes)))
        createOutput(flags).warn(`warning: --nemesis ${name} has no effect on a single node`);
      if (action === "test") process.exitCode = await runTest(files, flags);
      else await init(files, flags);
    });
}

/** Word processors replace hyphens with dashes. Maelstrom then passes the flag to the program, and says nothing. */
function warnOfDashes(args: readonly string[], flags: Flags): void {
  for (const arg of args) {
    const name = /^(?!-)[\p{Pd}\u2212]+([a-z].*)/u.exec(arg)?.[1];
    if (name === undefined) continue;
    const flag = `${name.length === 1 ? "-" : "--"}${name}`;
    createOutput(flags).warn(
      `warning: ${arg} starts with a typographic dash, so it is an argument of the program. For the flag, type ${flag}`,
    );
  }
}

async function init(files: Translation, { out = ".", ...flags }: Flags): Promise<void> {
  const [system, workload] = [join(out, "system.yaml"), join(out, "workload.yaml")];
  const existing = [system, workload].find((file) => existsSync(file));
  if (existing !== undefined)
    throw new InputError(`${existing} already exists. Remove it, or choose a folder with --out`);
  await writeFiles(files, out);
  const output = createOutput(flags);
  output.say(`Wrote ${system} and ${workload}. Next:`);
  output.say(`  ${typedCommand("run", workload)}\n  ${typedCommand("sim", system)}`);
  output.json({ system, workload });
}
