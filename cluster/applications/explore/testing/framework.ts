// Serves one feature in virtual time: two replicas with their own memory, users, two workers, and the database of `database.ts`.
import type { CheckResult, Op } from "porcupine-ts";
import type { Test } from "tap";
import { Interpreter, type Routine, sleep } from "../../../../nemesis/actor/interpreter.ts";
import { createVirtualClock } from "../../../../nemesis/testing/virtual-clock.ts";
import type { Control } from "../../../interfaces/control.ts";
import type { ExploreSpec } from "../../../interfaces/exploration.ts";
import type { Completion, Invocation, System } from "../../../interfaces/system.ts";
import type { ExploreOptions } from "../stage/explore.ts";
import { Connection, Database, type Row, SqlError } from "./database.ts";
import { FakeProxy } from "./fake-proxy.ts";
import { documentStore, exploreVirtually } from "./survey.ts";

export type Request = {
  readonly sql: Connection;
  /** The result of `create`. */
  readonly id: number;
  readonly text: string;
  readonly user: string;
  readonly guest: string;
  /** All requests of one replica share it. */
  readonly memory: Map<unknown, unknown>;
};

/** A bare number is the status of a failure. */
export type Reply = { readonly body?: unknown } | number;
export type Route = (request: Request) => Routine<Reply>;

/** The journey of a feature starts with `create`, which makes a row of `things`. The read `show` has it, and its rows of `parts`. */
export type Feature = {
  /** The further keys of each step, by its name. By default, it is a POST to the path of the thing. */
  readonly steps?: Readonly<Record<string, object>>;
  readonly thing?: Partial<Row>;
  readonly indexes?: Database["indexes"];
  /** By step, `show`, `list`, `page` or `signUp`. */
  readonly routes: Readonly<Record<string, Route>>;
  /** Each worker does this again and again, with a pause between two polls. */
  readonly poll?: (sql: Connection) => Routine<unknown>;
  /** Each worker blocks on the queue, and does this with each entry. */
  readonly consume?: (sql: Connection, id: number) => Routine<unknown>;
  /** What a replica logs when a statement fails. */
  readonly logs?: (error: SqlError) => string[];
  /** The place in the code that each statement names. */
  readonly location?: string;
  /** The services with `faults: false`. */
  readonly excluded?: readonly string[];
};

const replicas = { api: ["api-1", "api-2"], worker: ["worker-1", "worker-2"] };
const reads = {
  show: `GET /things/\${create}`,
  list: "GET /things",
  page: `GET /things/\${create}/page`,
};
const pollMs = 300;

export const ok: Reply = {};
export const hasText: object = { args: { text: "unique" } };

export function* show({ sql, id }: Request): Routine<Reply> {
  const [thing] = yield* sql.select("things", { id });
  if (thing === undefined) return 404;
  const parts = yield* sql.select("parts", { parent: id });
  return { body: { ...thing, parts: parts.map(({ owner, text }) => ({ owner, text })) } };
}

/** The reads that a feature serves, each with the name of its route. */
function readsOf({ routes }: Feature): [name: string, request: string][] {
  return Object.entries(reads).filter(([name]) => name === "show" || name in routes);
}

function systemOf(t: Test, feature: Feature): System {
  const create = { ...hasText, value: `\${body.id}` };
  const thing = Object.entries({ create: {}, ...feature.steps }).map(([name, keys]) => ({
    name,
    ...(name === "create" && create),
    ...(!("run" in keys) && {
      http: `POST /things${name === "create" ? "" : `/\${create}/${name}`}`,
    }),
    ...keys,
  }));
  return documentStore(t, {
    users: { signUp: { http: "POST /users", body: { name: `\${user.name}` } } },
    journeys: { thing },
    explore: { reads: readsOf(feature).map(([, request]) => request) },
    timeouts: { drain: "1s" },
  });
}

class Server {
  readonly proxy: FakeProxy;
  isRunning = true;
  onLog: ((node: string, line: string) => void) | undefined;
  readonly #feature: Feature;
  readonly #system: System;
  readonly #db: Database;
  readonly #memories = replicas.api.map(() => new Map());
  #connections = 0;

  constructor(feature: Feature, system: System, proxy: FakeProxy) {
    [this.#feature, this.#system, this.proxy] = [feature, system, proxy];
    this.#db = new Database(proxy, feature.indexes);
    this.#db.location = feature.location;
  }

  *serve(invocation: Invocation, replica: number): Routine<Completion> {
    const { f, lookup, observes, onlyLogsIn, onlySignsUp } = invocation;
    const { value, journey, user = 0, namedUsers = {} } = lookup ?? invocation;
    const as = this.#system.customOperations.get(f)?.as;
    const request = {
      sql: this.#connect("api", replica),
      id: Number(journey?.results["create"]),
      text: Object(value).text,
      user: nameOf(as ? namedUsers[as] : user),
      guest: nameOf(namedUsers["guest"]),
      memory: this.#memories[replica] as Request["memory"],
    };
    yield* sleep(1);
    if (onlyLogsIn) return { type: "ok", value: nameOf(user) };
    const [read] = readsOf(this.#feature)[Number(observes)] ?? [];
    const name = lookup ? read : onlySignsUp ? "signUp" : f;
    const reply = yield* this.#route(name as string, request, replica);
    const [status, body] = typeof reply === "number" ? [reply] : [200, reply.body];
    if (lookup) return { type: "ok", value: { values: { status, body } } };
    const exchange = { request: `POST /${f}`, status };
    return status === 200
      ? { type: "ok", value: body, exchange }
      : { type: "info", error: `status ${status}`, exchange };
  }

  *work(replica: number): Routine {
    const { poll, consume } = this.#feature;
    const sql = this.#connect("worker", replica);
    yield* sleep((replica * pollMs) / 2);
    while (this.isRunning && poll) {
      yield* poll(sql);
      yield* sleep(pollMs);
    }
    while (this.isRunning && consume) {
      const id = yield* sql.pop();
      if (id !== undefined) yield* consume(sql, id);
    }
  }

  *#route(name: string, request: Request, replica: number): Routine<Reply> {
    const { routes, thing, logs } = this.#feature;
    const defaults: Feature["routes"] = {
      show,
      *create({ sql, text, user }) {
        const [row] = yield* sql.insert("things", { ...thing, text, owner: user });
        return { body: row?.id };
      },
      *signUp({ sql, user }) {
        return (yield* sql.insert("users", { owner: user })) && { body: user };
      },
    };
    try {
      return yield* ((routes[name] ?? defaults[name]) as Route)(request);
    } catch (error) {
      if (!(error instanceof SqlError)) throw error;
      for (const line of logs?.(error) ?? []) this.onLog?.(replicas.api[replica] as string, line);
      return 500;
    }
  }

  #connect(caller: keyof typeof replicas, replica: number): Connection {
    const node = replicas[caller][replica] as string;
    return new Connection(this.#db, { caller, node, connection: ++this.#connections });
  }
}

function nameOf(user: number | undefined): string {
  return `user${user}xabcdef`;
}

export function exploreFeature(
  t: Test,
  feature: Feature,
  trials: ExploreSpec,
  durationMs = 3_600_000,
): CheckResult & { readonly ops: readonly Op[] } {
  const [clock, system] = [createVirtualClock(), systemOf(t, feature)];
  const server = new Server(feature, system, new FakeProxy(clock, replicas));
  const control = { calls: { proxy: server.proxy }, capabilities: new Set() };
  const interpreter = new Interpreter(clock);
  function* respond(serving: Routine<Completion>, done: (end: Completion) => void): Routine {
    done(yield* serving);
  }
  for (const replica of replicas.worker.keys()) interpreter.spawn(server.work(replica));
  const { result, ops } = exploreVirtually(
    clock,
    () => ({
      system: { ...system, commandChecks: undefined },
      workload: { trials: { races: true, ...trials }, durationMs },
      terms: {
        topology: { application: { excluded: feature.excluded } },
      } as ExploreOptions["terms"],
      followOutput: feature.logs && ((onLog) => Object.assign(server, { onLog })),
      control: () => control as unknown as Control,
      openClient: (replica) => ({
        invoke: (call, done) => interpreter.spawn(respond(server.serve(call, replica % 2), done)),
        close: () => undefined,
      }),
    }),
    () => {
      server.isRunning = false;
    },
  );
  return { ...result, ops };
}
