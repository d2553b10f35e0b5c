import { chmodSync } from "node:fs";
import { serveLines } from "../rpc.ts";
import { OutputFolder } from "./output-folder.ts";

// Collects the assertions that the nodes write with an Antithesis SDK. It runs in a container that shares a volume with them,
// so it needs nothing from their image and outlives their containers. A sweep reads the new output.

export type CollectorCommand =
  | { readonly kind: "open"; readonly folder: string }
  /** Responds with the monotonic clock, in nanoseconds. */
  | { readonly kind: "sweep" }
  | { readonly kind: "finish" };

let output: OutputFolder | undefined;

serveLines<CollectorCommand>((command) => {
  if (command.kind === "finish") return output?.finish();
  if (command.kind === "open") {
    // The nodes may run as any user.
    chmodSync(command.folder, 0o777);
    output = new OutputFolder(command.folder);
  }
  output?.sweep();
  return Number(process.hrtime.bigint());
});
