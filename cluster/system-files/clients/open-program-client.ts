import type { Client, Completion, Invocation } from "../../interfaces/subject.ts";
import type { ClientPrograms, ProgramUser } from "./client-programs.ts";
import type { VersionNumbers } from "./version-numbers.ts";
import { perform } from "./versioned-operations.ts";

/**
 * How long an operation waits for a replacement process before it fails unsent. The wait does not count toward the
 * timeout, which would get the new process killed. It is below the second after which a worker gives up on its client.
 */
const readyWithinMs = 800;

/** A client that passes operations to the user's program, one at a time. */
export function openProgramClient(options: {
  readonly programs: ClientPrograms;
  readonly user: ProgramUser;
  readonly model: string;
  readonly timeoutMs: number;
  readonly versions: VersionNumbers;
}): Client {
  const { programs, user, model, timeoutMs, versions } = options;
  let isClosed = false;

  async function complete(invocation: Invocation): Promise<Completion> {
    const waiting = programs.untilReady(user, readyWithinMs);
    if (waiting !== null) await waiting;
    const untilMs = performance.now() + timeoutMs;
    const ask = (name: string, values: Readonly<Record<string, unknown>>): Promise<Completion> =>
      new Promise((resolve) => {
        // JSON omits an undefined key or value.
        const call = { f: name, key: invocation.key, ...values };
        programs.ask(user, call, Math.max(untilMs - performance.now(), 0), resolve);
      });
    return perform(invocation, { model, versions, ask });
  }

  return {
    invoke: (invocation, done) => {
      complete(invocation).then(
        (completion) => {
          if (!isClosed) done(completion);
        },
        // Whatever the error, the request may have reached the program.
        (error: Error) => {
          if (!isClosed) done({ type: "info", error: error.message });
        },
      );
    },
    close() {
      isClosed = true;
      programs.leave(user);
    },
  };
}
