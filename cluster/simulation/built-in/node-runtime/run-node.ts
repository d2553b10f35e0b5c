import { randomBytes } from "node:crypto";
import { writeSync } from "node:fs";
import { connect } from "node:net";
import { createInterface } from "node:readline";
import type { NodeEnv } from "../../../interfaces/node-env.ts";
import {
  crashLine,
  type NodeCommand,
  type NodeLaunch,
  nodeFiles,
  traceEnds,
} from "../../../interfaces/node-launch.ts";
import type { NodeProgram } from "../../../interfaces/program.ts";
import { withCrashes } from "./crash-at-step.ts";
import { createNodeDisk } from "./disk/node-disk.ts";
import { openLineFile } from "./line-file.ts";
import { createNodeNetwork } from "./network/node-network.ts";
import { messageLine, recordMessages } from "./network/record-messages.ts";
import { createNodeClock, type NodeClock } from "./node-clock.ts";
import { createNodeServer } from "./node-server.ts";
import { openNodeTrace } from "./node-trace.ts";

/**
 * Runs a program with the real clock, network and disk. Every node bundle calls this function.
 *
 * It reads its `NodeLaunch` from `WHITEWATER_NODE`, and `NodeCommand`s from standard input. Standard output is the node's log.
 * It exits with code 1 on `fatal` or an operator error, such as a port in use or an unusable folder.
 */
export function runNode<Rules>(program: NodeProgram<Rules>, rules: Rules): void {
  const launch = JSON.parse(process.env["WHITEWATER_NODE"] ?? "null") as NodeLaunch | null;
  if (launch === null) fatal("WHITEWATER_NODE must contain the node's launch configuration");
  const { node, nodes, options, client, folder, originNs } = launch;
  const files = nodeFiles(folder);

  const clock = createNodeClock(originNs);
  const log = (line: string): void => print(`${(clock.now() / 1e9).toFixed(6)} ${line}`);
  const trace = openNodeTrace({
    node,
    clock,
    traceFile: files.trace,
    folder,
    onError: (error) => log(`${traceEnds}: ${error.message}`),
  });
  // Flush the trace before any effect leaves the node.
  const hooks = { beforeEffect: trace.flush, log, onError: (error: Error) => fatal(error.message) };
  process.on("exit", trace.flush);
  const messages = openLineFile({ file: files.messages, older: files.olderMessages });
  process.on("exit", messages.flush);
  const network = createNodeNetwork(launch, hooks);

  const env: Omit<NodeEnv, "reach"> = {
    node,
    clock,
    network: recordMessages(network, trace.inc, (message) =>
      messages.add(messageLine(clock.now(), message)),
    ),
    server: createNodeServer(client, hooks),
    disk: createNodeDisk(files.data, hooks.beforeEffect),
    randomSeed: () => randomBytes(4).readUInt32LE(),
    trace: trace.trace,
    log,
    fatal: (message) => fatal(`${(clock.now() / 1e9).toFixed(6)} fatal: ${message}`),
  };
  obeyCommands(clock, launch.exitWithStdin === true);
  program.start(
    withCrashes(env, (step) => fatal(`${crashLine} ${step}`)),
    { nodes, options },
    rules,
  );
}

/**
 * Applies the driver's commands. `clock` skews the wall clock. After `stayWith`, the process exits when its connection to that
 * socket closes, instead of when standard input does.
 */
function obeyCommands(clock: NodeClock, exitWithStdin: boolean): void {
  let endsWithStdin = exitWithStdin;
  const lines = createInterface({ input: process.stdin });
  lines.on("line", (line) => {
    const command = JSON.parse(line) as NodeCommand;
    if ("clock" in command) {
      clock.setWallClock(command.clock);
      return;
    }
    endsWithStdin = false;
    const other = connect(command.stayWith);
    other.on("error", () => other.destroy()); // "close" reports it
    other.on("close", () => process.exit(0));
  });
  lines.on("close", () => {
    if (endsWithStdin) process.exit(0);
  });
}

/** Writes synchronously, so that the line is not lost if the process exits next. */
function print(line: string): void {
  try {
    writeSync(1, `${line}\n`);
  } catch {
    // A full disk or a closed pipe for the log must not change the node's behaviour.
  }
}

function fatal(message: string): never {
  print(message);
  process.exit(1);
}
