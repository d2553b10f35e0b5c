import { MessageChannel } from "node:worker_threads";
import { startWorker } from "../../../interfaces/utilities/start-worker.ts";
import { FileError } from "../data-directory.ts";
import { type End, type Request, receive, send, trimmed } from "./lockstep.ts";
import type { OpenFiles } from "./open-files.ts";
import type { Time } from "./process-clock.ts";
import { type Stop, Stopped, untilStop } from "./stop.ts";
import type { Launch } from "./wasi-process.ts";

export type Stepper = { step(time: Time): Stop; close?(): void };

/** Runs a program on its own thread, where it can block. That is slower than resuming, but works for every language. */
export function startOnThread(launch: Launch, files: OpenFiles): Stepper {
  const { port1, port2 } = new MessageChannel();
  const end: End = { port: port1, turn: new Int32Array(new SharedArrayBuffer(4)), side: 0 };
  const workerData = { launch, end: { ...end, port: port2, side: 1 } };
  const worker = startWorker("thread-main", import.meta.url, { workerData, transferList: [port2] });
  worker.unref();
  const serve = (): never => {
    for (;;) {
      const request = receive<Request>(end);
      if ("stop" in request) throw new Stopped(request.stop);
      if ("internalError" in request) throw request.internalError;
      try {
        send(end, { value: trimmed(Reflect.apply(files[request.method], files, request.args)) });
      } catch (error) {
        if (!(error instanceof FileError)) throw error;
        send(end, { code: error.code });
      }
    }
  };
  return {
    step: (time) => {
      send(end, { value: time });
      return untilStop(launch.isGo, serve);
    },
    close: () => void worker.terminate(),
  };
}
