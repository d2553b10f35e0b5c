import type { Duplex } from "node:stream";
import { Writable } from "node:stream";
import type { OutputSink } from "../../node-output.ts";
import type { Container } from "./pod-software.ts";

/** Forwards a stopped container's output from its next start until it stops again. The returned function stops earlier. */
export async function followContainer(container: Container, sink: OutputSink): Promise<() => void> {
  const wanted = { stream: true, hijack: true, stdout: true, stderr: true };
  const stream = (await container.attach(wanted)) as Duplex;
  const to = (from: "stdout" | "stderr") =>
    new Writable({
      write(bytes: Buffer, _encoding, done) {
        sink.write(bytes, from);
        done();
      },
    });
  container.modem.demuxStream(stream, to("stdout"), to("stderr"));
  const stop = (): void => {
    stream.destroy();
    sink.end();
  };
  for (const event of ["end", "close", "error"]) stream.on(event, stop);
  return stop;
}
