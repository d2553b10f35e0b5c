// The thread of a WASI program that blocks when it waits. It takes turns with the simulator's thread, which serves its file
// calls and tells it the virtual time at which each wait ends.
import { workerData } from "node:worker_threads";
import { FileError } from "../data-directory.ts";
import { type End, type Request, type Response, receive, send, trimmed } from "./lockstep.ts";
import type { OpenFiles } from "./open-files.ts";
import type { Time } from "./process-clock.ts";
import { type Launch, WasiProcess } from "./wasi-process.ts";

const { launch, end }: { launch: Launch; end: End } = workerData;

function ask(request: Request): unknown {
  send(end, request);
  const response = receive<Response>(end);
  if ("code" in response) throw new FileError(response.code, "");
  return response.value;
}

const files = new Proxy({} as OpenFiles, {
  get(_, method: keyof OpenFiles) {
    return (...args: unknown[]) => ask({ method, args: args.map(trimmed) });
  },
});

try {
  const start = receive<{ value: Time }>(end).value;
  const program = new WasiProcess(launch, files, (stop) => ask({ stop }) as Time);
  send(end, { stop: program.step(start) });
} catch (internalError) {
  // The simulator is blocked, so it would never see an uncaught error.
  send(end, { internalError });
}
