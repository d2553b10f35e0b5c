import { statSync } from "node:fs";
import { resolve } from "node:path";
import type { Command } from "commander";
import { isLoopback } from "../../../reports/server/host.ts";
import { serveStore } from "../../../reports/server/server.ts";
import { runsFolder } from "../../../reports/store/runs-folder.ts";
import { ClusterError, InputError } from "../../interfaces/errors.ts";
import { codeOf } from "../../run/execute/error-kind.ts";
import { formatError } from "../terminal/errors.ts";
import { exitCodes, exitsWith } from "../terminal/exit-code.ts";
import { parseInteger } from "../terminal/inputs.ts";
import { onStopSignal } from "../terminal/interrupt.ts";
import { openInBrowser } from "../terminal/open-browser.ts";
import { createOutput, visible } from "../terminal/output.ts";

type ServeFlags = {
  readonly port: string;
  readonly host: string;
  readonly store?: string;
  readonly open?: boolean;
  readonly json?: boolean;
};

const help = `
Shows runs and campaigns, with live updates while they are in progress. You can compare two runs
side by side, and view several campaigns together. Press Ctrl-C to stop the server.

Serves only files under \`--store\`, and only to localhost unless you set \`--host\`.

Example:
  whitewater serve --store ${runsFolder()} --port 8090`;

export function declareServe(command: Command): void {
  command
    .option("--port <number>", "the port to listen on; 0 picks a free port", "8090")
    .option("--host <address>", "the address to listen on", "127.0.0.1")
    .option("--store <folder>", `the folder with the runs and campaigns (default: ${runsFolder()})`)
    .option("--open", "open the browser")
    .option("--json", "print the server's address as JSON")
    .addHelpText("after", help)
    .action(exitsWith(serveCommand));
}

/** Serves until a signal arrives. Exits with 130 after Ctrl-C, like every command, and with 0 after SIGTERM. */
async function serveCommand(flags: ServeFlags): Promise<number> {
  const output = createOutput(flags);
  const port = parseInteger("--port", flags.port, 0, 65_535);
  const store = storeFolder(flags.store);
  const signal = new Promise<string>((resolve) => onStopSignal(resolve));
  const onError = (error: unknown): void => output.note(formatError(error));
  const server = await serveStore({ store, host: flags.host, port, onError }).catch((error) => {
    throw listenError(error, flags.host, port);
  });
  if (!isLoopback(flags.host)) {
    output.note(
      `warning: ${flags.host} can be reached from other machines, and the server has no password. ` +
        "Anyone who can connect can read every history, log and trace under --store.",
    );
  }
  output.say(`serving ${visible(store).replaceAll("\n", "\\u000a")}`);
  output.say(server.url);
  output.json({ url: server.url, store, pid: process.pid });
  if (flags.open === true) await openInBrowser(server.url, output.note);
  const name = await signal;
  await server.close();
  return name === "SIGINT" ? exitCodes.interrupted : 0;
}

function storeFolder(flag: string | undefined): string {
  const folder = resolve(flag ?? runsFolder());
  const found = flag === "" ? undefined : statSync(folder, { throwIfNoEntry: false });
  // The first run creates the default folder. Until then, the page explains how to start a run.
  if (found?.isDirectory() === true || (flag === undefined && found === undefined)) return folder;
  const got = found === undefined ? "does not exist" : "is a file";
  throw new InputError(`--store must be a folder of runs and campaigns, but "${flag}" ${got}`);
}

function listenError(cause: unknown, host: string, port: number): Error {
  const code = codeOf(cause);
  if (code === "ENOTFOUND" || code === "EADDRNOTAVAIL" || code === "EAI_AGAIN") {
    return new InputError(`--host must be an address of this machine, got ${host}`, { cause });
  }
  const reason = {
    EADDRINUSE: "the port is in use. Choose another --port, or 0 for any free port",
    EACCES: "permission denied. Choose a --port above 1023",
  }[code];
  return new ClusterError("E_PORT_IN_USE", `cannot listen on ${host}:${port}: ${reason ?? cause}`);
}
