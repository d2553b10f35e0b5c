import assert from "node:assert/strict";
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import t, { type Test } from "tap";
import { Interpreter } from "../../../../nemesis/actor/interpreter.ts";
import { Boots } from "../../../run/lifecycle/boots.ts";
import { trialAccess } from "./trial-access.ts";
import { TrialExits } from "./trial-exits.ts";

type Reply = (...results: unknown[]) => void;
const roles = { web: ["web"], api: ["api"], db: ["db"] };

/** Clusters that respond with the number of their boot. The boot with the number `failing` throws. */
async function explored(t: Test, failing = 0) {
  const [runDir, events, pending] = [t.testdir(), [] as string[], [] as object[]];
  let count = 0;
  async function boot(options: { runDir: string }) {
    const id = ++count;
    const collect = async (folder: string) => {
      mkdirSync(join(folder, "logs"), { recursive: true });
      writeFileSync(join(folder, "logs/api.log"), `log ${id}\n`);
    };
    if (id === failing) {
      await collect(options.runDir);
      throw new AggregateError([new Error("api is unhealthy"), new Error("cleanup failed")]);
    }
    const calls = { count: (done: Reply) => done(null, { "web>api": 1 }) };
    return {
      control: { nodes: ["api"], calls, start: (node: string) => events.push(`start ${node}`) },
      addresses: id,
      collect,
      unexpectedExits: () => pending.splice(0),
      down: async () => events.push(`down ${id}`),
      keep: async () => events.push(`keep ${id}`),
    };
  }
  const system = {
    status: (...args: Reply[]) => args[3]?.({ kind: "answers", status: {} }),
    openClient: (_: string, { env }: { env: { addresses: number } }) => ({
      invoke: (_: unknown, done: Reply) => done({ value: env.addresses }),
      close: () => undefined,
    }),
  };
  const { signal } = new AbortController();
  const request = {
    ...{ runDir, system, drainSignal: signal, abortSignal: signal, keep: "always" },
    workload: { nodes: 1, nemesis: { faults: [] }, trials: {} },
    terms: { topology: { roles, application: {} }, recoveryMs: 60_000 },
    onProgress: (line: string) => /^(collecting|removing)/.test(line) && events.push(line),
    onKept: () => undefined,
  };
  const boots = new Boots(request as never, { boot } as never);
  const { cluster, env } = await boots.boot();
  const options = { request, cluster, env, loadNs: 0 } as never;
  const access = trialAccess(options, boots, new TrialExits(options, []), assert.ifError);
  const client = access.openClient(0, 0);
  function* again(done: Reply) {
    done(yield* access.bootAgain());
  }
  return {
    ...{ access, boots, runDir, events },
    call: () => new Promise((done) => client.invoke({} as never, done)),
    again: () => new Promise((done) => new Interpreter(env.clock).spawn(again(done))),
    crash: (node: string) => pending.push({ node, reason: "status 1", atNs: env.clock.now() }),
  };
}

t.test("clients and --keep follow the boots, and the logs and exits of each stay", async (t) => {
  const { access, boots, runDir, events, call, again, crash } = await explored(t, 2);
  t.match(await call(), { value: 1 });
  crash("api");
  t.equal(await again(), "api is unhealthy");
  t.match(await call(), { type: "fail" });
  t.equal(await again(), undefined);
  t.match(await call(), { value: 3 });
  crash("db");
  t.match(access.exits(), [{ node: "api" }, { node: "db" }]);
  await boots.collect();
  t.same(await boots.end(false), ["cleanup failed"]);
  t.same(events, ["down 1", "collecting logs and traces", "keep 3"]);
  t.match(readFileSync(join(runDir, "logs/api.log"), "utf8"), /^log 1\n.*2.*\nlog 2\n.*\nlog 3\n$/);
  t.same(readdirSync(runDir), ["logs", "nodes.json"]);
});

t.test("a kill excuses the exit of its callers, also during the next trial", async (t) => {
  const { access, events, crash } = await explored(t);
  const edge = { caller: "api", callee: "db" };
  access.duringFault(edge, true);
  crash("web");
  access.duringFault(edge, false);
  access.duringFault(edge, true, ["api"]);
  access.duringFault(edge, false);
  access.duringFault(edge, true);
  for (const node of ["web", "db"]) crash(node);
  t.match(access.exits(), [{ blame: "system" }, { blame: "nobody" }, { blame: "system" }]);
  t.same(events, ["start web"]);
});

t.test("a crash in the trials that look for stack traces is no exit of the run", async (t) => {
  const { access, crash } = await explored(t);
  crash("db");
  access.followOutput?.(() => undefined);
  crash("api");
  t.same(
    access.exits().map(({ node }) => node),
    ["db"],
  );
});
