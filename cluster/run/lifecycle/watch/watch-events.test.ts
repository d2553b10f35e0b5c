import type { RoleReport } from "porcupine-ts/internal";
import t from "tap";
import { withDefaults } from "../../../../workloads/src/yaml/schema.ts";
import type { Control } from "../../../interfaces/control.ts";
import type { NodeListener, RunEvent, Trigger } from "../../../interfaces/run-events.ts";
import { program } from "../../../simulation/built-in/raft-kv/program.ts";
import { system } from "../../../simulation/built-in/raft-kv/system.ts";
import { calm } from "../../../simulation/simulator/world/background-faults.ts";
import { createWorld } from "../../../simulation/simulator/world/world.ts";
import { trackLeader } from "./track-leader.ts";
import { EventSource } from "./watch-events.ts";

const nodes = ["n1", "n2", "n3"];
const ignore = (): void => undefined;

/** Three simulated raft-kv nodes and the source of their events. */
function boot(triggers: readonly Trigger[] = [], more: Partial<Control> = {}) {
  const options = withDefaults({ snapshotEntriesMax: 5 }, system.options);
  const { rules } = program;
  const world = createWorld({
    program,
    rules,
    options,
    nodes,
    seed: 1,
    background: calm,
    codecs: false,
  });
  const { control, clientEnv, eventsEnv } = world;
  const state = { requests: 0, needsQuiet: false };
  const events = new EventSource({
    triggers,
    control: { ...control, ...more },
    clock: clientEnv.clock,
    status: (node, done) => {
      state.requests += 1;
      system.status(eventsEnv, node, 500, done);
    },
    isSimulated: true,
    needsQuiet: () => state.needsQuiet,
    onFailure: t.error.bind(t),
  });
  const run = (ms: number): void => world.runUntil(world.now() + ms * 1e6);
  const collect = (trigger: Trigger): RunEvent[] => {
    const seen: RunEvent[] = [];
    events.watch(trigger, (event) => seen.push(event));
    return seen;
  };
  const restart = (node: string): void => {
    control.kill(node, ignore);
    control.start(node, ignore);
  };
  return { world, control, events, state, run, collect, restart };
}

const nodesOf = (events: readonly RunEvent[]) => events.map(({ node }) => node);

t.test("no request is sent while nobody watches, or after the stop", async (t) => {
  const { events, state, run, restart, collect } = boot();
  restart("n1");
  run(2000);
  t.equal(state.requests, 0);
  collect({ kind: "new leader" });
  run(100);
  events.stop();
  const { requests } = state;
  run(100);
  t.ok(requests > 0);
  t.equal(state.requests, requests);
});

t.test("a new leader is reported within 11 ms, and the first one only to onLeader", async (t) => {
  const { control, events, run, collect } = boot([{ kind: "new leader" }]);
  const elections = collect({ kind: "log", pattern: "^\\S+ became leader in term \\d+$" });
  const changes = collect({ kind: "new leader" });
  run(3000);
  const leaders: string[] = [];
  events.onLeader((node) => leaders.push(node));
  t.same(leaders, [], "never synchronously");
  run(1);
  const [first = ""] = leaders;
  control.pause(first, ignore);
  run(3000);
  control.resume(first, ignore);
  run(1000);
  t.equal(leaders.length, 2);
  t.same(leaders, nodesOf(elections));
  t.same(nodesOf(changes), leaders.slice(1));
  t.ok(Number(changes[0]?.atNs) - Number(elections[1]?.atNs) < 11e6);
});

t.test("the leader is the latest claim in the highest term", async (t) => {
  const leadersOf = (...reports: string[]): string => {
    const next = trackLeader();
    const leaders = reports.map((text) => {
      const [node, role, term] = text.split(" ");
      return next({ node, role, ...(term && { term: Number(term) }) } as RoleReport);
    });
    return leaders.join("");
  };
  t.equal(leadersOf("a leader 1", "b leader 2", "b unknown", "a leader 3"), "abba");
  t.equal(leadersOf("a leader", "b follower", "b leader"), "aab", "a is isolated");
  t.equal(leadersOf("a leader", "a unknown", "b leader", "a leader"), "aabb", "a resumes");
});

t.test("ready follows a restart, even one just before the watch", async (t) => {
  let isUp = false;
  const { control, state, run, collect, restart } = boot([], {
    isReady: (_node, done) => done(isUp),
    clientTraffic: ignore,
  });
  const restarts = collect({ kind: "restart" });
  control.start("n1", ignore);
  restart("n2");
  restart("n3");
  const ready = collect({ kind: "ready" });
  run(100);
  t.same(nodesOf(restarts), ["n2", "n3"], "n1 was running");
  t.same(ready, [], "the probe fails");
  isUp = true;
  state.needsQuiet = true;
  run(100);
  t.equal(state.requests, 0);
  state.needsQuiet = false;
  run(100);
  t.same(nodesOf(ready), ["n3"]);
  restart("n1");
  restart("n2");
  control.kill("n2", ignore);
  run(100);
  t.same(nodesOf(ready), ["n3", "n1"]);
});

t.test("writes counts acknowledged writes from the start of the watch", async (t) => {
  const { events, run } = boot();
  const push = (node: string, type: "ok" | "info" = "ok", f = "put"): void =>
    events.push({ index: 0, time: 0, process: 0, type, f, value: null, node });
  push("early");
  const seen: RunEvent[] = [];
  const cancel = events.watch({ kind: "writes", count: 2 }, (event) => {
    if (seen.push(event) === 2) cancel();
  });
  push("unknown", "info");
  push("read", "ok", "get");
  for (const node of "abcdef") push(node);
  run(1);
  t.same(nodesOf(seen), ["b", "d"]);
});

t.test("raft-kv logs a snapshot transfer once on each side", async (t) => {
  const { world, control, run, collect } = boot();
  const elections = collect({ kind: "log", pattern: "became leader" });
  const lines = collect({ kind: "log", pattern: "(sending|installing) snapshot" });
  run(3000);
  const leader = elections.at(-1)?.node ?? "";
  const lagging = leader === "n1" ? "n2" : "n1";
  control.kill(lagging, ignore);
  for (let key = 0; key < 8; key++) {
    const put = { method: "PUT", path: `/kv/${key}`, body: { value: "v", version: 0 } } as const;
    world.clientEnv.requester.request(leader, put, 500, ignore);
  }
  run(1000);
  control.start(lagging, ignore);
  run(1000);
  t.same(nodesOf(lines), [leader, lagging]);
  t.match(lines[0]?.line, new RegExp(`sending snapshot at index \\d+ to ${lagging} in term`));
});

t.test("only the start of a long line is matched", async (t) => {
  const listeners: NodeListener[] = [];
  const { run, collect } = boot([], { listen: (one) => void listeners.push(one) });
  const seen = collect({ kind: "log", pattern: "b" });
  listeners[0]?.onLog("n1", `${"a".repeat(4096)}b`);
  listeners[0]?.onLog("n2", `${"a".repeat(4095)}b`);
  run(1);
  t.same(nodesOf(seen), ["n2"]);
});
