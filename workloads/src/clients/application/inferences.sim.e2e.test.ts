// biome-ignore-all lint/suspicious/noTemplateCurlyInString: These strings are templates of a system file.

import { checkers } from "porcupine-ts";
import t, { type Test } from "tap";
import {
  proveInferences,
  provokeExpiry,
} from "../../../../cluster/applications/stages/prove-inferences.ts";
import { openRun, WebApplication } from "../../../../cluster/systems/testing/web-application.ts";
import { Interpreter } from "../../../../nemesis/actor/interpreter.ts";
import { nemesisLine } from "../recorder.ts";
import { serveEach } from "../serve-each.ts";

const lookup = (id: string, expect: string, more = {}) => ({
  http: `GET /notes/\${${id}}`,
  expect: `\${${expect}}`,
  inferred: true,
  ...more,
});
const create = (name: string) => ({
  ...{ name, args: { id: "unique" }, http: "POST /notes/${value.id}", value: "${value.id}" },
  eventually: lookup("value.id", "body.id === value.id"),
});
const edit = {
  ...{
    name: "edit",
    args: { title: "unique" },
    http: "PATCH /notes/${note}",
    body: "${value.title}",
  },
  eventually: lookup("note", "body.title === value.title", { part: "title" }),
};
const remove = {
  name: "remove",
  http: "DELETE /notes/${extra}",
  eventually: lookup("extra", "status === 404"),
};

type Quirks = {
  shouts?: boolean;
  deletesSoftly?: boolean;
  findsNothing?: boolean;
  changesIds?: boolean;
};

/** Runs the warm-up and some more load. */
async function openNotes(t: Test, quirks: Quirks, ofEdit = {}) {
  const notes = new Map<string, { id: string; title?: string }>();
  const application = new WebApplication(({ request: { method, url = "" }, body }) => {
    const id = url.split("/")[2] ?? "";
    if (method === "GET") return (!quirks.findsNothing && notes.get(id)) || 404;
    if (method !== "DELETE")
      notes.set(id, {
        id: quirks.changesIds ? "other" : id,
        title: quirks.shouts ? body.toUpperCase() : body,
      });
    else if (!quirks.deletesSoftly) notes.delete(id);
    return {};
  });
  const journeys = {
    keep: [create("plain")],
    change: [create("note"), { ...edit, ...ofEdit }],
    drop: [create("extra"), remove],
  };
  const run = await openRun(t, application, { compose: "compose.yaml", journeys });
  // Each pause takes no real time, and counts as half of the limit.
  let nowNs = 0;
  const clock = {
    now: () => nowNs,
    setTimer(_ms: number, next: () => void) {
      nowNs += 5e9;
      return run.clients.clock.setTimer(0, next);
    },
  };
  const interpreter = { serveEach: serveEach.bind(null, run.clients) };
  const actors = { ...run, interpreter, recoveryMs: 30_000 };
  const options = { ...run, actors, clock, isOver: () => false };
  const served = run.clients.operations.map(({ f }) => ({ f, node: "n1", isServed: true }));
  await new Promise((done) =>
    new Interpreter(clock as never).spawn(proveInferences(options as never, served), done),
  );
  run.record(nemesisLine("warm-up", { hasPassed: true, unserved: [], withinMs: 1 }));
  await run.load(15);
  return { ...run, notes, application, options };
}

t.test(
  "an expectation that held without faults counts, even if the next step undoes it",
  async (t) => {
    const quirks: Quirks = {};
    const { check, load } = await openNotes(t, quirks);
    t.match(await check(), { verdict: /^valid$/, summary: /as expected$/ });

    quirks.shouts = true;
    await load(30);
    t.match(await check(), { verdict: "invalid", summary: /edit/ });
  },
);

t.test("a normalized field and a soft deletion are dropped, but a loss is found", async (t) => {
  const { check, notes } = await openNotes(t, { shouts: true, deletesSoftly: true });
  t.match(await check(), {
    verdict: /^valid$/,
    summary: /`eventually` of edit never held.*`eventually` of remove never held/,
  });

  notes.delete([...notes.values()].findLast(({ title }) => title)?.id ?? "");
  t.match(await check(), { verdict: "invalid", anomalies: [{ class: "lost-call" }] });
});

t.test("a lookup that finds nothing proves no deletion", async (t) => {
  const { check } = await openNotes(t, { findsNothing: true });
  t.match(await check(), { verdict: "vacuous", summary: /was dropped/ });
});

t.test("a lost session that gets status 404 confirms no deletion", async (t) => {
  const quirks: Quirks = {};
  const { check, load, application } = await openNotes(t, quirks);
  quirks.deletesSoftly = true;
  await load(30);
  application.turnAway = (response) => response.writeHead(404).end();
  application.sessions.clear();

  t.match(await check(), { verdict: "invalid", summary: /remove/ });
});

t.test("an update counts even if the expectation of its creation is dropped", async (t) => {
  const { check, ops } = await openNotes(t, { changesIds: true });
  const examined = ops.filter(({ f, type }) => f === "edit" && type === "ok").length;
  t.match(await check(), { verdict: /^valid/, summary: /was dropped/, accounting: { examined } });
});

for (const hasFault of [false, true]) {
  t.test(`the oldest objects are missing, up to a restart: ${hasFault}`, async (t) => {
    const { check, load, notes, record } = await openNotes(t, {});
    const oldest = [...notes.keys()];
    const value = { effect: hasFault ? { down: ["n1"] } : { paused: ["n1"] } };
    record({ process: "nemesis", type: "info", f: "inject", value } as never);
    await load(15);
    for (const id of oldest) notes.delete(id);

    t.match(
      await check(),
      hasFault ? { verdict: "invalid" } : { verdict: "unknown", summary: /drop old objects/ },
    );
  });
}

for (const isCapped of [false, true]) {
  t.test(`a loss ends at a restart, and more load drops more: ${isCapped}`, async (t) => {
    const { check, load, notes, record, options, ops } = await openNotes(t, {});
    notes.clear();
    for (const f of ["inject", "healed"])
      record({ process: "nemesis", type: "info", f, value: { effect: { down: ["n1"] } } } as never);
    await load(15);
    await check();
    Object.assign(options.actors.interpreter, {
      stop: () => undefined,
      extend(done: () => void) {
        if (isCapped) notes.delete([...notes.keys()][0] ?? "");
        done();
      },
    });
    await new Promise((done) =>
      new Interpreter(options.clock as never).spawn(provokeExpiry(options as never), done),
    );

    const result = await checkers["eventually"]?.check(ops, {}, {} as never);
    t.equal(result?.verdict, isCapped ? "unknown" : "invalid");
  });
}

t.test("an ambiguous response excuses only the loss of its own call", async (t) => {
  const { check, notes } = await openNotes(t, {}, { ambiguousOk: true });
  const { id = "" } = [...notes.values()].findLast(({ title }) => title) ?? {};
  notes.set(id, { id });
  t.match(await check(), { verdict: "unknown", summary: /remove `ambiguousOk`/ });

  notes.delete(id);
  t.equal((await check()).verdict, "invalid");
});

t.test("an ambiguous response is a success once a lookup has shown its effect", async (t) => {
  const { check, notes } = await openNotes(t, {}, { ambiguousOk: true });
  t.equal((await check()).verdict, "valid");

  const { id = "" } = [...notes.values()].findLast(({ title }) => title) ?? {};
  notes.set(id, { id });
  t.equal((await check()).verdict, "invalid");
});
