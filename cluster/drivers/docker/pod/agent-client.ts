import { createInterface } from "node:readline";
import { type Duplex, PassThrough } from "node:stream";
import { ClusterError } from "../../../interfaces/errors.ts";
import type { AgentCalls, AgentCommand, AskAgent } from "../../agent/agent-protocol.ts";
import { createRpcClient, type RpcClient } from "../../rpc.ts";
import type { Engine } from "../engine/engine.ts";

/** A client for one pod's agent. It uses the attach stream, which no network fault can cut. */
export type Agent = {
  /** Rejects with E_AGENT if the agent fails, is gone, or does not respond in time. */
  readonly ask: AskAgent;
  close(): void;
};

export function openAgent(
  engine: Engine,
  { node, stream }: { readonly node: string; readonly stream: NodeJS.ReadWriteStream },
): Agent {
  const { ask, close } = rpcOverStream<AgentCommand>(
    engine,
    stream,
    (what) => new ClusterError("E_AGENT", `the fault agent of ${node} ${what}`, { node }),
  );
  return {
    ask: (kind, args, withinMs) =>
      ask({ kind, args }, withinMs) as ReturnType<AgentCalls[typeof kind]>,
    close,
  };
}

/** Sends commands as JSON lines. `stream` is the input and output of an attached container without a terminal. */
export function rpcOverStream<Command extends { readonly kind: string }>(
  engine: Engine,
  stream: NodeJS.ReadWriteStream,
  errorOf: (what: string) => Error,
): Pick<RpcClient<Command>, "ask"> & { readonly close: () => void } {
  const complaints: string[] = [];
  const { ask, onAnswer, onGone } = createRpcClient<Command>(
    (request) => stream.write(`${JSON.stringify(request)}\n`),
    (what) => errorOf(complaints.length === 0 ? what : `${what}: ${complaints.join(" | ")}`),
  );
  const output = new PassThrough();
  const errors = new PassThrough();
  engine.modem.demuxStream(stream, output, errors);
  createInterface({ input: output }).on("line", (line) => onAnswer(JSON.parse(line)));
  createInterface({ input: errors }).on("line", (line) => {
    complaints.push(line);
    if (complaints.length > 20) complaints.shift();
  });
  for (const event of ["end", "close", "error"]) stream.on(event, () => onGone("disconnected"));

  return {
    ask: (command, withinMs) => engine.whileAnswering(ask(command, withinMs)),
    close() {
      onGone("was closed");
      // The engine would keep its half open while the container runs, which would keep this process alive.
      stream.end(() => (stream as Duplex).destroy());
    },
  };
}
