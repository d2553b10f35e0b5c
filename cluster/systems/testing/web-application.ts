import { randomUUID } from "node:crypto";
import type { IncomingMessage, ServerResponse } from "node:http";
import { join } from "node:path";
import { type CheckResult, checkers, type Op } from "porcupine-ts";
import type { Test } from "tap";
import { stringify } from "yaml";
import { Interpreter } from "../../../nemesis/actor/interpreter.ts";
import { Collisions } from "../../../workloads/src/clients/collisions.ts";
import { type JournalLine, nemesisLine } from "../../../workloads/src/clients/recorder.ts";
import { withTwins } from "../../../workloads/src/clients/repeated-calls.ts";
import type { serveEach } from "../../../workloads/src/clients/serve-each.ts";
import { createWorkers, type Team, type Worker } from "../../../workloads/src/clients/workers.ts";
import { registries } from "../../../workloads/src/testing/small-workload.ts";
import { probeLostSessions } from "../../applications/stages/drain.ts";
import type { RunCheck } from "../../interfaces/command-checks.ts";
import type { ClientEnv } from "../../interfaces/node-env.ts";
import type { Completion, Invocation } from "../../interfaces/system.ts";
import { createHostClock } from "../../interfaces/utilities/host-clock.ts";
import { createRng } from "../../interfaces/utilities/rng.ts";
import { createCustomCalls } from "../../run/lifecycle/stages/custom-calls.ts";
import { readSystem } from "../read-system.ts";
import type { SystemFile } from "../system-file.ts";
import { systemFromFile } from "../system-from-file.ts";
import { listen } from "./etag-store.ts";

export type Visitor = {
  readonly request: IncomingMessage;
  readonly response: ServerResponse;
  readonly body: string;
  readonly name: string;
  readonly sid: string;
};
/** Returns a status or a JSON body, or else responds itself. */
export type Route = (visitor: Visitor) => number | object | undefined;

const credentials = { name: "${user.name}", password: "${user.password}" };
export const users: Record<string, unknown> = {
  signUp: { http: "POST /register", form: credentials },
  login: [
    { name: "csrf", http: "GET /door", value: "${formField(body, '_csrf')}" },
    { http: "POST /door", form: { ...credentials, _csrf: "${csrf}" } },
  ],
};

/** Accounts, a form login with a CSRF token, and sessions in memory, in front of one route. */
export class WebApplication {
  readonly passwords: Map<string, string | null> = new Map();
  readonly sessions: Map<string, string> = new Map();
  readonly logins: string[] = [];
  turnAway: (response: ServerResponse) => unknown = (response) =>
    redirect(response, "/door?next=/");
  route: Route;

  constructor(route: Route) {
    this.route = route;
  }

  serve(request: IncomingMessage, response: ServerResponse, body: string): unknown {
    const sid = /sid=([\w-]+)/.exec(request.headers.cookie ?? "")?.[1] ?? "";
    const form = new URLSearchParams(body);
    if (request.url === "/register") {
      this.passwords.set(String(form.get("name")), form.get("password"));
      return redirect(response, "/door");
    }
    if (request.url?.startsWith("/door")) return this.#logIn(form, sid, response);
    const name = this.sessions.get(sid);
    if (name === undefined) return this.turnAway(response);
    const result = request.url === "/" ? {} : this.route({ request, response, body, name, sid });
    if (typeof result === "number") return response.writeHead(result).end("{}");
    return result && response.end(JSON.stringify(result));
  }

  #logIn(form: URLSearchParams, sid: string, response: ServerResponse): unknown {
    const [name, fresh] = [form.get("name") ?? "", randomUUID()];
    response.setHeader("set-cookie", `sid=${fresh}; Secure; Domain=shop.example.com; Path=/`);
    if (name !== "") this.logins.push(name);
    if (form.get("_csrf") !== `${sid}+&` || this.passwords.get(name) !== form.get("password"))
      return response.end(
        `<html>Try again<input value="${fresh}&#x2B;&amp;" name='_csrf'><input type=password>`,
      );
    this.sessions.set(fresh, name);
    return redirect(response, "/");
  }
}

export function redirect(response: ServerResponse, location: string): undefined {
  response.writeHead(302, { location }).end();
}

export function readKeys(t: Test, keys: object | string): SystemFile {
  const nodes = "compose" in Object(keys) ? "entry: n1:1" : "image: s\nport: 1\nnodes: 1";
  const text = `system: s\n${nodes}\n${typeof keys === "string" ? keys : stringify(keys)}`;
  const folder = t.testdir({ "s.yaml": text, "compose.yaml": "services: { n1: { image: s } }" });
  return readSystem(join(folder, "s.yaml"), registries.models);
}

export type WebRun = {
  readonly ops: Op[];
  readonly system: ReturnType<typeof systemFromFile>;
  readonly lookups: ReturnType<typeof createCustomCalls>["lookups"];
  readonly clients: Parameters<typeof serveEach>[0] & { threads: Worker[] };
  preflight(): Promise<void> | undefined;
  record(line: JournalLine): void;
  send(invocation: Invocation): Promise<Completion>;
  /** Sends without a line in the history. */
  invoke(invocation: Invocation): Promise<Completion>;
  /** The three clients take turns, so that the history is the same on every machine. */
  load(count: number): Promise<void>;
  check(): Promise<CheckResult>;
};

const budget = { stepsMax: Infinity, configurationsMax: Infinity, shouldStop: () => false };

/** These applications have no background work, so the probes need not wait for it. */
export function probeQuickly(actors: object): Promise<unknown> {
  const setTimer = (_: number, call: () => void) => void setImmediate(call);
  const hasty = new Interpreter({ setTimer } as never);
  const probes = probeLostSessions({ actors, isOver: () => false } as never, { limitMs: 1 });
  return new Promise((done) => hasty.spawn(probes, done));
}

/** The clients, generator and lookups of a run, against the application on a loopback port. */
export async function openRun(
  t: Test,
  application: WebApplication,
  keys: object,
  runCheck?: RunCheck,
): Promise<WebRun> {
  const port = await listen(t, (...exchange) => void application.serve(...exchange));
  const system = systemFromFile(readKeys(t, { users, ...keys }));
  const clock = createHostClock(Number(process.hrtime.bigint()));
  const env = {
    clock,
    runCheck,
    addresses: { n1: { host: "127.0.0.1", port } },
  } as unknown as ClientEnv;
  const [nodes, timeoutMs, rng, ops] = [["n1"], 30_000, createRng(1), [] as Op[]];
  const operations = [...system.customOperations.keys()].map((f) => ({ f, weight: 1 }));
  const workload = { operations, timeoutMs, keys: { count: 4, choose: "uniform" }, after: {} };
  const record = (line: JournalLine): void => {
    ops.push(JSON.parse(JSON.stringify({ ...line, index: ops.length, time: ops.length })));
    push(ops.at(-1) as Op);
  };
  const context = { workload, system, model: "custom", seed: 1, terms: { topology: {} } };
  const { generator, lookups, lostSessions, push } = createCustomCalls(
    context as never,
    { env },
    nodes,
    record,
  );
  const openClient = (process: number, thread: number) =>
    system.openClient("custom", {
      env,
      nodes,
      process,
      thread,
      timeoutMs,
      route: "pinned",
      seed: "",
    });
  const workers = withTwins(
    createWorkers({ timeoutMs, generator, clock, originNs: 0, openClient, record }),
    rng,
  );
  const team = { group: { name: "" } } as Team;
  const threads = [0, 1, 2].map(() => workers.add(team));
  const { draw } = new Collisions({ generator, operations, permille: 200, nodeCount: 1, rng });
  const perform = (worker: Worker, call: Invocation) =>
    new Promise<Completion>((done) => workers.perform(worker, call, (...all) => done(all[2])));
  t.teardown(() => {
    workers.close();
    system.endClients?.(env);
  });
  return {
    ops,
    system,
    lookups,
    record,
    clients: { workers, threads, generator, clock, nodes, operations, pinned: new Map() },
    preflight: () => system.runPreflight?.(env, nodes, new AbortController().signal),
    send: (call) => perform(threads[0] as Worker, call),
    invoke(call) {
      const client = openClient(0, 0);
      return new Promise<Completion>((done) => client.invoke(call, done)).finally(client.close);
    },
    async load(count) {
      for (let sent = 0; sent < count; sent += threads.length)
        for (const worker of threads) await perform(worker, draw(worker));
    },
    async check() {
      await new Promise((done) => lookups?.poll({ all: true }, done));
      await probeQuickly({ lookups, lostSessions });
      record(
        nemesisLine("drain", {
          stage: "end",
          outcome: "stuck",
          limitMs: 1,
          drained: [],
          invariants: [],
        }),
      );
      return checkers["eventually"]?.check(ops, {}, budget) as CheckResult;
    },
  };
}
