import t from "tap";
import { searchInWords, searchStart } from "./search-progress.ts";

t.test("a search predicts its future only from enough episodes", async (t) => {
  const first = { loadMs: 300_000, episodes: 30, situations: 20, templates: 9 };
  const outlook = (last: object) =>
    searchInWords({
      ...{ subject: "own", start: searchStart, bootsMs: 500_000, newTemplates: [] },
      points: [first, { ...first, loadMs: 400_000, ...last }],
    });

  t.match(outlook({ episodes: 31 }), /reached no new kind of fault sequence or log template\.$/);
  t.match(outlook({ episodes: 40 }), /more time would mostly repeat them\.$/);
  t.match(outlook({ episodes: 40, situations: 21 }), /the logs show no new behaviour\.$/);
  t.match(outlook({ episodes: 31, templates: 10 }), /more time is likely to find more\.$/);
});
