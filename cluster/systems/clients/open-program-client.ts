import type { Call, CustomOperations } from "../../interfaces/custom-operations.ts";
import type { Client, Completion, Invocation } from "../../interfaces/system.ts";
import { hideTokens } from "../system-secrets.ts";
import type { ClientPrograms, ProgramUser } from "./client-programs.ts";
import { lookupCharsMax, summaryOf } from "./http-messages.ts";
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
  readonly customOperations?: CustomOperations;
}): Client {
  const { programs, user, model, timeoutMs, versions, customOperations } = options;
  let isClosed = false;
  let isPatient = false;
  /** Lookups may overlap the load, so they have their own processes and client numbers. */
  let reader: ProgramUser | undefined;

  async function lookUp(call: Call): Promise<Completion> {
    const { readOf } = customOperations?.get(call.f)?.eventually || {};
    if (readOf === undefined) throw new RangeError(`${call.f} has no \`eventually\` request`);
    const name = `lookup-${user.name}-${user.home}`;
    const own = reader ?? { ...user, name, number: programs.reserveNumber() };
    reader = own;
    await programs.untilReady(own);
    const end = await new Promise<Completion>((done) =>
      programs.ask(own, readOf(call), timeoutMs, done),
    );
    const isRejected = end.type === "fail" && end.rejected;
    if (end.type !== "ok" && !isRejected) return { type: "fail", error: end.error ?? end.type };
    const [status, body] = isRejected ? [end.error, null] : ["ok", end.value ?? null];
    const text = isRejected ? `the rejection ${status}` : JSON.stringify(body);
    const summary = summaryOf({ status: null, text }, lookupCharsMax);
    return { type: "ok", value: { summary, values: { status, body } } };
  }

  async function complete(invocation: Invocation): Promise<Completion> {
    if (invocation.lookup) return lookUp(invocation.lookup);
    const waiting = programs.untilReady(user, readyWithinMs);
    if (waiting !== null) await waiting;
    const untilMs = performance.now() + (invocation.patientMs ?? timeoutMs);
    const ask = (name: string, values: Readonly<Record<string, unknown>>): Promise<Completion> =>
      new Promise((resolve) => {
        // JSON omits an undefined key or value.
        const { key, mode, pauseMs } = invocation;
        const call = { f: name, key, mode, pauseMs, ...values };
        programs.ask(user, call, Math.max(untilMs - performance.now(), 0), resolve);
      });
    isPatient = invocation.patientMs !== undefined;
    const end = await perform(invocation, { model, versions, ask });
    isPatient = false;
    if (invocation.journey && end.value !== invocation.value)
      hideTokens(end.value, { [invocation.f]: end.value });
    return end;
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
      if (isPatient) programs.abandon(user);
      programs.leave(reader ?? user);
    },
  };
}
