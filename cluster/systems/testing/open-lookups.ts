import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { type CheckResult, checkers, type Op } from "porcupine-ts";
import type { Test } from "tap";
import { stringify } from "yaml";
import { Lookups } from "../../../workloads/src/clients/application/lookups.ts";
import { LostSessions } from "../../../workloads/src/clients/application/lost-sessions.ts";
import { type JournalLine, nemesisLine, newLine } from "../../../workloads/src/clients/recorder.ts";
import type { DrainLine } from "../../../workloads/src/clients/run-lines.ts";
import { registries } from "../../../workloads/src/testing/small-workload.ts";
import type { RunCheck } from "../../interfaces/command-checks.ts";
import type { ClientEnv } from "../../interfaces/node-env.ts";
import type { Client } from "../../interfaces/system.ts";
import { createHostClock } from "../../interfaces/utilities/host-clock.ts";
import { createRng } from "../../interfaces/utilities/rng.ts";
import { RunClients } from "../clients/run-clients.ts";
import { readSystem } from "../read-system.ts";
import type { SystemFile } from "../system-file.ts";

const budget = { stepsMax: Infinity, configurationsMax: Infinity, shouldStop: () => false };

export function read(t: Test, operations: object, more = {}): SystemFile {
  const text = stringify({ system: "s", image: "s", port: 1, nodes: 1, operations, ...more });
  return readSystem(join(t.testdir({ "s.yaml": text }), "s.yaml"), registries.models);
}

/** The tickets of each path, a status, or a body. */
export type State = Record<string, number | string[]>;

export type LookupRun = {
  readonly ops: Op[];
  readonly lookups: Lookups;
  readonly lostSessions: LostSessions;
  check(): CheckResult;
  openClient(): Client;
  record(line: JournalLine): void;
  /** Each call is `F REF OUTCOME SEATS COPY`. */
  make(calls: string): void;
  acknowledge(f: string, value: object, result?: object): void;
  poll(all: boolean): Promise<unknown>;
  drain(outcome?: DrainLine["outcome"], stage?: DrainLine["stage"]): CheckResult;
};

export async function openLookups(
  t: Test,
  state: State,
  operations: object,
): Promise<LookupRun & { readonly asked: string[] }> {
  const asked: string[] = [];
  const server = createServer(({ url = "" }, response) => {
    asked.push(url);
    const found = state[url.slice(1)] ?? state["*"] ?? 404;
    if (typeof found !== "number") return void response.end(JSON.stringify(found));
    response.statusCode = found < 100 ? 200 : found;
    response.end(JSON.stringify(found < 100 ? { tickets: found } : { error: "no" }));
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  t.teardown(() => void server.close());
  const system = read(t, operations, { fail: ["^404"] });
  return { asked, ...connectLookups(system, (server.address() as AddressInfo).port) };
}

/** The clients and lookups of a run, against a loopback port. */
export function connectLookups(system: SystemFile, port: number, runCheck?: RunCheck): LookupRun {
  const addresses = { n1: { host: "127.0.0.1", port } };
  const clients = new RunClients(system, { addresses } as unknown as ClientEnv);
  const openClient = () =>
    clients.open({ name: "", number: 0, home: "n1", route: "pinned", timeoutMs: 30_000 });
  const ops: Op[] = [];
  const record = (line: JournalLine): void => {
    ops.push(JSON.parse(JSON.stringify({ ...line, index: ops.length, time: ops.length })));
    lookups.push(ops.at(-1) as Op);
    lostSessions.push(ops.at(-1) as Op);
  };
  const lostSessions = new LostSessions(openClient);
  const lookups = new Lookups({
    operations: system.customOperations,
    rng: createRng(1),
    clock: createHostClock(0),
    runCheck,
    openClient,
    record,
  });
  const check = () => checkers["eventually"]?.check(ops, {}, budget) as CheckResult;
  return {
    ops,
    lookups,
    lostSessions,
    check,
    openClient,
    record,
    make(calls: string) {
      for (const [f = "", ref, type, seats = 2, copy] of calls
        .split(", ")
        .map((one) => one.split(" "))) {
        const [process, value] = [ops.length, { ref, seats: Number(seats) }];
        record(
          newLine(process, "invoke", f, "k0", {
            value,
            custom: "write",
            ...(copy && { callId: 1 }),
          }),
        );
        if (type === "rejected")
          record(newLine(process, "fail", f, "k0", { rejected: true, error: "taken" }));
        else record(newLine(process, type as Op["type"], f, "k0", type === "ok" ? { value } : {}));
      }
    },
    acknowledge(f: string, value: object, result: object = value) {
      record(newLine(0, "invoke", f, "k0", { value, custom: "write" }));
      record(newLine(0, "ok", f, "k0", { value: result }));
    },
    poll: (all: boolean) => new Promise((resolve) => lookups.poll({ all }, resolve)),
    drain(outcome: DrainLine["outcome"] = "stuck", stage: DrainLine["stage"] = "end") {
      record(
        nemesisLine("drain", { stage, outcome, limitMs: 60_000, drained: [], invariants: [] }),
      );
      return check();
    },
  };
}
