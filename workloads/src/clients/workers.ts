// Runs one operation on a client thread: records its invocation and its completion, and enforces its timeout.
import type { Clock, NodeName, Timer } from "../../../cluster/interfaces/node-env.ts";
import type { Client, Completion, Invocation } from "../../../cluster/interfaces/system.ts";
import type { ClientGroup } from "../groups-and-phases.ts";
import type { Generator } from "./generator.ts";
import { type JournalLine, nemesisLine, newLine } from "./recorder.ts";

/** A group's state during the run. */
export type Team = {
  readonly group: ClientGroup;
  /** The node that the group is pinned to at present. */
  home: NodeName | undefined;
  /** Whether its clients outlast a change of the cluster's members, because they may hold locks. */
  readonly keepsClients?: true;
  /** Whether its clients outlast a change of the timeout, because a new watch would hide one that hangs. */
  readonly keepsTimeout?: true;
  /** Whether the generator ignores its outcomes, which would change how the keys of the load rotate. */
  readonly isAside?: true;
};

/** A thread and its current process. After an `info`, the thread continues as a new process. */
export type Worker = {
  readonly thread: number;
  readonly team: Team;
  process: number;
  client: Client | null;
  /** The team's node when the client was opened. */
  home: NodeName | undefined;
  /** Whether the cluster's members have changed since then. */
  isOutdated?: boolean;
  /** Whether the operations that it starts get a long timeout. Whoever sets this also abandons them. */
  isPatient?: boolean;
  /** Ends the operation in flight; null when there is none. */
  finish: ((completion: Completion) => void) | null;
  /** The clock time at which that operation is abandoned. */
  dueNs: number;
};

/** Receives an operation's worker, invocation and outcome. */
type OnDone = (worker: Worker, invocation: Invocation, completion: Completion) => void;

export type Workers = {
  add(team: Team): Worker;
  /**
   * Journals the invocation, runs it and journals the completion. Calls `onDone` exactly once, possibly before returning.
   * `intendedNs` is the clock time at which an open loop wanted the operation to start.
   */
  perform(worker: Worker, invocation: Invocation, onDone: OnDone, intendedNs?: number): void;
  /** Raises the timeout of later operations to at least `ms`. No operation may be in flight. */
  waitAtLeast(ms: number): void;
  /** Replaces each client as soon as it is idle, because other nodes serve clients from now on. */
  reopen(): void;
  counts(): { readonly ok: number; readonly fail: number; readonly info: number };
  close(): void;
};

export type WorkersOptions = {
  readonly timeoutMs: number;
  readonly generator: Generator;
  readonly clock: Clock;
  /** Time 0 of the run on `clock`, nanoseconds. */
  readonly originNs: number;
  readonly openClient: (process: number, thread: number, timeoutMs: number, team: Team) => Client;
  readonly record: (line: JournalLine) => void;
};

/**
 * Clients enforce their own timeouts. This guard handles a client that never responds: its operation is abandoned one to two
 * guard intervals after the timeout.
 */
const guardMs = 1000;
/** Longer than nearly every fault. */
const patientMs = 120_000;

export function createWorkers(options: WorkersOptions): Workers {
  const { generator, clock, originNs, openClient, record } = options;
  const list: Worker[] = [];
  const counts = { ok: 0, fail: 0, info: 0 };
  let { timeoutMs } = options;
  let processCount = 0;
  /** All operations share one timer, because hardly any client needs it. */
  let guard: Timer | null = null;

  /** The process never runs another operation. Its thread continues as a new process. */
  function retire(worker: Worker): void {
    worker.client?.close();
    worker.client = null;
    worker.process = processCount++;
  }

  function open(worker: Worker): Client {
    const { process, thread, team } = worker;
    const { name } = team.group;
    worker.home = team.home;
    worker.isOutdated = false;
    if (name !== "") record(nemesisLine("group", { name, process, node: team.home }));
    return openClient(process, thread, timeoutMs, team);
  }

  /** A session cannot move to another node, so a new process takes over. The old process may still hold a lock. */
  function move(worker: Worker): void {
    retire(worker);
    generator.replaceBlocked();
  }

  function giveUpOverdue(): void {
    guard = clock.setTimer(guardMs, giveUpOverdue);
    const nowNs = clock.now();
    for (const worker of list.slice()) if (worker.dueNs <= nowNs) abandon(worker);
    if (list.some(({ finish }) => finish !== null)) return;
    guard.cancel();
    guard = null;
  }

  return {
    add: (team) => {
      const worker = newWorker(team, { thread: list.length, process: processCount++ });
      list.push(worker);
      return worker;
    },
    perform: (worker, invocation, onDone, intendedNs) => {
      const { process } = worker;
      const { f, key } = invocation;

      function finish(completion: Completion): void {
        if (worker.finish !== finish) return;
        worker.finish = null;
        // Spelled out, because counts[completion.type] is slower, and this runs for every operation.
        if (completion.type === "ok") counts.ok += 1;
        else if (completion.type === "fail") counts.fail += 1;
        else counts.info += 1;
        record(newLine(process, completion.type, f, key, completion));
        if (!worker.team.isAside) generator.observe(worker, invocation, completion);
        if (completion.type === "info") retire(worker);
        else if (worker.home !== worker.team.home || worker.isOutdated) move(worker);
        onDone(worker, invocation, completion);
      }

      worker.client ??= open(worker);
      worker.finish = finish;
      const waitMs = worker.isPatient ? Math.max(patientMs, timeoutMs) : timeoutMs;
      worker.dueNs = clock.now() + (waitMs + guardMs) * 1e6;
      guard ??= clock.setTimer(timeoutMs + guardMs, giveUpOverdue);
      const intended = intendedNs === undefined ? undefined : intendedNs - originNs;
      const line = newLine(process, "invoke", f, key, invocation, intended);
      const isPatient = waitMs > timeoutMs;
      record(isPatient ? { ...line, lateAfter: timeoutMs * 1e6 } : line);
      const { mode } = worker.team.group;
      const call = mode === undefined ? invocation : { ...invocation, mode };
      worker.client.invoke(isPatient ? { ...call, patientMs } : call, finish);
    },
    waitAtLeast: (ms) => {
      if (ms <= timeoutMs) return;
      timeoutMs = ms;
      // A client keeps the timeout that it was opened with.
      for (const worker of list) if (!worker.team.keepsTimeout) retire(worker);
    },
    reopen: () => {
      for (const worker of list.filter(({ team }) => !team.keepsClients)) {
        if (worker.finish !== null) worker.isOutdated = true;
        else if (worker.client !== null) move(worker);
      }
    },
    counts: () => ({ ...counts }),
    close: () => {
      guard?.cancel();
      for (const worker of list) worker.client?.close();
    },
  };
}

/** The group of extra clients that each stay with one node. */
export function pinnedGroup(clients = 1, operations: ClientGroup["operations"] = []): ClientGroup {
  return { name: "", clients, clientsMax: clients, route: "pinned", operations };
}

/** Ends the operation in flight, if there is one, with an unknown outcome. */
export function abandon(worker: Worker): void {
  worker.finish?.({ type: "info", error: "timeout" });
}

function newWorker(team: Team, { thread, process }: Pick<Worker, "thread" | "process">): Worker {
  return { thread, team, process, client: null, home: undefined, finish: null, dueNs: 0 };
}
