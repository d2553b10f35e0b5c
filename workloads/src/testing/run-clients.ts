import type { Op } from "porcupine-ts";
import type { CustomOperations } from "../../../cluster/interfaces/custom-operations.ts";
import type { Completion, Invocation } from "../../../cluster/interfaces/system.ts";
import { createRng } from "../../../cluster/interfaces/utilities/rng.ts";
import { createVirtualClock, type VirtualClock } from "../../../nemesis/testing/virtual-clock.ts";
import { createGenerator, type Generator } from "../clients/generator.ts";
import {
  createInterpreter,
  type Interpreter,
  type InterpreterOptions,
} from "../clients/interpreter.ts";
import { createRecorder } from "../clients/recorder.ts";
import { type ModelName, models } from "../models/models.ts";

export type Sent = Invocation & { readonly node: number; readonly atMs: number };

export type ClientsSetup = {
  /** Default: `register`, with its default load. */
  readonly model?: string;
  readonly custom?: CustomOperations;
  readonly generator?: Generator;
  readonly workload?: Partial<InterpreterOptions["workload"]>;
  readonly respond?: (sent: Sent, count: number) => Completion;
};

export type Clients = {
  readonly clock: VirtualClock;
  readonly interpreter: Interpreter;
  readonly sent: readonly Sent[];
  readonly ops: readonly Op[];
  /** When the load ended. */
  readonly endMs: number;
};

/** Runs a load of 100 s at 10/s against three nodes that respond within 2 ms, in virtual time. */
export function runClients(setup: ClientsSetup): Clients {
  const { model = "register", custom, respond = acknowledge } = setup;
  const { keys, operations } = (models[model as ModelName] ?? models.register).load;
  const workload = {
    ...({ clients: 10, clientsMax: 10, route: "pinned", timeoutMs: 500 } as const),
    keys,
    operations,
    durationMs: 100_000,
    ratePerSecond: 10,
    ...setup.workload,
  };
  const clock = createVirtualClock();
  const sent: Sent[] = [];
  const ops: Op[] = [];
  const journal = { append: (op: Op) => ops.push(op) };
  const interpreter = createInterpreter({
    workload,
    nodes: ["n1", "n2", "n3"],
    generator: setup.generator ?? createGenerator(workload, model, createRng(1), custom),
    clock,
    originNs: 0,
    rng: createRng(2),
    record: createRecorder({ clock, originNs: 0, journal, onFailure: () => undefined }).record,
    openClient: (_process, thread) => ({
      close: () => undefined,
      invoke: (invocation, done) => {
        const one = { ...invocation, node: thread % 3, atMs: clock.now() / 1e6 };
        const completion = respond(one, sent.push(one));
        clock.setTimer(2, () => done(completion));
      },
    }),
  });
  let endMs = Number.NaN;
  interpreter.start(() => {
    endMs = clock.now() / 1e6;
  });
  clock.run(workload.durationMs + 2000);
  return { clock, interpreter, sent, ops, endMs };
}

/** Every model's generator accepts these values. Each result is new. */
export function acknowledge({ f }: Sent, count: number): Completion {
  return { type: "ok", value: f === "poll" ? {} : f === "txn" ? [] : { token: count } };
}
