import { EventEmitter, once } from "node:events";
import { createInterface, type Interface } from "node:readline";
import { scaled } from "../interfaces/utilities/timeout-scale.ts";

/** A request from one process to another. Responses may arrive out of order. */
export type RpcRequest<Command> = { readonly id: number; readonly command: Command };
export type Answer = { readonly id: number; readonly value?: unknown; readonly error?: string };

const answerWithinMs = scaled(20_000);
/** The longest delay of a timer, for a command that waits for an event. */
export const unlimitedMs: number = 2 ** 31 - 1;

export type RpcClient<Command> = {
  /** Rejects if the command fails, the other process is gone, or it does not respond in time (default: 20 s). */
  ask(command: Command, withinMs?: number): Promise<unknown>;
  onAnswer(answer: Answer): void;
  /** Call when the other process is gone and no more responses will arrive. */
  onGone(reason: string): void;
};

export function createRpcClient<Command extends { readonly kind: string }>(
  send: (request: RpcRequest<Command>) => void,
  errorOf: (what: string) => Error,
): RpcClient<Command> {
  const answers = new EventEmitter().setMaxListeners(0);
  let gone: Error | null = null;
  let lastId = 0;
  answers.on("error", (error: Error) => {
    gone = error;
  });

  return {
    async ask(command, withinMs = answerWithinMs) {
      if (gone !== null) throw gone;
      const id = ++lastId;
      const signal = AbortSignal.timeout(withinMs);
      const answered = once(answers, String(id), { signal });
      send({ id, command });
      const [{ value, error }] = (await answered.catch((reason: unknown) => {
        if (!signal.aborted) throw reason;
        throw errorOf(`did not respond to "${command.kind}" within ${withinMs} ms`);
      })) as [Answer];
      if (error !== undefined) throw errorOf(`failed: ${error}`);
      return value;
    },
    onAnswer: (answer) => answers.emit(String(answer.id), answer),
    onGone: (reason) => answers.emit("error", gone ?? errorOf(reason)),
  };
}

/** The receiving side: builds a response from the result or error of `obey`. */
export async function answerTo<Command>(
  { id, command }: RpcRequest<Command>,
  obey: (command: Command) => unknown,
): Promise<Answer> {
  try {
    return { id, value: await obey(command) };
  } catch (error) {
    return { id, error: String(error) };
  }
}

/** Reads one JSON request per line from standard input, and writes one response per line to standard output. */
export function serveLines<Command>(obey: (command: Command) => unknown): Interface {
  return createInterface({ input: process.stdin }).on("line", async (line) => {
    // Podman forwards the body of the attach request before the first line.
    const request = JSON.parse(line.slice(line.indexOf('{"id":'))) as RpcRequest<Command>;
    process.stdout.write(`${JSON.stringify(await answerTo(request, obey))}\n`);
  });
}
