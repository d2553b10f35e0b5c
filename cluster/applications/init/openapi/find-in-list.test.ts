// biome-ignore-all lint/suspicious/noTemplateCurlyInString: These strings are templates of a system file.

import t from "tap";
import { planTest } from "./plan-test.ts";
import { integer, object, operation, resource, stored, text } from "./testing/descriptions.ts";

const array = (items: object = stored()) => ({ type: "array", items });

/** The `find` of each step, for notes in a shop whose collection has this response and query. */
function findsOf(listed?: object, query: object = {}, note = stored()) {
  const parameters = Object.entries(query).map(([name, schema]) => ({
    in: "query",
    name,
    schema,
    required: true,
  }));
  const paths = {
    ...resource("/shops/{id}"),
    ...resource("/shops/{shop}/notes/{id}", note, "delete"),
    "/shops/{shop}/notes": {
      post: operation(note, note),
      get: { ...operation(undefined, listed), parameters },
    },
  };
  const [journey] = planTest({ root: { paths }, notes: [] }, ["/shops/{shop}/notes"]).journeys;
  return Object.fromEntries(
    journey?.steps.map((one) => [one.name, Object(one.eventually).find]) ?? [],
  );
}

const http = "GET /shops/${shopForNote}/notes";
const where = "${item.title === value.title}";
const cursor = (name: string) =>
  `${http}?\${cursor ? '${name}=' + encodeURIComponent(cursor) : ''}`;

t.test("find reads every page of the collection", async (t) => {
  const table: [object | undefined, object, object][] = [
    [undefined, {}, { http }],
    [
      array(),
      { page: integer, per_page: { maximum: 50 } },
      { http: `${http}?per_page=50&page=\${page}` },
    ],
    [array(), { page: { default: 0 } }, { http: `${http}?page=\${page - 1}` }],
    [
      object({ errors: array(text), notes: array() }),
      { skip: integer },
      { http: `${http}?skip=\${offset}`, items: "${body.notes}" },
    ],
    [
      object({ data: array(), meta: object({ next_cursor: text }) }),
      { cursor: text },
      { http: cursor("cursor"), items: "${body.data}", next: "${body.meta?.next_cursor}" },
    ],
    [
      array(),
      { "starting_after'": text },
      { http: cursor("starting_after%27"), next: "${body.at(-1)?.id}" },
    ],
  ];

  for (const [listed, query, find] of table)
    t.strictSame(findsOf(listed, query)["newNote"], { ...find, where });
});

t.test("find builds the result of the step from an item", async (t) => {
  const { extraNote } = findsOf(array(), {}, object({ data: stored() }));

  t.strictSame(extraNote, { http, where, result: "${{ id: item.id, title: item.title }}" });
});

t.test("find needs a list whose items have the id and the unique value", async (t) => {
  for (const listed of [stored(), array(text), array(stored({})), array(object({ title: text }))])
    t.same(Object.values(findsOf(listed)).filter(Boolean), []);
});
