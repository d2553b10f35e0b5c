import t, { type Test } from "tap";
import { openRun, WebApplication } from "../../cluster/system-files/testing/web-application.ts";
import { nemesisLine } from "./recorder.ts";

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

type Quirks = { shouts?: boolean; deletesSoftly?: boolean; findsNothing?: boolean };

/** Runs the warm-up and some more load. */
async function openNotes(t: Test, quirks: Quirks) {
  const notes = new Map<string, { id: string; title?: string }>();
  const application = new WebApplication(({ request: { method, url = "" }, body }) => {
    const id = url.split("/")[2] ?? "";
    if (method === "GET") return (!quirks.findsNothing && notes.get(id)) || 404;
    if (method !== "DELETE")
      notes.set(id, { id, title: quirks.shouts ? body.toUpperCase() : body });
    else if (!quirks.deletesSoftly) notes.delete(id);
    return {};
  });
  const journeys = {
    keep: [create("plain")],
    change: [create("note"), edit],
    drop: [create("extra"), remove],
  };
  const run = await openRun(t, application, { compose: "compose.yaml", journeys });
  await run.load(30);
  await run.check();
  run.record(nemesisLine("warm-up", { hasPassed: true, unserved: [], withinMs: 1 }));
  await run.load(15);
  return { ...run, notes };
}

t.test("an expectation that held without faults counts", async (t) => {
  const quirks: Quirks = {};
  const { check, load } = await openNotes(t, quirks);
  t.match(await check(), { verdict: "valid", summary: /as expected$/ });

  quirks.shouts = true;
  await load(30);
  t.match(await check(), { verdict: "invalid", summary: /edit/ });
});

t.test("a normalized field and a soft deletion are dropped, but a loss is found", async (t) => {
  const { check, notes } = await openNotes(t, { shouts: true, deletesSoftly: true });
  t.match(await check(), {
    verdict: "valid",
    summary: /`eventually` of (edit, remove|remove, edit) never held/,
  });

  notes.delete([...notes.values()].findLast(({ title }) => title)?.id ?? "");
  t.match(await check(), { verdict: "invalid", anomalies: [{ class: "lost-call" }] });
});

t.test("a lookup that finds nothing proves no deletion", async (t) => {
  const { check } = await openNotes(t, { findsNothing: true });
  t.match(await check(), { verdict: "vacuous", summary: /was dropped/ });
});
