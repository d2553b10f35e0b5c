import t from "tap";
import { compareFeeds } from "../testing/compare-feeds.ts";
import { feedPromises } from "../testing/references/feed-store.ts";
import { feedClasses } from "./violations.ts";

const timeout = 1_800_000;
t.setTimeout(timeout);

const classes = new Set<string>();

for (const promises of feedPromises) {
  const name = Object.values(promises).join(", ");
  t.test(`${name}: 10,000 histories agree with the reference`, { timeout }, async (t) => {
    const { reached, differences } = compareFeeds(promises, 10_000);

    t.comment(JSON.stringify(reached));
    t.same(differences.slice(0, 5), []);
    t.ok(Math.min(reached["valid"] ?? 0, reached["invalid"] ?? 0) >= 2000);
    for (const one of Object.keys(reached)) classes.add(one);
  });
}

t.test("the histories have every class of anomaly", async (t) => {
  t.same(
    Object.keys(feedClasses).filter((name) => !classes.has(name)),
    [],
  );
});
