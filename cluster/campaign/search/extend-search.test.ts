import t from "tap";
import { searchInWords, searchStart } from "../../../reports/campaign/search-progress.ts";
import { extendSearch, mergeSearches } from "./extend-search.ts";

const earlier = ["elected", "compacted", "installed"];
const start = { ...searchStart, loadMs: 1000, episodes: 10, effective: 10, templates: 3 };
const tonight = {
  progress: { subject: "kv", start, points: [start], bootsMs: 0, newTemplates: [] },
  knowledge: { situations: [], lines: earlier },
  missed: earlier,
  overheadMs: 0,
};
const shardWith = (...lines: string[]) =>
  extendSearch(tonight, {
    loadMs: 500,
    bootsMs: 1000,
    episodes: 4,
    effective: 3,
    situations: lines,
    lines,
  });

t.test(
  "a merged search misses only what every shard missed, and counts a new template once",
  async (t) => {
    const shards = [shardWith("elected", "new"), tonight, shardWith("compacted", "new")];
    const [merged, other] = mergeSearches(shards);

    t.equal(other, undefined);
    t.same(merged?.knowledge.lines, [...earlier, "new"]);
    const words = merged && searchInWords(merged.progress);
    t.match(
      words,
      "6 of 8 fault sequences took full effect. The search reached 3 new kinds of fault sequence and 1 new log template.",
    );
    t.match(words, 'It missed 1 log template that earlier campaigns reached: "installed".');
  },
);
