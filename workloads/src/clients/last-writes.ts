// At the end of a run, writes once more to each object whose write a fault interrupted (a target). An object is stuck if it
// serves no write any more, for example because the interrupted write left a lock behind.
import { isServed } from "porcupine-ts/internal";
import type { Invocation } from "../../../cluster/interfaces/system.ts";
import { type Routine, resultOf, sleep } from "../../../nemesis/actor/interpreter.ts";
import { everyStep, type OperationSpec } from "../operation-spec.ts";
import { type ClosedLoopOptions, runClosedLoop } from "./closed-loop.ts";
import type { Generator } from "./generator.ts";
import type { Target } from "./generators/model-generator.ts";
import type { LastWrites } from "./run-lines.ts";
import type { Worker } from "./workers.ts";

export type LastWritesPlan = {
  readonly targets: readonly Target[];
  /** Whether the limit has passed, so that the next round is the last. */
  readonly isDue: () => boolean;
  /** Whether no more writes may start. */
  readonly isOver: () => boolean;
};

type Clients = Pick<ClosedLoopOptions, "workers" | "threads" | "clock"> & {
  readonly generator: Generator;
  readonly operations: readonly OperationSpec[];
};

type Stuck = Map<Target, LastWrites["stuck"][number]>;

const betweenRoundsMs = 500;
/** Each round uses other threads, because a thread may be pinned to a node that cannot serve the write. */
const roundsMin = 3;
/** For a write to another object: the most operations that are drawn for one attempt, and the most attempts. */
const control = { drawsMax: 1000, attemptsMax: 10 };

/** Writes to each target until a write is served. If some never are, it finds out whether other objects accept writes. */
export function* runLastWrites(clients: Clients, plan: LastWritesPlan): Routine<LastWrites> {
  const { threads } = clients;
  const stuck: Stuck = new Map();
  let served = 0;
  let waiting = plan.targets;
  for (let round = 0; waiting.length > 0 && !plan.isOver(); round++) {
    const isLast = plan.isDue() && round + 1 >= roundsMin;
    const first = round % threads.length;
    const turned = { ...clients, threads: [...threads.slice(first), ...threads.slice(0, first)] };
    yield* writeToEach(turned, { ...plan, targets: waiting }, (target, failure) => {
      stuck.delete(target);
      if (failure === null) served += 1;
      else if (failure !== "lost") stuck.set(target, { object: target.object, ...failure });
    });
    if (round === 0) yield* dropUnrepeatable(clients, plan, stuck);
    waiting = isLast ? [] : [...stuck.keys()];
    if (waiting.length > 0) yield* sleep(betweenRoundsMs);
  }
  const objects = [...stuck.keys()].map(({ object }) => object);
  const servesOthers = stuck.size > 0 && (yield* writeToOther(clients, objects)) !== undefined;
  return { served, stuck: [...stuck.values()], servesOthers };
}

/** An operation such as a delete fails the second time on any object. Its errors then say nothing about a fault. */
function* dropUnrepeatable(clients: Clients, plan: LastWritesPlan, stuck: Stuck): Routine {
  const touched = plan.targets.map(({ object }) => object);
  for (const f of new Set([...stuck.values()].map((one) => one.f))) {
    const other = yield* writeToOther(clients, touched, f);
    let isRefused = false;
    yield* writeToEach(clients, { ...plan, targets: other ? [other] : [] }, (_, failure) => {
      isRefused = failure !== null && failure !== "lost";
    });
    for (const [target, one] of stuck) if (isRefused && one.f === f) stuck.delete(target);
  }
}

function writeToEach(
  clients: Clients,
  { targets, isOver }: LastWritesPlan,
  onOutcome: (target: Target, failure: { f: string; error: string } | "lost" | null) => void,
): Routine {
  const { generator } = clients;
  const operations = everyStep(clients.operations);
  const queue = [...targets];
  const sent = new Map<Invocation, Target>();

  function draw(worker: Worker): Invocation | undefined {
    const target = isOver() ? undefined : queue.shift();
    if (target === undefined) return undefined;
    // Another operation may not need the lock that the interrupted one left behind.
    const same = operations.filter(({ f }) => f === target.write.f);
    const own = { ...target, isForSameUser: true };
    // A step needs the results of its journey, so only a copy can reach the same object.
    const write =
      (isRepeatableStep(target.write) && { ...target.write }) ||
      (same.length > 0 && generator.writeTo(own, worker, same)) ||
      generator.writeTo(own, worker, operations);
    if (write === undefined) return draw(worker);
    if (generator.objectsOf(write).includes(target.object)) sent.set(write, target);
    // The process owed another operation.
    else queue.push(target);
    return write;
  }
  const onAnswer: ClosedLoopOptions["onAnswer"] = (write, completion) => {
    const [target, error] = [sent.get(write), completion.error ?? "no error given"];
    if (target === undefined) return;
    // A step cannot be repeated in another session, which says nothing about its object.
    if (write.session !== undefined && completion.session === "lost") onOutcome(target, "lost");
    else onOutcome(target, isServed(completion) ? null : { f: write.f, error });
  };
  return resultOf((onEnd) => runClosedLoop({ ...clients, draw, onAnswer, onEnd }));
}

function isRepeatableStep({ journey, callId }: Invocation): boolean {
  return journey !== undefined && callId !== undefined;
}

/** A write that involves none of these objects, if the system serves one. With `f`, it is a write of that operation. */
function* writeToOther(
  clients: Clients,
  stuck: readonly string[],
  f?: string,
): Routine<Target | undefined> {
  const { generator } = clients;
  let attempts = 0;
  let accepted: Target | undefined;

  function isWanted(write: Invocation): boolean {
    const objects = generator.objectsOf(write);
    return (
      write.f === (f ?? write.f) &&
      objects.length > 0 &&
      !objects.some((one) => stuck.includes(one))
    );
  }

  function draw(worker: Worker): Invocation | undefined {
    if (accepted || (!generator.nextStep?.(worker) && attempts++ >= control.attemptsMax))
      return undefined;
    for (let draws = 0; draws < control.drawsMax; draws++) {
      const write = generator.next(worker);
      // A journey may lead to such a write.
      if (isWanted(write) || write.journey) return write;
    }
    return undefined;
  }
  const onAnswer: ClosedLoopOptions["onAnswer"] = (write, completion) => {
    if (isServed(completion) && isWanted(write))
      accepted ??= { object: generator.objectsOf(write)[0] ?? "", write };
  };
  yield* resultOf<void>((onEnd) => runClosedLoop({ ...clients, draw, onAnswer, onEnd }));
  return accepted;
}
